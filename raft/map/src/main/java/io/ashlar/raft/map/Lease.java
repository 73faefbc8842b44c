package io.ashlar.raft.map;

import io.ashlar.raft.client.Caller;
import io.ashlar.raft.client.Signal;
import io.ashlar.raft.wire.Request;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps keys and locks alive for as long as this client can reach the group. It is renewed in the
 * background, three times per time to live. The holder considers it expired before the group does,
 * unless the group is {@linkplain io.ashlar.raft.RaftRecovery restored}. Thread-safe.
 */
public final class Lease implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Lease.class);

  private final Caller caller;
  private final long id;
  private final int generation;
  private final Duration timeToLive;

  /** Completed with true if the lease is lost, and with false if it is closed. */
  private final CompletableFuture<Boolean> end = new CompletableFuture<>();

  /** Follows {@link #end}, for the many locks that may share this lease. */
  private final Signal ended = new Signal();

  /** When the last acknowledged renewal was sent. Written by the event loop. */
  private volatile long renewedAt;

  private Lease(Caller caller, long id, Duration timeToLive, long requestedAt) {
    this.caller = caller;
    this.id = id;
    this.generation = caller.generation();
    this.timeToLive = timeToLive;
    this.renewedAt = requestedAt;
    Object _ = end.thenRun(ended::fire);
  }

  static Duration requireTimeToLive(Duration time) {
    if (time.compareTo(Duration.ofSeconds(1)) < 0
        || time.compareTo(MapLimits.MAX_TIME_TO_LIVE) > 0) {
      throw new IllegalArgumentException(
          "timeToLive=" + time + ", must be from 1 second to 366 days");
    }
    return time;
  }

  /**
   * Requests a lease. If the grant takes more than half of the time to live, that lease is left to
   * expire and a new one is requested.
   */
  static CompletableFuture<Lease> grant(Caller caller, Duration timeToLive, long timeoutNanos) {
    LongSupplier ticker = caller.settings().ticker();
    long sentAt = ticker.getAsLong();
    byte[] command = MapFormat.encode(MapFormat.Command.GRANT, "", timeToLive.toMillis(), 0);
    return caller
        .call(Request.Kind.SESSION, command, timeoutNanos)
        .thenCompose(result -> {
          long elapsed = ticker.getAsLong() - sentAt;
          if (elapsed > timeToLive.toNanos() / 2) {
            return grant(caller, timeToLive, timeoutNanos - elapsed);
          }
          Lease lease = new Lease(caller, MapFormat.number(result), timeToLive, sentAt);
          lease.scheduleRenewal();
          caller.closed().onFire(() -> lease.finish(true), lease.end);
          return CompletableFuture.completedFuture(lease);
        });
  }

  private long leftNanos() {
    return renewedAt + timeToLive.toNanos() - caller.settings().ticker().getAsLong();
  }

  private void scheduleRenewal() {
    // Renew when a third of the time to live has passed.
    long nanos = Math.max(1, leftNanos() - 2 * timeToLive.toNanos() / 3);
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    caller.completeOnTimeout(due, true, nanos);
    // The end of the lease removes the timer, which could otherwise wait for months.
    Object _ =
        end.acceptEither(
            due,
            either -> {
              due.complete(false);
              caller.schedule(this::renew, 0);
            });
  }

  private void renew() {
    long sentAt = caller.settings().ticker().getAsLong();
    if (!isAlive()) {
      finish(true);
      return;
    }
    Object _ =
        caller
            .renew(MapFormat.encode(MapFormat.Command.RENEW, "", id, 0), leftNanos())
            .whenComplete((result, failure) -> {
              if (failure != null) {
                caller.schedule(this::renew, TimeUnit.MILLISECONDS.toNanos(10));
              } else if (MapFormat.number(result) == MapFormat.NO_REQUEST || !isAlive()) {
                finish(true);
              } else {
                renewedAt = sentAt;
                scheduleRenewal();
              }
            });
  }

  void finish(boolean isLost) {
    if (end.complete(isLost) && generation == caller.generation()) {
      Object _ =
          caller.release(
              MapFormat.encode(MapFormat.Command.REVOKE, "", id, 0),
              caller.settings().timeoutNanos());
    }
  }

  /**
   * Returns the id to send in a command, or an invalid id if the group has been replaced since the
   * grant. The new group may have given the same id to another lease.
   */
  long idInCurrentGroup() {
    return generation == caller.generation() ? id : MapFormat.NO_REQUEST;
  }

  CompletableFuture<Boolean> end() {
    return end;
  }

  Signal ended() {
    return ended;
  }

  /** {@return the id, which is greater than those of all earlier leases} */
  public long id() {
    return id;
  }

  /** {@return whether the lease certainly still exists} Once false, it stays false. */
  public boolean isAlive() {
    return !end.isDone() && leftNanos() > 0 && generation == caller.generation();
  }

  /**
   * Adds a listener that is called if the lease is lost rather than closed.
   *
   * @param listener is called once, even if the lease is already lost
   * @return this lease
   */
  public Lease onLost(Runnable listener) {
    notifyIfLost(caller, end, listener);
    return this;
  }

  static void notifyIfLost(Caller caller, CompletableFuture<Boolean> isLost, Runnable listener) {
    Objects.requireNonNull(listener, "listener");
    isLost
        .thenAcceptAsync(
            lost -> {
              if (lost) {
                listener.run();
              }
            },
            caller.settings().callbacks())
        .exceptionally(failure -> {
          LOG.error("a lease listener has failed", failure);
          return null;
        });
  }

  /**
   * Revokes the lease, which deletes its keys, without waiting for the acknowledgement. Idempotent.
   */
  @Override
  public void close() {
    finish(false);
  }

  @Override
  public String toString() {
    return "Lease[" + id + ", " + timeToLive + "]";
  }
}

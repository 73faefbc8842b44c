package io.ashlar.raft.map;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.wire.Request;
import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A distributed lock with at most one holder among all clients of the group.
 *
 * <pre>{@code
 * try (FencedLock.Hold hold = map.lock("report").acquire().join()) {
 *   report.use(hold.token(), text -> text.append("done"));
 * }
 * }</pre>
 *
 * <p>The lock is granted in the order of the requests. A holder that cannot renew its lease loses
 * the lock, so that the failure of a process does not block the others. It may not notice that in
 * time, for example during a long garbage collection. Therefore each hold has a fencing token,
 * greater than those of all earlier ones, and the protected resource must reject smaller tokens, as
 * {@link io.ashlar.raft.FencedResource} does.
 *
 * <p>Thread-safe. Not reentrant: each request waits for all earlier ones.
 */
public final class FencedLock {
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final String name;
  private final Duration timeToLive;
  private final LockLeases leases;
  private final Caller caller;

  FencedLock(String name, Duration timeToLive, LockLeases leases, Caller caller) {
    this.name = name;
    this.timeToLive = timeToLive;
    this.leases = leases;
    this.caller = caller;
  }

  /**
   * Waits in the queue for the lock, indefinitely or until the current {@link Deadline}.
   *
   * @return the hold, which must be closed. Fails with a {@link LeaseExpiredException} if the lease
   *     is lost meanwhile, with a {@link DeadlineExceededException}, or as a change of the map
   *     does. A request whose future is cancelled or completed by the caller leaves the queue
   */
  public CompletableFuture<Hold> acquire() {
    Deadline deadline = Deadline.current();
    Attempt attempt = new Attempt(deadline == null ? Long.MAX_VALUE : deadline.leftNanos());
    CompletableFuture<Hold> granted = new CompletableFuture<>();
    Object _ =
        caller
            .deliver(attempt.start())
            .whenComplete((hold, failure) -> {
              if (failure != null || hold.isEmpty()) {
                granted.completeExceptionally(
                    failure != null ? failure : new DeadlineExceededException(toString()));
              } else if (!granted.complete(hold.get())) {
                hold.get().close();
              }
            });
    Object unusedToo = granted.whenComplete((hold, failure) -> attempt.result.cancel(false));
    return granted;
  }

  /**
   * {@return a hold that must be closed, or empty if the lock is taken} Blocks until the group has
   * responded.
   */
  public Optional<Hold> tryAcquire() {
    return tryAcquire(Duration.ZERO);
  }

  /**
   * Acquires the lock, blocking for a limited time.
   *
   * @param maxWait how long to wait in the queue; a shorter {@link Deadline} takes precedence
   * @return the hold, which must be closed; empty if the wait timed out
   * @throws LeaseExpiredException if the lease is lost meanwhile
   */
  public Optional<Hold> tryAcquire(Duration maxWait) {
    Deadline deadline = Deadline.current();
    long nanos =
        Math.min(
            TimeUnit.NANOSECONDS.convert(maxWait),
            deadline == null ? Long.MAX_VALUE : deadline.leftNanos());
    Attempt attempt = new Attempt(nanos);
    try {
      return caller.await(attempt::start);
    } catch (CallAbandonedException e) {
      Object _ = attempt.result.thenAccept(hold -> hold.ifPresent(Hold::close));
      throw e;
    }
  }

  @Override
  public String toString() {
    return "FencedLock[" + name + ", " + caller.settings().name() + "]";
  }

  /**
   * One request for the lock. One method enters each of its states:
   *
   * <ol>
   *   <li><i>Waiting for a lease</i>, which all requests of the client share: {@link #start}.
   *   <li><i>Requested</i>, until the group has applied the command: {@link #request}.
   *   <li><i>Queued</i> behind other requests, and polling for its token: {@link #awaitGrant}.
   *   <li><i>Held</i>, until its {@link Hold} ends: {@link #grant}.
   * </ol>
   *
   * <p>A timeout, a cancellation or the end of the lease completes {@link #result} without a hold.
   * A request that may have been queued is then withdrawn by {@link #release}.
   */
  private final class Attempt {
    final CompletableFuture<Optional<Hold>> result = new CompletableFuture<>();

    /** Completed when neither this request nor its hold needs the lease any more. */
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();

    private final long waitNanos;
    private final long timeoutNanos = caller.timeLeftNanos();
    private final long startNanos = caller.settings().ticker().getAsLong();

    Attempt(long waitNanos) {
      this.waitNanos = waitNanos;
    }

    CompletableFuture<Optional<Hold>> start() {
      caller
          .closed()
          .onFire(
              () ->
                  result.completeExceptionally(
                      new IllegalStateException(caller.settings().name() + " is closed")),
              result);
      caller.schedule(this::joinLease, 0);
      return result;
    }

    private void joinLease() {
      LockLease shared = leases.join(timeToLive);
      Object _ = finished.thenRun(() -> caller.schedule(() -> leases.leave(timeToLive), 0));
      Object unusedToo =
          result.whenComplete((hold, failure) -> {
            if (failure != null || hold.isEmpty()) {
              finished.complete(true);
            }
          });
      shared.use((lease, failure) -> request(shared, lease, failure));
    }

    void request(LockLease shared, @Nullable Lease lease, @Nullable Throwable leaseFailure) {
      if (lease == null) {
        result.completeExceptionally(Caller.causeOf(Objects.requireNonNull(leaseFailure)));
      } else if (!result.isDone()) {
        long requestNumber = shared.nextRequest();
        MapFormat.Command kind =
            waitNanos > 0 ? MapFormat.Command.LOCK : MapFormat.Command.TRY_LOCK;
        Object _ =
            caller
                .call(
                    Request.Kind.SESSION,
                    MapFormat.encode(kind, name, lease.id(), requestNumber),
                    timeoutNanos)
                .thenApply(MapFormat::number)
                .whenComplete((token, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(Caller.causeOf(failure));
                  } else {
                    onRequestApplied(lease, requestNumber, token);
                  }
                });
        // Withdraw the request if the attempt ends without a hold. The session orders commands, so
        // the release cannot overtake the request. A request that had no effect needs no release:
        // one that was shed, or one that was refused because it did not wait.
        Object unusedToo =
            result.whenComplete((hold, failure) -> {
              boolean mayBeQueued =
                  failure == null
                      ? hold.isEmpty() && kind == MapFormat.Command.LOCK
                      : !(failure instanceof NoLeaderException);
              if (mayBeQueued) {
                release(lease, requestNumber);
              }
            });
      }
    }

    private void onRequestApplied(Lease lease, long requestNumber, long token) {
      long leftNanos = waitNanos - (caller.settings().ticker().getAsLong() - startNanos);
      if (token == MapFormat.NOT_GRANTED && leftNanos <= 0) {
        result.complete(Optional.empty());
      } else if (token == MapFormat.NOT_GRANTED && waitNanos < Long.MAX_VALUE / 2) {
        // A wait near Long.MAX_VALUE is unlimited, so only shorter waits need a timer.
        caller.completeOnTimeout(result, Optional.empty(), leftNanos);
      }
      lease.ended().onFire(this::failAsExpired, result);
      onToken(lease, requestNumber, token);
    }

    private void failAsExpired() {
      result.completeExceptionally(
          new LeaseExpiredException("the lease ended while waiting for " + name));
    }

    private void onToken(Lease lease, long requestNumber, long token) {
      if (token == MapFormat.NO_REQUEST || !lease.isAlive()) {
        failAsExpired();
      } else if (token != MapFormat.NOT_GRANTED) {
        grant(lease, requestNumber, token);
      } else if (!result.isDone()) {
        awaitGrant(lease, requestNumber);
      }
    }

    private void awaitGrant(Lease lease, long requestNumber) {
      Object _ =
          caller
              .poll(MapFormat.encode(MapFormat.Query.TOKEN, name, lease.id(), requestNumber))
              .whenComplete((reply, failure) -> {
                long token = reply == null ? MapFormat.NOT_GRANTED : MapFormat.number(reply);
                caller.schedule(
                    () -> onToken(lease, requestNumber, token), failure == null ? 0 : RETRY_NANOS);
              });
    }

    private void grant(Lease lease, long requestNumber, long token) {
      Supplier<CompletableFuture<byte[]>> unlock =
          () ->
              unlock(lease, requestNumber).whenComplete((done, failure) -> finished.complete(true));
      lease.ended().onFire(() -> finished.complete(true), finished);
      result.complete(Optional.of(new Hold(caller, lease, token, unlock)));
    }

    /** Withdraws a request or releases its lock, retrying for as long as the lease is alive. */
    private void release(Lease lease, long requestNumber) {
      Object _ = unlock(lease, requestNumber);
    }

    /** Does the same as {@link #release}, and returns the outcome of the first attempt. */
    private CompletableFuture<byte[]> unlock(Lease lease, long requestNumber) {
      if (!lease.isAlive()) {
        return CompletableFuture.completedFuture(new byte[0]);
      }
      byte[] command = MapFormat.encode(MapFormat.Command.UNLOCK, name, lease.id(), requestNumber);
      return caller
          .release(command, caller.settings().timeoutNanos())
          .whenComplete((done, failure) -> {
            if (failure != null) {
              caller.schedule(() -> release(lease, requestNumber), RETRY_NANOS);
            }
          });
    }
  }

  /** One acquisition of the lock. Thread-safe. */
  public static final class Hold implements AutoCloseable {
    private final Caller caller;
    private final Lease lease;
    private final long token;
    private final Supplier<CompletableFuture<byte[]>> unlock;

    /** Completed with true if the lock is lost, and with false if it is released. */
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();

    private Hold(
        Caller caller, Lease lease, long token, Supplier<CompletableFuture<byte[]>> unlock) {
      this.caller = caller;
      this.lease = lease;
      this.token = token;
      this.unlock = unlock;
      lease.ended().onFire(() -> end.complete(true), end); // The hold is lost with its lease.
    }

    /** {@return the fencing token, greater than those of all earlier holds of this lock} */
    public long token() {
      return token;
    }

    /**
     * {@return whether the lock is certainly still held} Any amount of time can pass before the use
     * of a resource, so this does not replace the token.
     */
    public boolean isHeld() {
      return !end.isDone() && lease.isAlive();
    }

    /**
     * Adds a listener that is called if the lock is lost before this hold is closed.
     *
     * @param listener is called once, even if the lock is already lost
     * @return this hold
     */
    public Hold onLost(Runnable listener) {
      Lease.notifyIfLost(caller, end, listener);
      return this;
    }

    /**
     * Releases the lock and waits for the acknowledgement, regardless of the current {@link
     * Deadline}. Does nothing if this hold has ended.
     *
     * @throws io.ashlar.raft.RaftException if the group does not respond within the client's
     *     timeout. The release is then retried in the background
     */
    public void release() {
      if (end.complete(false)) {
        // Wait on a copy: an interrupt cancels the awaited future, and cancelling the original
        // would stop the retries.
        CompletableFuture<byte[]> acknowledged = unlock.get().copy();
        caller.await(() -> acknowledged);
      }
    }

    /** Releases the lock without waiting for the acknowledgement. Idempotent. */
    @Override
    public void close() {
      if (end.complete(false)) {
        Object _ = unlock.get();
      }
    }
  }
}

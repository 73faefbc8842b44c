package io.ashlar.coordination.engine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A grant whose lease this process renews after a third of the lease duration.
 *
 * <p>The lease counts from the moment when the last successful request was <i>sent</i>, and the
 * backend counts from when it arrived. So the holder considers the lease expired before the backend
 * does, even if a renewal hangs.
 */
public final class RenewedGrant implements LockBackend.Grant {
  private static final int CHECKS_PER_LEASE = 20;

  private final Scope scope;
  private final long token;
  private final long leaseNanos;
  private final Requests requests;
  private final CompletableFuture<Boolean> isLost = new CompletableFuture<>();
  private final AtomicInteger renewalsInFlight = new AtomicInteger();
  private final Outage outage;

  /** Guarded by this. */
  private long renewedAt;

  /** The requests about one acquired lock. */
  public interface Requests {
    /** Extends the lease, and returns false if the lock is lost. */
    boolean renew();

    /** Releases the lock if this grant still has it. */
    void release();
  }

  private RenewedGrant(
      Scope scope, String name, long token, long sentAt, Duration lease, Requests requests) {
    this.scope = scope;
    this.token = token;
    this.renewedAt = sentAt;
    // The holder gives up 10% early, to allow for the interval between checks and for clock drift.
    this.leaseNanos = lease.toNanos() / 10 * 9;
    this.requests = requests;
    this.outage = new Outage(scope, "the renewal of the lock " + name);
  }

  /**
   * Starts the renewals.
   *
   * @param sentAt the time of {@link Scope#nanoTime} before the lease was requested
   */
  public static RenewedGrant start(
      Scope scope, String name, long token, long sentAt, Duration lease, Requests requests) {
    RenewedGrant grant = new RenewedGrant(scope, name, token, sentAt, lease, requests);
    Future<?> checks = scope.workers().tick(grant::check, lease.toNanos() / CHECKS_PER_LEASE);
    Object _ =
        grant.isLost.thenRun(() -> {
          checks.cancel(false);
          grant.outage.close();
        });
    return grant;
  }

  private synchronized long age() {
    return scope.nanoTime() - renewedAt;
  }

  private void check() {
    if (!isValid()) {
      isLost.complete(true);
    } else if (age() >= leaseNanos / 3 * (1 + renewalsInFlight.get())) {
      // A renewal may hang on a dead connection, so another one follows after two thirds.
      renewalsInFlight.incrementAndGet();
      scope.workers().run(this::renew);
    }
  }

  private void renew() {
    long sentAt = scope.nanoTime();
    try {
      if (!requests.renew() || !extend(sentAt)) {
        isLost.complete(true);
      }
      outage.end();
    } catch (Throwable e) {
      outage.record(e);
    } finally {
      renewalsInFlight.decrementAndGet();
    }
  }

  /**
   * Restarts the lease at the given time. Returns false if the lease has already expired, because
   * the holder may have seen the expiry, which must then be final.
   */
  private synchronized boolean extend(long sentAt) {
    boolean isInTime = isValid();
    renewedAt = isInTime && sentAt - renewedAt > 0 ? sentAt : renewedAt;
    return isInTime;
  }

  @Override
  public long token() {
    return token;
  }

  @Override
  public boolean isValid() {
    return !isLost.isDone() && age() < leaseNanos;
  }

  @Override
  public void onLost(Runnable listener) {
    Object _ =
        isLost.thenAccept(lost -> {
          if (lost) {
            listener.run();
          }
        });
  }

  @Override
  public void release() {
    isLost.complete(false);
    requests.release();
  }
}

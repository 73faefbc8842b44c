package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The threads of this process that want one lock. However many there are, at most two requests are
 * in flight:
 *
 * <ul>
 *   <li>The first thread in the queue waits in the backend, and the others wait here for their
 *       turn.
 *   <li>A thread whose time may run out before its turn must still learn whether the lock is taken.
 *       It first sends a <i>probe</i>, a request that does not wait. All threads that arrived
 *       before a probe was sent share its response.
 * </ul>
 *
 * <p>Failures are shared too, so in an outage the threads fail together instead of waiting for one
 * timeout each. Thread-safe.
 */
final class LockQueue {
  private final Scope scope;
  private final LockBackend backend;
  private final String name;
  private final Semaphore turnToWait = new Semaphore(1, true);
  private final Semaphore turnToProbe = new Semaphore(1, true);
  private final LockRequest.Failures failures = new LockRequest.Failures();
  private final AtomicLong lastSentProbe = new AtomicLong();

  /** Guarded by {@link #turnToProbe}. */
  private long lastAnsweredProbe;

  /** Guarded by this queue's entry in the map of {@link Locks}. */
  private int threads;

  LockQueue(Scope scope, LockBackend backend, String name) {
    this.scope = scope;
    this.backend = backend;
    this.name = name;
  }

  /** Counts a thread, and returns this queue. */
  LockQueue enter() {
    threads++;
    return this;
  }

  /** Returns this queue, or null if its last thread has left. */
  @Nullable LockQueue leave() {
    return --threads == 0 ? null : this;
  }

  /** Returns null if another holder has the lock until the wait is over. */
  LockBackend.@Nullable Grant await(long maxWaitNanos) {
    Waiter waiter = new Waiter(Math.min(Waits.withinDeadline(maxWaitNanos), Waits.UNLIMITED));
    try {
      // Closing ends the requests, after which each queued thread gets its turn and fails.
      scope.add(waiter, () -> {});
      LockBackend.Grant grant = waiter.await();
      if (grant == null && waiter.waitNanos < maxWaitNanos) {
        throw new DeadlineExceededException("the lock " + name + " of " + scope);
      }
      return grant;
    } catch (InterruptedException e) {
      throw Waits.interrupted("acquire a lock", e);
    } finally {
      scope.remove(waiter);
    }
  }

  private static void throwIfNew(
      @Nullable BackendUnavailableException failure, @Nullable BackendUnavailableException known) {
    if (failure != null && !failure.equals(known)) {
      throw new BackendUnavailableException(String.valueOf(failure.getMessage()), failure);
    }
  }

  /** One thread's attempt to acquire the lock. It ignores earlier probes and failures. */
  private final class Waiter {
    private final String thread = Thread.currentThread().getName();
    private final long begin = System.nanoTime();
    private final long graceNanos = scope.lockGraceNanos();
    private final long earlierProbe = lastSentProbe.get();
    private final @Nullable BackendUnavailableException earlierFailure = failures.latest;
    private final @Nullable BackendUnavailableException earlierOutage = failures.outage;
    private final long waitNanos;

    Waiter(long waitNanos) {
      this.waitNanos = waitNanos;
    }

    LockBackend.@Nullable Grant await() throws InterruptedException {
      if (waitNanos == 0) {
        return probe();
      } else if (waitNanos == Waits.UNLIMITED) {
        acquire(turnToWait, Long.MAX_VALUE);
        return useTurn();
      }
      LockBackend.Grant grant =
          turnToWait.tryAcquire(0, TimeUnit.NANOSECONDS) ? useTurn() : probeAndQueue();
      if (grant == null) {
        // A failed request may have taken the lock, and would then look like another holder.
        throwIfNew(failures.latest, earlierFailure);
      }
      return grant;
    }

    private LockBackend.@Nullable Grant probeAndQueue() throws InterruptedException {
      LockBackend.Grant grant;
      try {
        grant = probe();
      } catch (BackendUnavailableException e) {
        if (!awaitTurn()) {
          throw e;
        }
        return useTurn();
      }
      return grant == null && awaitTurn() ? useTurn() : grant;
    }

    private static boolean acquire(Semaphore turn, long nanos) throws InterruptedException {
      return Blocking.managed(() -> turn.tryAcquire(nanos, TimeUnit.NANOSECONDS));
    }

    private boolean awaitTurn() throws InterruptedException {
      return acquire(turnToWait, remainingOf(waitNanos));
    }

    private LockBackend.@Nullable Grant useTurn() {
      try {
        throwIfNew(failures.outage, earlierOutage);
        return waitNanos == Waits.UNLIMITED
            ? newRequest().awaitIndefinitely()
            : newRequest().await(remainingOf(waitNanos), remainingOf(waitNanos + graceNanos));
      } finally {
        turnToWait.release();
      }
    }

    private LockBackend.@Nullable Grant probe() throws InterruptedException {
      if (!acquire(turnToProbe, Waits.withinDeadline(graceNanos))) {
        Waits.requireTimeLeft(scope.toString());
        throw new BackendUnavailableException(
            scope + " has not responded to an earlier request for the lock " + name, null);
      }
      try {
        throwIfNew(failures.latest, earlierFailure);
        if (lastAnsweredProbe > earlierProbe) {
          // That probe has found another holder, or has made its own thread the holder.
          return null;
        }
        long number = lastSentProbe.incrementAndGet();
        LockBackend.Grant grant = newRequest().await(0, remainingOf(graceNanos));
        lastAnsweredProbe = number;
        return grant;
      } finally {
        turnToProbe.release();
      }
    }

    private LockRequest newRequest() {
      scope.requireOpen();
      return new LockRequest(scope, backend, name, failures);
    }

    private long remainingOf(long nanos) {
      return Math.max(0, nanos - (System.nanoTime() - begin));
    }

    @Override
    public String toString() {
      return "the thread " + thread + " waits for the lock " + name;
    }
  }
}

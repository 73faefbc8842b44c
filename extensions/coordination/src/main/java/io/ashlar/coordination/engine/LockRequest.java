package io.ashlar.coordination.engine;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationException;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.resilience.concurrent.Blocking;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests of one thread whose turn has come in a {@link LockQueue}. If the wait is limited,
 * the requests run in another thread, so that the caller returns in time whatever the client of the
 * backend does. A grant that arrives too late is released. An unlimited wait needs no such thread,
 * which saves two hand-offs.
 */
final class LockRequest {
  private static final Logger LOG = LoggerFactory.getLogger(LockRequest.class);

  private final Scope scope;
  private final LockBackend backend;
  private final String name;
  private final Failures failures;
  private final Thread thread = Thread.currentThread();
  private final CompletableFuture<Optional<LockBackend.Grant>> result = new CompletableFuture<>();

  // Guarded by this.
  private boolean hasReturned;
  private boolean wasInterrupted;

  /** Where requests publish their failures for the threads that queue behind them. */
  static final class Failures {
    /** The last failure of any request. */
    volatile @Nullable BackendUnavailableException latest;

    /** The last failure that came after a whole timeout without a response. */
    volatile @Nullable BackendUnavailableException outage;
  }

  LockRequest(Scope scope, LockBackend backend, String name, Failures failures) {
    this.scope = scope;
    this.backend = backend;
    this.name = name;
    this.failures = failures;
  }

  /**
   * Waits without a limit. Closing the scope ends the wait with an interrupt, whose flag is cleared
   * before this method returns.
   */
  LockBackend.@Nullable Grant awaitIndefinitely() {
    try {
      scope.add(this, this::interruptCaller);
      return retry(Waits.UNLIMITED);
    } catch (RuntimeException e) {
      scope.requireOpen();
      throw e;
    } finally {
      endInterrupts();
      scope.remove(this);
    }
  }

  private synchronized void interruptCaller() {
    if (!hasReturned && !thread.isInterrupted()) {
      wasInterrupted = true;
      thread.interrupt();
    }
  }

  private synchronized void endInterrupts() {
    hasReturned = true;
    if (wasInterrupted) {
      Thread.interrupted();
    }
  }

  /**
   * Returns null if the lock is still taken after the wait.
   *
   * @param timeoutNanos the wait plus the time that the backend has for its last response
   */
  LockBackend.@Nullable Grant await(long waitNanos, long timeoutNanos) {
    scope.add(
        this, () -> result.completeExceptionally(new IllegalStateException(scope + " is closed")));
    Workers.Task requests = scope.workers().run(() -> request(waitNanos));
    try {
      return Blocking.get(result, Waits.withinDeadline(timeoutNanos)).orElse(null);
    } catch (InterruptedException e) {
      abandon(requests);
      throw Waits.interrupted("acquire a lock", e);
    } catch (TimeoutException e) {
      abandon(requests);
      // A result of zero means that the caller's deadline has passed.
      if (Waits.withinDeadline(1) == 0) {
        throw new DeadlineExceededException("the lock " + name + " of " + scope);
      }
      throw recordFailure("no response within " + Duration.ofNanos(timeoutNanos), null);
    } catch (ExecutionException e) {
      abandon(requests);
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : recordFailure(e.getMessage(), e.getCause());
    } finally {
      scope.remove(this);
    }
  }

  private void abandon(Workers.Task requests) {
    if (!result.cancel(false) && !result.isCompletedExceptionally()) {
      result.resultNow().ifPresent(grant -> scope.workers().run(() -> release(scope, name, grant)));
    } else {
      requests.interrupt();
    }
  }

  private void request(long waitNanos) {
    try {
      Optional<LockBackend.Grant> grant = Optional.ofNullable(retry(waitNanos));
      if (!result.complete(grant)) {
        grant.ifPresent(late -> release(scope, name, late));
      }
    } catch (Throwable e) {
      result.completeExceptionally(e);
    }
  }

  private LockBackend.@Nullable Grant retry(long waitNanos) {
    long begin = System.nanoTime();
    long failingSince = begin;
    for (int retries = 0; !result.isDone(); ) {
      try {
        // An unlimited wait is passed on unchanged. Otherwise the Raft backend would not recognize
        // it, and would keep a timer for it.
        long elapsed = waitNanos == Waits.UNLIMITED ? 0 : System.nanoTime() - begin;
        LockBackend.Grant grant = backend.acquire(name, Math.max(0, waitNanos - elapsed));
        if (grant != null && !grant.isValid()) {
          release(scope, name, grant);
          throw new BackendUnavailableException(
              "the lease ended before the response arrived", null);
        } else if (grant != null || System.nanoTime() - begin >= waitNanos) {
          return grant;
        }
        retries = 0;
        failingSince = System.nanoTime();
      } catch (CoordinationException e) {
        long now = System.nanoTime();
        BackendUnavailableException failure = recordFailure(e.getMessage(), e);
        if (now - failingSince >= scope.options().timeout().toNanos()) {
          failures.outage = failure;
          throw failure;
        } else if (now - begin >= waitNanos) {
          throw failure;
        }
        Waits.sleep(Math.min(Workers.backoffNanos(retries++), waitNanos - (now - begin)));
      }
    }
    return null;
  }

  private BackendUnavailableException recordFailure(
      @Nullable String reason, @Nullable Throwable cause) {
    BackendUnavailableException failure =
        new BackendUnavailableException(
            scope + " has not acquired the lock " + name + ": " + reason, cause);
    failures.latest = failure;
    return failure;
  }

  /**
   * Releases a grant, even in an interrupted thread. After a failure, retries in the background.
   */
  static void release(Scope scope, String name, LockBackend.Grant grant) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      grant.release();
    } catch (RuntimeException e) {
      LOG.warn("{}: the release of the lock {} is not acknowledged: {}", scope, name, e.toString());
      scope.workers().run(() -> retryRelease(scope, grant));
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private static void retryRelease(Scope scope, LockBackend.Grant grant) {
    long expiry = System.nanoTime() + 2 * scope.options().timeToLive().toNanos();
    for (int retries = 0; !scope.isClosing() && System.nanoTime() - expiry < 0; retries++) {
      try {
        Waits.sleep(Workers.backoffNanos(retries));
        grant.release();
        return;
      } catch (RuntimeException e) {
        scope.failures.increment();
      }
    }
  }

  @Override
  public String toString() {
    return "a request for the lock " + name + " is in flight";
  }
}

package io.ashlar.coordination.engine;

import io.ashlar.coordination.DistributedLock;
import io.ashlar.coordination.DistributedLock.Hold;
import io.ashlar.resilience.DeadlineExceededException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements locks on a {@link LockBackend}. It tracks the holds, and notifies holders of a loss.
 */
final class Locks {
  private static final Logger LOG = LoggerFactory.getLogger(Locks.class);
  private static final int MAX_NAME_LENGTH = 200;

  private final Scope scope;
  private final LockBackend backend;

  /** The locks that threads are waiting for. */
  private final Map<String, LockQueue> queues = new ConcurrentHashMap<>();

  /** The latest hold of each lock, to detect a thread that would wait for itself. */
  private final Map<String, LockHold> holds = new ConcurrentHashMap<>();

  Locks(Scope scope, LockBackend backend) {
    this.scope = scope;
    this.backend = backend;
  }

  DistributedLock lock(String name) {
    return new NamedLock(requireName(name));
  }

  private static String requireName(String name) {
    if (name.isEmpty() || name.length() > MAX_NAME_LENGTH) {
      throw new IllegalArgumentException(
          "the name of a lock has "
              + name.length()
              + " characters, must have 1 to "
              + MAX_NAME_LENGTH);
    }
    return Names.requireUnicode(name);
  }

  private final class NamedLock implements DistributedLock {
    private final String name;

    NamedLock(String name) {
      this.name = name;
    }

    @Override
    public Hold acquire() {
      LockHold own = holds.get(name);
      if (own != null && own.acquirer.equals(Thread.currentThread()) && own.isHeld()) {
        throw new IllegalStateException(
            this
                + " is not reentrant, and this thread has acquired it: pass the hold on, or use tryAcquire");
      }
      return await(Long.MAX_VALUE).orElseThrow(() -> new DeadlineExceededException(toString()));
    }

    @Override
    public Optional<Hold> tryAcquire(Duration maxWait) {
      return await(TimeUnit.NANOSECONDS.convert(maxWait));
    }

    private Optional<Hold> await(long nanos) {
      scope.requireOpen();
      LockBackend.Grant grant = awaitInQueue(nanos);
      if (grant == null) {
        return Optional.empty();
      }
      LockHold hold = new LockHold(name, grant);
      scope.locksAcquired.increment();
      scope.locksHeld.increment();
      holds.put(name, hold);
      scope.add(hold, () -> hold.end(true));
      grant.onLost(() -> scope.workers().run(() -> hold.end(true)));
      return Optional.of(hold);
    }

    private LockBackend.@Nullable Grant awaitInQueue(long nanos) {
      LockQueue queue =
          queues.compute(
              name,
              (key, old) -> (old == null ? new LockQueue(scope, backend, name) : old).enter());
      try {
        return queue.await(nanos);
      } finally {
        queues.compute(name, (key, same) -> queue.leave());
      }
    }

    @Override
    public String toString() {
      return "the lock " + name + " of " + scope;
    }
  }

  private final class LockHold implements DistributedLock.Hold {
    final Thread acquirer = Thread.currentThread();
    private final String name;
    private final LockBackend.Grant grant;
    private final CompletableFuture<Boolean> wasLost = new CompletableFuture<>();

    LockHold(String name, LockBackend.Grant grant) {
      this.name = name;
      this.grant = grant;
    }

    @Override
    public long token() {
      return grant.token();
    }

    @Override
    public boolean isHeld() {
      return !wasLost.isDone() && grant.isValid();
    }

    @Override
    public DistributedLock.Hold onLost(Runnable listener) {
      Objects.requireNonNull(listener, "listener");
      Object _ =
          wasLost.thenAccept(lost -> {
            if (lost) {
              scope.workers().announce(listener);
            }
          });
      return this;
    }

    @Override
    public void close() {
      end(!grant.isValid());
    }

    void end(boolean isLost) {
      if (!wasLost.complete(isLost)) {
        return;
      } else if (isLost) {
        scope.locksLost.increment();
        LOG.warn(
            "{}: the lock {} is lost: {}",
            scope,
            name,
            scope.isClosing() ? "it was still held at closing" : "its lease has ended");
      }
      scope.locksHeld.decrement();
      holds.remove(name, this);
      LockRequest.release(scope, name, grant);
      scope.remove(this);
    }

    @Override
    public String toString() {
      return "the lock "
          + name
          + (isHeld() ? " is held by " : " was held by ")
          + acquirer.getName()
          + ", token "
          + grant.token();
    }
  }
}

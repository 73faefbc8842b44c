package io.ashlar.coordination.engine;

import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a feed in a thread of its own. After any failure it opens a new feed, which begins with the
 * complete state. So a change during an outage cannot be missed. Thread-safe.
 */
final class Follower<T> {
  private final Supplier<Feed<T>> feeds;
  private final Listener<T> listener;
  private final Outage outage;
  private final CountDownLatch attempted = new CountDownLatch(1);
  private final CountDownLatch received = new CountDownLatch(1);
  private final Workers.Task task;
  private volatile boolean isClosed;

  /** Receives the states. */
  interface Listener<T> {
    /**
     * Handles a state, which may equal the previous one.
     *
     * @param isAfterGap whether this is the first state of a new feed, before which changes may
     *     have been missed
     */
    void accept(T state, boolean isAfterGap);
  }

  Follower(Scope scope, String activity, Supplier<Feed<T>> feeds, Listener<T> listener) {
    this.feeds = feeds;
    this.listener = listener;
    this.outage = new Outage(scope, activity);
    this.task = scope.workers().run(this::follow);
  }

  private void follow() {
    for (int failures = 0; !isClosed; failures++) {
      try (Feed<T> feed = feeds.get()) {
        boolean isAfterGap = true;
        for (T state = feed.next(); state != null && !isClosed; state = feed.next()) {
          listener.accept(state, isAfterGap);
          outage.end();
          // A feed that fails right after its first state must not reset the backoff.
          failures = isAfterGap ? failures : 0;
          isAfterGap = false;
          received.countDown();
          attempted.countDown();
        }
      } catch (Throwable e) {
        outage.record(e);
        attempted.countDown();
      }
      Thread.interrupted(); // A listener may have left the flag set, which would prevent parking.
      if (!isClosed) {
        LockSupport.parkNanos(Workers.backoffNanos(failures));
      }
    }
  }

  /** Waits until the first attempt has succeeded or failed. */
  void awaitAttempt(Duration maxWait) {
    Waits.await(attempted, maxWait, "read from the backend");
  }

  /** Waits for the first state, and returns whether it has arrived. */
  boolean awaitState(Duration maxWait) {
    return Waits.await(received, maxWait, "read from the backend");
  }

  @Nullable Throwable failure() {
    return outage.last();
  }

  void close() {
    isClosed = true;
    outage.close();
    task.interrupt();
  }
}

package io.ashlar.storage.btree.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class CommitLockTest {
  private static final int HAND_OVERS = 200;

  /** A virtual thread that does not park keeps its carrier, which the waiting thread may need. */
  @Test
  void anInterruptedThreadStillPausesForWaiters() throws InterruptedException {
    CommitLock lock = new CommitLock(Duration.ofMinutes(1));
    Thread waiter = new Thread(() -> lock.run(() -> {}));
    lock.run(() -> {
      waiter.start();
      await().until(() -> waiter.getState() == Thread.State.TIMED_WAITING);
      Thread.currentThread().interrupt();

      long start = System.nanoTime();
      for (int i = 0; i < HAND_OVERS; i++) {
        lock.yieldToWaiters();
      }
      long averageNanos = (System.nanoTime() - start) / HAND_OVERS;

      assertThat(Thread.interrupted()).as("the interrupt status is kept").isTrue();
      // Only a lower bound, so a slow machine cannot fail the test.
      assertThat(averageNanos).isGreaterThan(100_000);
    });
    waiter.join();
  }
}

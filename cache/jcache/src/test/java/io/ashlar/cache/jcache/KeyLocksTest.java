package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeyLocksTest {
  @Test
  void bulkLockLeavesOtherKeysFreeWhileItWaits() {
    KeyLocks<String, Object> locks = new KeyLocks<>();
    Thread bulk =
        new Thread(() -> {
          locks.acquireAll(List.of("a", "b"));
          locks.release("a");
          locks.release("b");
        });
    locks.acquire("b");

    bulk.start();
    await().until(() -> bulk.getState() == Thread.State.TIMED_WAITING);

    assertThat(locks.acquireUnless("a", key -> true)).isNotNull();
    locks.release("a");
    locks.release("b");
    await().until(() -> !bulk.isAlive());
    assertThat(locks.size()).isZero();
  }

  @Test
  void aWaiterGivesUpWhenItsConditionBecomesTrueAndKeepsItsInterrupt() {
    KeyLocks<String, Object> locks = new KeyLocks<>();
    AtomicInteger checks = new AtomicInteger();
    assertThat(locks.acquireUnless("a", key -> true)).isNotNull();

    CompletableFuture<Void> waiter =
        CompletableFuture.runAsync(
            () -> {
              Thread.currentThread().interrupt();
              assertThat(locks.acquireUnless("a", key -> checks.incrementAndGet() >= 3)).isNull();
              assertThat(Thread.interrupted()).isTrue();
            },
            task -> new Thread(task).start());

    assertThat(waiter).succeedsWithin(20, TimeUnit.SECONDS);
    locks.release("a");
    assertThat(locks.size()).isZero();
  }

  @Test
  void optimisticReadFailsIfTheKeyIsOrWasLocked() {
    KeyLocks<String, Object> locks = new KeyLocks<>();
    long stamp = locks.tryOptimisticRead("a");
    assertThat(locks.validate("a", stamp)).isTrue();

    locks.acquire("a");
    assertThat(locks.tryOptimisticRead("a")).isEqualTo(KeyLocks.LOCKED);
    locks.release("a");

    assertThat(locks.validate("a", stamp)).isFalse();
  }

  @Test
  void keysOfOneStripeDoNotWaitForEachOther() {
    KeyLocks<String, Object> locks = new KeyLocks<>();
    locks.acquire("Aa"); // The same hash code as "BB".

    assertThat(locks.validate("BB", locks.tryOptimisticRead("BB"))).isTrue();
    assertThat(
            CompletableFuture.supplyAsync(
                () -> locks.acquireUnless("BB", _ -> true) != null,
                task -> new Thread(task).start()))
        .succeedsWithin(20, TimeUnit.SECONDS)
        .isEqualTo(true);
  }

  @Test
  @SuppressWarnings("ThreadPriorityCheck") // The yield lets other threads find the key locked.
  void waitersThatAreInterruptedOrGiveUpLoseNoTurnAndLeaveNoLock() {
    KeyLocks<Integer, Object> locks = new KeyLocks<>();
    int[] counts = new int[2];
    AtomicInteger turns = new AtomicInteger();
    try (ExecutorService threads = Executors.newFixedThreadPool(6)) {
      for (int task = 0; task < 6; task++) {
        threads.execute(() -> {
          ThreadLocalRandom random = ThreadLocalRandom.current();
          for (int i = 0; i < 500; i++) {
            int key = random.nextInt(counts.length);
            if (random.nextInt(10) == 0) {
              Thread.currentThread().interrupt();
            }
            if (locks.acquireUnless(key, _ -> ThreadLocalRandom.current().nextInt(4) == 0)
                != null) {
              int before = counts[key];
              Thread.yield();
              counts[key] = before + 1;
              turns.incrementAndGet();
              locks.release(key);
            }
            Thread.interrupted();
          }
        });
      }
    }

    assertThat(counts[0] + counts[1]).isEqualTo(turns.get()).isPositive();
    assertThat(locks.size()).isZero();
  }
}

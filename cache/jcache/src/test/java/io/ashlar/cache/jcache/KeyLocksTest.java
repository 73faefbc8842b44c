package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.CompletableFuture;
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
}

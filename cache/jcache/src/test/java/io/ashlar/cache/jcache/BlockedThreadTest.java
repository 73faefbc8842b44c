package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class BlockedThreadTest {
  private final KeyLocks<String, Object> locks = new KeyLocks<>();
  private final CyclicBarrier bothHoldTheirFirstKey = new CyclicBarrier(2);

  @Test
  void exactlyOneOfTwoThreadsThatLockKeysInOppositeOrderFails() throws Exception {
    FutureTask<String> other = new FutureTask<>(() -> lockBoth("b", "a"));
    new Thread(other).start();

    assertThat(List.of(lockBoth("a", "b"), other.get()))
        .containsOnlyOnce("locked")
        .anyMatch(outcome -> outcome.startsWith("Deadlock"));
  }

  @Test
  void aThreadThatWaitsForNobodyIsNoVictim() {
    BlockedThread blocked = BlockedThread.begin(() -> null);
    try {
      assertThat(blocked.tryBreakDeadlock()).isFalse();
    } finally {
      blocked.end();
    }
  }

  private String lockBoth(String first, String second) throws Exception {
    locks.acquire(first);
    try {
      bothHoldTheirFirstKey.await();
      locks.acquire(second);
      locks.release(second);
      return "locked";
    } catch (IllegalStateException e) {
      return String.valueOf(e.getMessage());
    } finally {
      locks.release(first);
    }
  }
}

package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("long")
class LockCollisionTest {
  /** This takes many minutes if colliding requests are compared one by one. */
  @Test
  @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void requestsWithOneHashCodeDoNotStallTheMap() {
    Locks locks = new Locks();
    for (long i = 0; i < 60_000; i++) {
      locks.lock("door", new Locks.Request(1, (i << 32) | i), 1);
    }

    locks.revoke(1, 2);

    assertThat(locks.bytes()).isZero();
  }
}

package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LocksTest {
  /** Visiting every lock for each revocation would take billions of steps at these sizes. */
  @Test
  void endingALeaseTouchesOnlyItsOwnRequests() {
    Locks locks = new Locks();
    int leases = 70_000;
    for (int lease = 1; lease <= leases; lease++) {
      locks.lock("lock " + lease, new Locks.Request(lease, 1), lease);
    }
    locks.lock("lock 2", new Locks.Request(1, 2), leases + 1);

    for (int lease = 2; lease <= leases; lease++) {
      locks.revoke(lease, leases + lease);
    }

    assertThat(locks.token("lock 1")).isOne();
    assertThat(locks.token("lock 2")).isEqualTo(leases + 2);
    assertThat(locks.bytes()).isEqualTo(2 * Locks.requestBytes("lock 1"));
  }
}

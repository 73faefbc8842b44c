package io.ashlar.examples.microblog.node;

import io.ashlar.kv.NodeState;
import io.ashlar.raft.NodeStatus;

/**
 * The state of an instance's Raft member and store, from which the liveness, health and readiness
 * probes are derived.
 */
record Health(
    NodeStatus member,
    boolean hasMemberFailed,
    boolean isMemberReady,
    NodeState store,
    boolean isStoreReady) {
  /** Returns false if only a restart can help. A missing leader is not a reason to restart. */
  boolean isAlive() {
    return !hasMemberFailed && store != NodeState.FAILED;
  }

  /**
   * Returns whether the proxy should send requests. Other replicas can serve while this one catches
   * up.
   */
  boolean canServe() {
    return isAlive() && member.leader().isPresent();
  }

  /** Returns whether a rolling update may stop the next instance. */
  boolean isReady() {
    return canServe() && isMemberReady && isStoreReady;
  }
}

package io.ashlar.examples.microblog.node;

import io.ashlar.examples.microblog.platform.Events;
import io.ashlar.kv.NodeState;
import io.ashlar.resilience.breaker.CircuitState;
import io.ashlar.rpc.Idempotent;
import java.util.List;
import java.util.Map;

/** The rpc service with which an operator inspects and configures an instance. */
public interface Operations {
  /**
   * The system as one instance sees it.
   *
   * @param leader of the Raft group; empty if the instance knows none
   * @param isSettled whether its member is ready, and all nodes of the store serve their partitions
   * @param store the state of its node of the store
   * @param partitions the number of partitions of which it holds a replica
   * @param unreachable the members with which it has no connection
   * @param breakers the state of each circuit breaker
   */
  record Status(
      String leader,
      long term,
      boolean isSettled,
      NodeState store,
      int partitions,
      List<String> unreachable,
      Map<String, CircuitState> breakers,
      int pullThreshold) {}

  /** {@return the current state} */
  @Idempotent
  Status status();

  /** {@return the lag of a shard's events, on all instances together} */
  @Idempotent
  Events.Lag lag(String shard);

  /** Sets the follower count at or above which an author's posts are pulled, on all instances. */
  @Idempotent
  void setPullThreshold(int followers);

  /** Empties the edge caches. */
  @Idempotent
  void purgeImages();
}

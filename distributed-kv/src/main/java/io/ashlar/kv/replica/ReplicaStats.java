package io.ashlar.kv.replica;

import java.util.concurrent.atomic.LongAdder;

/** The counts of a node's background work. Thread-safe. */
public final class ReplicaStats {
  /** The bytes of the requests and responses by which this node has compared and copied shards. */
  public final LongAdder repairBytes = new LongAdder();

  /** The cells that this node has taken from other replicas. */
  public final LongAdder repairedCells = new LongAdder();
}

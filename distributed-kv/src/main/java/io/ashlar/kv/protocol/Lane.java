package io.ashlar.kv.protocol;

import io.ashlar.kv.BucketStorage;

/**
 * The part of a node that receives a batch of messages. The order of the constants is part of the
 * format.
 */
public enum Lane {
  /** Heartbeats, topologies and requests to change them. */
  CONTROL,

  /** Responses to calls, and calls that are forwarded to a proposer. */
  COORDINATOR,

  /** The replica of buckets in memory, in the event loop. */
  MEMORY,

  /** The replica of buckets on disk, in a thread of its own. */
  DISK;

  /** Returns the lane of a bucket's replicas. */
  public static Lane of(BucketStorage storage) {
    return storage == BucketStorage.MEMORY ? MEMORY : DISK;
  }
}

package io.ashlar.kv.storage;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.Watermark;
import java.util.Set;

/** The shards of one node in one store (memory or disk). Confined to the thread of its replica. */
public interface ShardStore {
  /** Returns a shard, which is empty if it is new. */
  Shard open(int bucket, int partition, BucketStorage storage);

  /** Deletes all shards except these. */
  void retain(Set<Shard> kept);

  /** Returns whether the store may grow by some bytes. */
  boolean fits(long bytes, Watermark watermark);

  /** Returns the last incarnation of which nothing is lost in buckets of a storage, or 0. */
  long completeSince(BucketStorage storage);

  /**
   * Records that an incarnation has caught up, and makes all changes durable with the next commit.
   */
  void markComplete(long incarnation);
}

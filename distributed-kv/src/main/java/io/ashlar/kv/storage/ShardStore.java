package io.ashlar.kv.storage;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.memory.Watermark;
import java.util.Set;

/** The shards of one node in one store (memory or disk). Confined to the thread of its replica. */
public interface ShardStore {
  /** Indicates that a store is new or may have lost writes. Real incarnations are greater. */
  long NO_INCARNATION = 0;

  /** Opens a shard, creating it if necessary. */
  Shard open(int bucket, int partition, BucketStorage storage);

  /** Deletes all shards except these. */
  void retain(Set<Shard> kept);

  /** Returns whether the store may grow by {@code bytes} without exceeding the watermark. */
  boolean fits(long bytes, Watermark watermark);

  /**
   * Returns the incarnation that was last {@linkplain #markComplete marked complete} in this store.
   * Returns {@link #NO_INCARNATION} if there is none, or if buckets with the given storage mode may
   * have lost acknowledged writes since then, as unsynced buckets can in a power loss.
   */
  long lastCompleteIncarnation(BucketStorage storage);

  /**
   * Records that an incarnation has caught up, and makes all changes durable with the next commit.
   */
  void markComplete(long incarnation);
}

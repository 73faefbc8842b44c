package io.ashlar.kv.topology;

import io.ashlar.kv.protocol.KeyLayout;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The last counter that one writer has used in each shard. The shards are kept apart, so that an
 * inflated counter in one of them cannot spread to others. Not thread-safe.
 */
public final class ShardCounters {
  private final Map<Integer, long[]> byBucket = new HashMap<>();
  private Topology topology = Topology.NONE;

  /** Forgets the buckets that no longer exist. */
  public void adopt(Topology next) {
    if (next.clusterId() != topology.clusterId()) {
      byBucket.clear();
    }
    byBucket
        .keySet()
        .retainAll(next.buckets().stream().map(BucketDefinition::id).collect(Collectors.toSet()));
    topology = next;
  }

  /** Returns a counter above {@code seen} that this writer has never used in the shard of a key. */
  public long next(byte[] key, long seen) {
    long[] counters =
        byBucket.computeIfAbsent(KeyLayout.bucket(key), bucket -> new long[topology.partitions()]);
    int partition = KeyLayout.partition(key);
    counters[partition] = Math.max(counters[partition], seen) + 1;
    return counters[partition];
  }
}

package io.ashlar.kv.replica;

/**
 * The figures of one shard, or their sums, as heartbeats report them.
 *
 * @param diverged the shards with a difference that anti-entropy cannot repair
 * @param overBudget the other shards that lack cells, because the store is full
 */
record ShardTotals(long bytes, long tombstones, int diverged, int overBudget) {
  static final ShardTotals ZERO = new ShardTotals(0, 0, 0, 0);

  /** Returns these sums after one shard's figures have changed. */
  ShardTotals replacing(ShardTotals before, ShardTotals after) {
    return new ShardTotals(
        bytes - before.bytes + after.bytes,
        tombstones - before.tombstones + after.tombstones,
        diverged - before.diverged + after.diverged,
        overBudget - before.overBudget + after.overBudget);
  }
}

package io.ashlar.sharding;

/**
 * The counts of a {@link ShardedDataSource} since it was built.
 *
 * @param routed statements outside of batches that ran without a merge or a stream
 * @param scattered queries that ran across shards
 * @param rejected statements that were rejected
 * @param mapVersion the version of the shard map that this instance uses
 */
public record ShardingStats(long routed, long scattered, long rejected, long mapVersion) {}

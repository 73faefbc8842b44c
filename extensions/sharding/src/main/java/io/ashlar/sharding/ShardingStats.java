package io.ashlar.sharding;

/**
 * The statistics of a {@link ShardedDataSource} since it was built.
 *
 * @param routed the number of statements that were passed on unchanged, which may exclude batches
 * @param scattered queries that ran across shards
 * @param rejected statements that were rejected
 * @param mapVersion the version of the shard map that this instance uses
 */
public record ShardingStats(long routed, long scattered, long rejected, long mapVersion) {}

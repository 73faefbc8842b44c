package io.ashlar.sharding;

/**
 * The statistics of a {@link ShardedDatabase} since it was built.
 *
 * @param routed the transactions, inserts and queries that went to one shard
 * @param scattered the queries that ran on several shards
 * @param rejected the statements that were outside the grammar, named an unusable column, or
 *     exceeded {@code maxMergeRows}
 * @param mapVersion the version of the shard map that this instance uses
 */
public record ShardingStats(long routed, long scattered, long rejected, long mapVersion) {}

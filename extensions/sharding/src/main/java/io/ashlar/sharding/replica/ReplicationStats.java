package io.ashlar.sharding.replica;

/**
 * The state of a {@link ReplicatedDatabase}, and its counts since it was built.
 *
 * @param replicaReads connections for reads that went to a replica
 * @param primaryReads those that went to the primary, because no replica was fresh enough
 * @param failovers changes of the primary
 * @param lostCommits reads that failed because the commit at their position may have been lost
 * @param healthyReplicas the replicas that are reachable and within {@code maxLag} now
 */
public record ReplicationStats(
    long replicaReads, long primaryReads, long failovers, long lostCommits, int healthyReplicas) {}

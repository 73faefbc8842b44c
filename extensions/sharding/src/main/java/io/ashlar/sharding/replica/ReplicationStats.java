package io.ashlar.sharding.replica;

/**
 * The state of a {@link ReplicatedDataSource}, and its counts since it was built.
 *
 * @param replicaReads read-only transactions on a replica
 * @param primaryReads read-only transactions on the primary, because no replica was fresh enough
 * @param failovers changes of the primary
 * @param lostCommits transactions that failed because the caller's last commit may have been lost
 * @param healthyReplicas the replicas that are reachable and within {@code maxLag} now
 */
public record ReplicationStats(
    long replicaReads, long primaryReads, long failovers, long lostCommits, int healthyReplicas) {}

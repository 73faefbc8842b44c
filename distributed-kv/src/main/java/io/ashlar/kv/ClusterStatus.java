package io.ashlar.kv;

import java.util.List;
import java.util.Locale;

/**
 * A cluster as one process sees it, at most a heartbeat old. {@link #toString} returns a
 * human-readable report.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param clusterId the random id that the cluster got when it was bootstrapped
 * @param epoch rises when partitions move, when a node starts, and when a bucket gets another
 *     version of its type
 * @param isMoving whether a change of the members is in progress
 * @param nodes the members, sorted by name
 * @param buckets the names of all buckets, sorted
 */
public record ClusterStatus(
    long clusterId, long epoch, boolean isMoving, List<Node> nodes, List<String> buckets) {
  /**
   * A member.
   *
   * @param name its name
   * @param address its {@code host:port}
   * @param state its state
   * @param isJoining whether it joins in the current move
   * @param isLeaving whether it leaves in the current move
   * @param leadsGroup whether it leads the metadata group
   * @param partitions the number of partitions that it replicates, summed over all replication
   *     factors
   * @param shardsToCopy how many partitions of buckets it has yet to copy
   * @param divergedShards how many partitions of buckets differ from another replica in a way that
   *     anti-entropy cannot repair, for example because its memory budget is full. Anything but
   *     zero needs an operator
   * @param bytes the size of its keys and values, without compression
   */
  public record Node(
      String name,
      String address,
      NodeState state,
      boolean isJoining,
      boolean isLeaving,
      boolean leadsGroup,
      int partitions,
      int shardsToCopy,
      int divergedShards,
      long bytes) {}

  /** Copies the lists. */
  public ClusterStatus {
    nodes = List.copyOf(nodes);
    buckets = List.copyOf(buckets);
  }

  /**
   * {@return whether all members serve, no replicas have diverged and no partitions are moving, so
   * that it is safe to stop one member}
   */
  public boolean isHealthy() {
    return !isMoving
        && !nodes.isEmpty()
        && nodes.stream()
            .allMatch(node -> node.state == NodeState.SERVING && node.divergedShards == 0);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(nodes.size() + " nodes, buckets " + buckets);
    text.append(isMoving ? ", partitions are moving" : "");
    for (Node node : nodes) {
      text.append(
              String.format(
                  Locale.ROOT,
                  "\n  %s (%s) %s, %d partitions, %,d bytes",
                  node.name,
                  node.address,
                  node.state,
                  node.partitions,
                  node.bytes))
          .append(node.shardsToCopy > 0 ? ", " + node.shardsToCopy + " shards to copy" : "")
          .append(
              node.divergedShards > 0 ? ", " + node.divergedShards + " shards have DIVERGED" : "")
          .append(node.isJoining ? ", joining" : "")
          .append(node.isLeaving ? ", leaving" : "")
          .append(node.leadsGroup ? ", leads the metadata group" : "");
    }
    return text.toString();
  }
}

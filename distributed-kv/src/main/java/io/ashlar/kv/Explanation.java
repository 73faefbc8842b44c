package io.ashlar.kv;

import java.util.List;

/**
 * The versions that the replicas of a key hold, and the result of a read. {@link #toString} returns
 * a human-readable report.
 *
 * <p>Later releases may add components, so use the accessors rather than a constructor or a record
 * pattern.
 *
 * @param bucket the name of the bucket
 * @param key the key as text; a {@code byte[]} in hexadecimal
 * @param partition the partition of the key
 * @param readQuorum how many replicas a read compares
 * @param replicas the replicas, in the order in which they are asked
 * @param reason what a read that includes the newest copy returns, and why; empty if no replica has
 *     a version
 */
public record Explanation(
    String bucket,
    String key,
    int partition,
    int readQuorum,
    List<ReplicaState> replicas,
    String reason) {
  /** Copies the list. */
  public Explanation {
    replicas = List.copyOf(replicas);
  }

  /**
   * A replica.
   *
   * @param node the name of the node
   * @param state how it compares with the others, or why it has not answered
   * @param version the version it holds
   */
  public record ReplicaState(String node, String state, String version) {}

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    text.append(bucket).append('[').append(key).append("] in partition ").append(partition);
    for (ReplicaState copy : replicas) {
      text.append("\n  ").append(copy.node()).append(' ').append(copy.state());
      text.append(": ").append(copy.version());
    }
    text.append("\nA read compares ").append(readQuorum).append(" of ").append(replicas.size());
    text.append(" replicas and returns ").append(reason.isEmpty() ? "no value" : reason);
    return text.toString();
  }
}

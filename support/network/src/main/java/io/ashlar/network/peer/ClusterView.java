package io.ashlar.network.peer;

import io.ashlar.network.Addresses;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The identity and the members of a cluster, as one node {@linkplain Peers#advertise advertises}
 * them to clients.
 *
 * @param clusterId distinguishes the cluster from others of the same name; 0 while the node belongs
 *     to none
 * @param version is greater for a later list of members
 * @param members the address of each member as {@code host:port}, by name
 */
public record ClusterView(long clusterId, long version, Map<String, String> members) {
  /** The view of a node that belongs to no cluster yet. */
  public static final ClusterView NONE = new ClusterView(0, 0, Map.of());

  /**
   * Copies the members.
   *
   * @throws IllegalArgumentException if an address is malformed
   */
  public ClusterView {
    members = Collections.unmodifiableMap(new TreeMap<>(members));
    members.values().forEach(Addresses::parse);
  }

  void write(ByteOutput out) {
    out.writeLong(clusterId);
    out.writeVarint(version);
    out.writeVarint(members.size());
    members.forEach((name, address) -> {
      out.writeText(name);
      out.writeText(address);
    });
  }

  static ClusterView read(ByteInput in) {
    long clusterId = in.readLong();
    long version = in.readVarint();
    Map<String, String> members = new TreeMap<>();
    for (long left = in.readVarint(); left > 0; left--) {
      members.put(FrameFormat.readText(in), FrameFormat.readText(in));
    }
    try {
      return new ClusterView(clusterId, version, members);
    } catch (IllegalArgumentException e) {
      throw new CodecException("a cluster view is malformed", e);
    }
  }
}

package io.ashlar.kv.protocol;

import io.ashlar.network.bytes.ByteInput;
import org.jspecify.annotations.Nullable;

/**
 * The data that two peers exchange to decide whether to accept each other.
 *
 * @param clusterId 0 for a client, and for a node that has no topology yet
 * @param placement the configured partitions and hosts, on which the initial members must agree
 */
public record Handshake(long clusterId, boolean hasDirectory, String placement) {
  private static final int VERSION = 7;

  public byte[] encode() {
    return Fields.encode(out -> {
      out.writeByte(VERSION);
      out.writeLong(clusterId);
      Fields.writeBoolean(out, hasDirectory);
      out.writeText(placement);
    });
  }

  public static Handshake decode(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    Fields.requireVersion(in, VERSION, "the kv protocol of the peer");
    return new Handshake(in.readLong(), Fields.readBoolean(in), Fields.readText(in));
  }

  /** Returns why two nodes cannot work together, or null. */
  public @Nullable String conflict(String name, Handshake other, String otherName) {
    if (clusterId != 0 && other.clusterId != 0 && clusterId != other.clusterId) {
      return "%s has the store id %016x, %s has %016x. One of them has the data of another or an earlier cluster: restart it with an empty directory"
          .formatted(name, clusterId, otherName, other.clusterId);
    } else if (hasDirectory != other.hasDirectory) {
      return "%s has a directory and %s has none: a cluster has directories on all nodes or on none, and that cannot change"
          .formatted(hasDirectory ? name : otherName, hasDirectory ? otherName : name);
    } else if (clusterId == 0 && other.clusterId == 0 && !placement.equals(other.placement)) {
      return "%s has %s, %s has %s".formatted(name, placement, otherName, other.placement);
    }
    return null;
  }
}

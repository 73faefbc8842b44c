package io.ashlar.kv.protocol;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;

/**
 * The payload that a node adds to the handshake of its channel.
 *
 * @param fingerprint equal on nodes that place keys alike
 * @param incarnation changes whenever the node starts, also on connections that outlive it
 * @param directory the identity of the node's directory; 0 if it has none
 * @param placement the partitions and the members, for the message of a rejection
 */
public record Handshake(long fingerprint, long incarnation, long directory, String placement) {
  private static final byte VERSION = 3;
  private static final int MAX_PLACEMENT = 400;

  /** Returns this handshake for a node with a directory. */
  public Handshake withDirectory(long identity) {
    return new Handshake(fingerprint, incarnation, identity, placement);
  }

  /** Returns the bytes. */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(VERSION);
    out.writeLong(fingerprint);
    out.writeLong(incarnation);
    out.writeLong(directory);
    out.writeText(placement.substring(0, Math.min(placement.length(), MAX_PLACEMENT)));
    return out.toByteArray();
  }

  /** Decodes the bytes, or throws a {@link CodecException}. */
  public static Handshake decode(byte[] bytes) {
    ByteInput in = new ByteInput(bytes, 0, bytes.length);
    byte version = in.readByte();
    if (version != VERSION) {
      throw new CodecException(
          "version " + version + " of the kv protocol was offered, " + VERSION + " is supported");
    }
    return new Handshake(
        in.readLong(), in.readLong(), in.readLong(), String.valueOf(in.readText()));
  }
}

package io.ashlar.raft.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.util.ArrayList;
import java.util.List;

/**
 * What a member adds to the handshake of its channel.
 *
 * @param members the names of all members, sorted. A member's id is its position among them
 * @param identity a random number that identifies the sender's directory
 * @param enrolled whether enough other members have stored this identity
 */
public record Handshake(List<String> members, long identity, boolean enrolled) {
  private static final byte VERSION = 2;

  /** Returns the bytes. */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(VERSION);
    out.writeLong(identity);
    out.writeByte(enrolled ? 1 : 0);
    members.forEach(out::writeText);
    return out.toByteArray();
  }

  /** Decodes the bytes, or throws a {@link CodecException}. */
  public static Handshake decode(byte[] bytes) {
    ByteInput in = new ByteInput(bytes, 0, bytes.length);
    byte version = in.readByte();
    if (version != VERSION) {
      throw new CodecException(
          "version " + version + " of the raft protocol was offered, " + VERSION + " is supported");
    }
    long identity = in.readLong();
    boolean enrolled = in.readByte() != 0;
    List<String> members = new ArrayList<>();
    while (in.remaining() > 0) {
      members.add(String.valueOf(in.readText()));
    }
    return new Handshake(List.copyOf(members), identity, enrolled);
  }
}

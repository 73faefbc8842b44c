package io.ashlar.raft.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.protocol.Membership;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;

/**
 * A member's introduction on the channel {@code raft}. It is sent again as a message whenever the
 * membership or the connections change.
 *
 * @param progress the identity of the sender's directory
 * @param observed what the sender has seen of the receiver
 * @param address the sender's own address
 * @param version the newest version that its state machine supports
 * @param founders the names with which it would bootstrap a group; empty unless its directory is
 *     new
 * @param membershipIndex the index of its membership
 * @param membership its newest membership
 * @param connected the ids of the members that it is connected with
 * @param commands the description of the commands that it knows, or no bytes. Earlier releases
 *     neither send nor read it
 */
public record Handshake(
    Progress progress,
    ObservedProgress observed,
    String address,
    int version,
    List<String> founders,
    long membershipIndex,
    Membership membership,
    List<Integer> connected,
    ByteBuffer commands)
    implements EngineMessage {
  private static final byte VERSION = 4;

  /** Creates a handshake without a description of commands. */
  public Handshake(
      Progress progress,
      ObservedProgress observed,
      String address,
      int version,
      List<String> founders,
      long membershipIndex,
      Membership membership,
      List<Integer> connected) {
    this(
        progress,
        observed,
        address,
        version,
        founders,
        membershipIndex,
        membership,
        connected,
        ByteBuffer.allocate(0));
  }

  /** Returns the sender's incarnation. */
  public int id() {
    return progress.id();
  }

  /** Returns this handshake without the claim that the sender's directory is new. */
  public Handshake withoutFounders() {
    return new Handshake(
        progress,
        observed,
        address,
        version,
        List.of(),
        membershipIndex,
        membership,
        connected,
        commands);
  }

  /** Returns this handshake with a description of commands. */
  public Handshake withCommands(byte[] description) {
    return new Handshake(
        progress,
        observed,
        address,
        version,
        founders,
        membershipIndex,
        membership,
        connected,
        ByteBuffer.wrap(description));
  }

  @Override
  public byte kind() {
    return MessageKind.HANDSHAKE;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    byte[] bytes = encode();
    out.apply(bytes.length).put(bytes);
  }

  /** Returns the bytes. */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(256);
    out.writeByte(VERSION);
    out.writeInt(progress.id());
    out.writeLong(progress.run());
    Fields.writeAll(out, progress.nonces(), out::writeLong);
    out.writeLong(progress.term());
    out.writeLong(progress.lastIndex());
    observed.write(out);
    out.writeText(address);
    out.writeInt(version);
    Fields.writeAll(out, founders, out::writeText);
    out.writeLong(membershipIndex);
    out.writeArray(membership.encode());
    Fields.writeAll(out, connected, out::writeInt);
    if (commands.hasRemaining()) {
      byte[] description = new byte[commands.remaining()];
      commands.get(commands.position(), description);
      out.writeArray(description);
    }
    return out.toByteArray();
  }

  /** Decodes the bytes, or throws a {@link CodecException}. */
  public static Handshake decode(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    byte version = in.readByte();
    if (version != VERSION) {
      throw new CodecException(
          "version " + version + " of the raft protocol was offered, " + VERSION + " is supported");
    }
    return new Handshake(
        new Progress(
            in.readInt(),
            in.readLong(),
            Fields.readAll(in, in::readLong),
            in.readLong(),
            in.readLong()),
        ObservedProgress.read(in),
        Fields.text(in),
        in.readInt(),
        Fields.readAll(in, () -> Fields.text(in)),
        in.readLong(),
        Fields.membership(Fields.array(in)),
        Fields.readAll(in, in::readInt),
        ByteBuffer.wrap(in.remaining() > 0 ? Fields.array(in) : new byte[0]));
  }
}

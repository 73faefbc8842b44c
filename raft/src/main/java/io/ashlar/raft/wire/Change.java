package io.ashlar.raft.wire;

import io.ashlar.network.Addresses;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.name.Names;

/**
 * An operator's request to the leader. It is idempotent: the client repeats it until the committed
 * membership has the requested state. The leader applies it only to the membership on which it is
 * based, so a repetition cannot undo a later change.
 *
 * @param type the operation
 * @param name the member that is added, removed or made the leader
 * @param address the address of a member that is added, otherwise empty
 * @param replaces the member that leaves in exchange, or empty
 * @param basis the index of the membership to which the change applies, or {@link #NO_BASIS}
 * @param isRetry whether an earlier attempt may have had an effect
 */
public record Change(
    Type type, String name, String address, String replaces, long basis, boolean isRetry) {
  /** The basis of a first attempt, which asks the leader for the current membership index. */
  public static final long NO_BASIS = 0;

  /** The order of the constants is part of the format. */
  public enum Type {
    ADD_VOTER,
    ADD_LEARNER,
    REMOVE,
    TRANSFER
  }

  /** Returns the bytes of a request. */
  public byte[] encode() {
    ByteOutput out = new ByteOutput(64);
    out.writeByte(Fields.number(type));
    out.writeText(name);
    out.writeText(address);
    out.writeText(replaces);
    out.writeVarint(basis);
    out.writeByte(isRetry ? 1 : 0);
    return out.toByteArray();
  }

  /** Returns this change for a further attempt. */
  public Change retried(long knownBasis, boolean mayHaveBegun) {
    return new Change(
        type, name, address, replaces, knownBasis, knownBasis != NO_BASIS && mayHaveBegun);
  }

  /** Decodes a request, or throws a {@link CodecException}. */
  public static Change decode(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    Type type = Fields.constant(Type.values(), in.readByte());
    Change change =
        new Change(
            type,
            Fields.text(in),
            Fields.text(in),
            Fields.text(in),
            in.readVarint(),
            in.readByte() != 0);
    try {
      // A malformed member would stop every node that tries to connect to it.
      Names.require("name", change.name);
      if (!change.replaces.isEmpty()) {
        Names.require("replaces", change.replaces);
      }
      if ((type == Type.ADD_VOTER || type == Type.ADD_LEARNER)
          && !Addresses.format(Addresses.parse(change.address)).equals(change.address)) {
        throw new CodecException("the address of " + change.name + " is malformed");
      }
    } catch (IllegalArgumentException e) {
      throw new CodecException("a membership change names a malformed member", e);
    }
    return change;
  }
}

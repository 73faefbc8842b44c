package io.ashlar.raft.protocol;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of a group: the paper's "configuration" (section 6).
 *
 * <p>A membership is <i>joint</i> while voters are being added or removed. Elections and commits
 * then need a majority of the old voters and a majority of the new ones.
 *
 * @param clusterId distinguishes this group from earlier ones with the same names, or {@link
 *     #NO_CLUSTER_ID}
 * @param version the version of the state machine that all members support
 * @param members voters and learners
 */
public record Membership(long clusterId, int version, List<Member> members) {
  /** The cluster id of a member that belongs to no group yet. */
  public static final long NO_CLUSTER_ID = 0;

  /** The membership of a member that belongs to no group yet. */
  public static final Membership NONE = new Membership(NO_CLUSTER_ID, /* version= */ 0, List.of());

  /** Copies the list. */
  public Membership {
    members = List.copyOf(members);
  }

  /**
   * {@return this membership with other members}
   *
   * @param next all members
   */
  public Membership withMembers(List<Member> next) {
    return new Membership(clusterId, version, next);
  }

  /**
   * {@return the member with an id, or null}
   *
   * @param id positive
   */
  public @Nullable Member find(int id) {
    for (Member member : members) {
      if (member.id() == id) {
        return member;
      }
    }
    return null;
  }

  /**
   * {@return whether a member votes}
   *
   * @param id positive
   */
  public boolean isVoter(int id) {
    Member member = find(id);
    return member != null && member.isVoter();
  }

  /** {@return whether the old and the new voters differ} */
  public boolean isJoint() {
    for (Member member : members) {
      if (member.isOldVoter() != member.isNewVoter()) {
        return true;
      }
    }
    return false;
  }

  /** {@return the membership that follows this joint one: its new half} */
  public Membership leaveJoint() {
    return withMembers(
        members.stream()
            .filter(member -> member.status() != Member.Status.OUTGOING)
            .map(member -> member.isVoter() ? member.withStatus(Member.Status.VOTER) : member)
            .toList());
  }

  /**
   * {@return whether the selected members form a majority of both halves}
   *
   * @param ids selects the members
   */
  public boolean isQuorum(IntPredicate ids) {
    return new Quorum(this).agreed(id -> ids.test(id) ? 1 : 0) > 0;
  }

  /** {@return the content of a log entry, as specified in {@code docs/formats/raft.md}} */
  @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the format
  public byte[] encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeLong(clusterId);
      out.writeInt(version);
      out.writeShort(members.size());
      for (Member member : members) {
        out.writeInt(member.id());
        out.writeUTF(member.name());
        out.writeUTF(member.address());
        out.writeByte(member.status().ordinal());
        out.writeUTF(member.replaces());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /**
   * {@return the membership in the content of a log entry}
   *
   * @param bytes from {@link #encode}
   * @throws IllegalArgumentException if the bytes are malformed
   */
  public static Membership decode(byte[] bytes) {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      long clusterId = in.readLong();
      int version = in.readInt();
      List<Member> members = new ArrayList<>();
      for (int left = in.readUnsignedShort(); left > 0; left--) {
        members.add(
            new Member(
                in.readInt(),
                in.readUTF(),
                in.readUTF(),
                List.of(Member.Status.values()).get(in.readByte()),
                in.readUTF()));
      }
      return new Membership(clusterId, version, members);
    } catch (IOException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("a membership is malformed", e);
    }
  }
}

package io.ashlar.raft.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import java.util.ArrayList;
import java.util.List;

/**
 * A member as another one sees it.
 *
 * @param member its entry in the membership
 * @param isLeader whether it leads
 * @param isConnected whether the reporting member can send to it
 * @param lag how many of the leader's entries it lacks; 0 if the reporting member does not lead
 */
public record MemberReport(Member member, boolean isLeader, boolean isConnected, long lag) {
  /** Returns the bytes of a reply. */
  public static byte[] encode(List<MemberReport> reports) {
    ByteOutput out = new ByteOutput(256);
    out.writeArray(
        Membership.NONE.withMembers(reports.stream().map(MemberReport::member).toList()).encode());
    for (MemberReport report : reports) {
      out.writeByte(report.isLeader ? 1 : 0);
      out.writeByte(report.isConnected ? 1 : 0);
      out.writeVarint(report.lag);
    }
    return out.toByteArray();
  }

  /** Decodes a reply, or throws a {@link CodecException}. */
  public static List<MemberReport> decode(byte[] bytes) {
    ByteInput in = Fields.input(bytes);
    List<MemberReport> reports = new ArrayList<>();
    for (Member member : Fields.membership(Fields.array(in)).members()) {
      reports.add(
          new MemberReport(member, in.readByte() != 0, in.readByte() != 0, in.readVarint()));
    }
    return reports;
  }
}

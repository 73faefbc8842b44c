package io.ashlar.raft.wire;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * A member's view of its group, which it sends to outside clients whenever it changes.
 *
 * @param term the member's term
 * @param leader the name of a leader that the member can reach, or empty
 * @param summary who leads, or why no member does
 * @param clusterId the id of the group, or 0 if the member belongs to none yet
 */
public record Announcement(long term, String leader, String summary, long clusterId)
    implements EngineMessage {
  /** The name under which members advertise their group to clients. */
  public static final String SERVICE = "raft";

  /** The channel of outside clients. */
  public static final String CLIENT_CHANNEL = "raft-client";

  /** The channel for their administrative requests. */
  public static final String ADMIN_CHANNEL = "raft-admin";

  @Override
  public byte kind() {
    return MessageKind.ANNOUNCEMENT;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> target) {
    ByteOutput out = new ByteOutput(256);
    out.writeLong(term);
    out.writeText(leader);
    out.writeText(summary);
    out.writeLong(clusterId);
    target.apply(out.size()).put(out.array(), 0, out.size());
  }

  static Announcement decode(ByteBuffer body) {
    ByteInput in = Fields.input(Fields.rest(body));
    return new Announcement(in.readLong(), Fields.text(in), Fields.text(in), in.readLong());
  }
}

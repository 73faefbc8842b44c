package io.ashlar.raft.wire;

import java.nio.ByteBuffer;
import java.util.function.IntFunction;

/**
 * A request of a client to a member, or of a follower to its leader.
 *
 * @param number identifies the {@link Response}
 * @param type determines the format of the bytes
 * @param bytes the content
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Request(long number, Kind type, byte[] bytes) implements EngineMessage {
  /** The longest command, query or result between members. */
  public static final int MAX_BYTES = 8 << 20;

  /**
   * The longest command, query or result for an outside client, whose messages are limited to 1
   * MiB.
   */
  public static final int MAX_CLIENT_BYTES = 1_000_000;

  /** The order of the constants is part of the format. */
  public enum Kind {
    /** A command without a session. */
    COMMAND,
    /** A {@link SessionCommand}. */
    SESSION,
    /** A query for the state machine. The member holds it for a while if it has no result yet. */
    QUERY,
    /** Requests the leader's {@link MemberReport}s. */
    MEMBERS,
    /** A {@link Change}. */
    CHANGE,
    /** A {@link SnapshotFetch}. {@link SnapshotFetch#FIRST} requests a new snapshot. */
    BACKUP,
    /** A query to which the member responds immediately, even if it has no result yet. */
    IMMEDIATE_QUERY;

    /** Returns whether the request is for the state machine, and changes nothing. */
    public boolean isQuery() {
      return this == QUERY || this == IMMEDIATE_QUERY;
    }

    /** Returns whether an outside client must be an administrator. */
    public boolean isAdministrative() {
      return this == CHANGE || this == BACKUP;
    }
  }

  @Override
  public byte kind() {
    return MessageKind.REQUEST;
  }

  @Override
  public void encode(IntFunction<ByteBuffer> out) {
    out.apply(Long.BYTES + 1 + bytes.length).putLong(number).put(Fields.number(type)).put(bytes);
  }

  static Request decode(ByteBuffer body) {
    long number = Fields.need(body, Long.BYTES + 1).getLong();
    return new Request(number, Fields.constant(Kind.values(), body.get()), Fields.rest(body));
  }
}

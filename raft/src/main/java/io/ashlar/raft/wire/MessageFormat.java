package io.ashlar.raft.wire;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.protocol.AppendRequest;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import io.ashlar.raft.protocol.ReadIndexRequest;
import io.ashlar.raft.protocol.ReadIndexResponse;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.protocol.TimeoutNow;
import io.ashlar.raft.protocol.VoteDecision;
import io.ashlar.raft.protocol.VoteRequest;
import io.ashlar.raft.protocol.VoteResponse;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The bodies of the frames that carry messages of the algorithm.
 *
 * <p>Sender and receiver are not part of a message. They are those of the connection, so that no
 * member can speak for another one.
 */
public final class MessageFormat {
  static final byte VOTE_REQUEST = 16;
  static final byte VOTE_RESPONSE = 17;
  static final byte APPEND_REQUEST = 18;
  static final byte APPEND_RESPONSE = 19;
  static final byte SNAPSHOT_REQUEST = 20;
  static final byte READ_INDEX_REQUEST = 21;
  static final byte READ_INDEX_RESPONSE = 22;
  static final byte TIMEOUT_NOW = 23;

  /** An upper bound for the fixed-size fields of any message. */
  private static final int MAX_FIXED_FIELDS_BYTES = 6 * Long.BYTES + 1;

  private static final VoteDecision[] DECISIONS = {
    VoteDecision.GRANTED,
    VoteDecision.OLD_TERM,
    VoteDecision.HAS_LEADER,
    VoteDecision.VOTED_FOR_OTHER,
    VoteDecision.NEWER_LOG
  };

  private MessageFormat() {}

  static byte kind(Message message) {
    return switch (message) {
      case AppendRequest _ -> APPEND_REQUEST;
      case AppendResponse _ -> APPEND_RESPONSE;
      case VoteRequest _ -> VOTE_REQUEST;
      case VoteResponse _ -> VOTE_RESPONSE;
      case SnapshotRequest _ -> SNAPSHOT_REQUEST;
      case ReadIndexRequest _ -> READ_INDEX_REQUEST;
      case TimeoutNow _ -> TIMEOUT_NOW;
      case ReadIndexResponse _ -> READ_INDEX_RESPONSE;
    };
  }

  public static void encode(Message message, MessageWriter out) {
    ByteBuffer body = out.buffer(MAX_FIXED_FIELDS_BYTES).putLong(message.term());
    switch (message) {
      case AppendRequest append -> {
        body.putLong(append.previousIndex())
            .putLong(append.previousTerm())
            .putLong(append.commitIndex())
            .putLong(append.round());
        out.entries(append.entries());
      }
      case AppendResponse append ->
          body.put(flag(append.accepted()))
              .putLong(append.index())
              .putLong(append.hintIndex())
              .putLong(append.hintTerm())
              .putLong(append.round());
      case VoteRequest vote -> {
        body.putLong(vote.lastIndex()).putLong(vote.lastTerm()).put(flag(vote.preVote()));
        body.put(flag(vote.isTransfer()));
      }
      case VoteResponse vote -> body.put(number(vote.decision())).put(flag(vote.preVote()));
      case SnapshotRequest snapshot -> {
        body.putLong(snapshot.index()).putLong(snapshot.indexTerm());
        byte[] membership = snapshot.membership().encode();
        out.buffer(membership.length).put(membership);
      }
      case ReadIndexRequest read -> body.putLong(read.batch());
      case ReadIndexResponse read -> body.putLong(read.batch()).putLong(read.index());
      case TimeoutNow _ -> {}
    }
  }

  private static byte flag(boolean value) {
    return (byte) (value ? 1 : 0);
  }

  private static byte number(VoteDecision decision) {
    byte number = 0;
    while (DECISIONS[number] != decision) {
      number++;
    }
    return number;
  }

  /**
   * Decodes a message.
   *
   * @param kind the kind of the message
   * @param body the body of the message; the message keeps copies
   * @param from the id of the member at the other end of the connection
   * @param to the id of this member
   * @return the message
   * @throws CodecException if the kind is unknown or the body does not belong to it
   */
  public static Message decode(byte kind, ByteBuffer body, int from, int to) {
    Fields.need(body, Long.BYTES);
    long term = body.getLong();
    Message message =
        switch (kind) {
          case APPEND_REQUEST -> appendRequest(body, from, to, term);
          case APPEND_RESPONSE -> {
            Fields.need(body, 1 + 4 * Long.BYTES);
            yield new AppendResponse(
                from,
                to,
                term,
                body.get() != 0,
                body.getLong(),
                body.getLong(),
                body.getLong(),
                body.getLong());
          }
          case VOTE_REQUEST -> {
            Fields.need(body, 2 * Long.BYTES + 2);
            yield new VoteRequest(
                from, to, term, body.getLong(), body.getLong(), body.get() != 0, body.get() != 0);
          }
          case VOTE_RESPONSE -> {
            Fields.need(body, 2);
            yield new VoteResponse(from, to, term, decision(body.get()), body.get() != 0);
          }
          case SNAPSHOT_REQUEST -> {
            Fields.need(body, 2 * Long.BYTES);
            yield new SnapshotRequest(
                from,
                to,
                term,
                body.getLong(),
                body.getLong(),
                Fields.membership(Fields.rest(body)));
          }
          case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
          case READ_INDEX_REQUEST -> {
            Fields.need(body, Long.BYTES);
            yield new ReadIndexRequest(from, to, term, body.getLong());
          }
          case READ_INDEX_RESPONSE -> {
            Fields.need(body, 2 * Long.BYTES);
            yield new ReadIndexResponse(from, to, term, body.getLong(), body.getLong());
          }
          default -> throw new CodecException("a message has the unknown kind " + kind);
        };
    if (body.hasRemaining()) {
      throw new CodecException(
          "a message of kind " + kind + " has " + body.remaining() + " bytes too many");
    }
    return message;
  }

  private static AppendRequest appendRequest(ByteBuffer body, int from, int to, long term) {
    Fields.need(body, 4 * Long.BYTES);
    long previousIndex = body.getLong();
    long previousTerm = body.getLong();
    long commitIndex = body.getLong();
    long round = body.getLong();
    List<Entry> entries = EntryFormat.decode(body, previousIndex + 1);
    return new AppendRequest(
        from, to, term, previousIndex, previousTerm, entries, commitIndex, round);
  }

  private static VoteDecision decision(byte number) {
    if (number < 0 || number >= DECISIONS.length) {
      throw new CodecException("a vote has the unknown decision " + number);
    }
    return DECISIONS[number];
  }

  /** Decodes the body of an {@link EngineMessage}. The result does not refer to the buffer. */
  public static EngineMessage decodeOther(byte kind, ByteBuffer body) {
    return switch (kind) {
      case MessageKind.FETCH -> SnapshotFetch.decode(body);
      case MessageKind.PIECE -> SnapshotPiece.decode(body);
      case MessageKind.REQUEST -> Request.decode(body);
      case MessageKind.RESPONSE -> Response.decode(body);
      case MessageKind.HANDSHAKE -> Handshake.decode(Fields.rest(body));
      case MessageKind.ANNOUNCEMENT -> Announcement.decode(body);
      case MessageKind.KEEP_LOG -> KeepLog.decode(body);
      default -> throw new CodecException("a message has the unknown kind " + kind);
    };
  }

  /** Decodes an {@link EngineMessage} whose first byte is its kind. */
  public static EngineMessage decodeOther(ByteBuffer message) {
    return decodeOther(Fields.need(message, 1).get(), message);
  }
}

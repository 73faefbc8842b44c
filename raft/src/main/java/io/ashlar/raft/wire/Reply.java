package io.ashlar.raft.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.concurrent.TimeUnit;

/**
 * The outcome of one attempt at a {@link Request}.
 *
 * @param status what has happened
 * @param index the index of a committed entry, or the basis for a {@link Change}; otherwise {@link
 *     #NO_INDEX}. A negative one is a {@linkplain #congested mark}
 * @param bytes the result, or the reason in UTF-8
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Reply(Status status, long index, byte[] bytes) {
  /** The order of the constants is part of the format. */
  public enum Status {
    /** The bytes are the result. */
    OK,
    /** This attempt had no effect, and another one may succeed. */
    RETRY,
    /** As {@link #RETRY}, because a limit was reached. */
    BUSY,
    /** This attempt may have had its effect. */
    UNKNOWN,
    /** The request is invalid and had no effect. */
    REJECTED,
    /** The session is not known. This attempt had no effect. */
    EXPIRED,
    /** The command was applied, but its result is not available. */
    LOST,
    /** A long poll has ended without a result. */
    PENDING
  }

  /** The index of a reply that refers to no log entry. */
  public static final long NO_INDEX = 0;

  /** A longer wait for the state machine is {@linkplain #congested reported} to the client. */
  public static final long MAX_QUEUEING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Takes the place of a large result for which a member has no memory at the moment. */
  public static final Reply WITHHELD =
      of(Status.UNKNOWN, "too many results are waiting to be sent");

  private static final int MAX_SMALL_BYTES = 512;

  /** Returns whether the result needs much more memory than a request has reserved for it. */
  public boolean isLarge() {
    return bytes.length > MAX_SMALL_BYTES;
  }

  /** Returns a successful reply. */
  public static Reply ok(long index, byte[] result) {
    return new Reply(Status.OK, index, result);
  }

  /** Returns a reply without a result. */
  public static Reply of(Status status, String reason) {
    return new Reply(status, NO_INDEX, reason.getBytes(UTF_8));
  }

  /**
   * Returns this reply to a session's command, marked with its long wait for the state machine. The
   * mark replaces the index, which clients do not use.
   */
  public Reply congested(long queueingNanos) {
    return new Reply(status, -queueingNanos, bytes);
  }

  /** Returns the wait with which this reply is {@linkplain #congested marked}, or 0. */
  public long queueingNanos() {
    return Math.max(0, -index);
  }

  /** Returns the bytes as a string. */
  public String reason() {
    return new String(bytes, UTF_8);
  }

  /** Returns this reply, or an explanation if its result does not fit into a message. */
  public Reply limitedTo(int maxBytes, Request.Kind kind) {
    if (bytes.length <= maxBytes) {
      return this;
    }
    String reason = "result size " + bytes.length + " exceeds the maximum of " + maxBytes;
    return of(kind.isQuery() ? Status.REJECTED : Status.LOST, reason);
  }
}

package io.ashlar.raft.wire;

/**
 * The values of a message's first byte. The kinds of the core's messages are in {@link
 * MessageFormat}.
 */
public final class MessageKind {

  /** Asks for a piece of a snapshot: {@link SnapshotFetch}. */
  public static final byte FETCH = 6;

  /** Brings a piece of a snapshot: {@link SnapshotPiece}. */
  public static final byte PIECE = 7;

  /** A {@link Request}. */
  public static final byte REQUEST = 8;

  /** A {@link Response}. */
  public static final byte RESPONSE = 9;

  /** An updated {@link Handshake}. */
  public static final byte HANDSHAKE = 10;

  /** An {@link Announcement}. */
  public static final byte ANNOUNCEMENT = 11;

  /** A {@link KeepLog}. */
  public static final byte KEEP_LOG = 12;

  /** The kinds from here on are those of {@link MessageFormat}. */
  public static final byte FIRST_MESSAGE = 16;

  private MessageKind() {}
}

package io.ashlar.raft.wire;

/** The first byte of a message. Those of the algorithm are in {@link MessageFormat}. */
public final class MessageKind {

  /** Asks for a piece of a snapshot: {@link SnapshotFetch}. */
  public static final byte FETCH = 6;

  /** Brings a piece of a snapshot: {@link SnapshotPiece}. */
  public static final byte PIECE = 7;

  /** Passes a command to the leader: {@link ForwardedCommand}. */
  public static final byte COMMAND = 8;

  /** Answers a command: {@link ForwardedResult}. */
  public static final byte RESULT = 9;

  /** The kinds from here on are those of {@link MessageFormat}. */
  public static final byte FIRST_MESSAGE = 16;

  private MessageKind() {}
}

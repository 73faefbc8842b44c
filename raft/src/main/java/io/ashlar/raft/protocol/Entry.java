package io.ashlar.raft.protocol;

import java.util.Arrays;

/**
 * One entry in the replicated log (paper, section 5.3).
 *
 * <p>Index and term identify an entry: two members that hold an entry with the same index and term
 * hold the same command there, and the same entries before it. Section 5.3 calls this the Log
 * Matching Property.
 *
 * <p>The array is shared by the log, the messages and the state machine, and is never copied. No
 * code may change it after {@code RaftCore.propose}.
 *
 * @param index the position in the log; the first entry has index 1
 * @param term the term of the leader that created the entry
 * @param type determines the format of the content
 * @param command the content; empty for the entry with which a leader begins its term
 */
@SuppressWarnings("ArrayRecordComponent") // equals and hashCode compare the bytes
public record Entry(long index, long term, Type type, byte[] command) {
  /**
   * The kinds of entries. The algorithm interprets only memberships. The order of the constants is
   * part of the format.
   */
  public enum Type {
    /** A command for the state machine. */
    COMMAND,
    /** An encoded {@link Membership}. */
    MEMBERSHIP,
    /** A command that is applied at most once, or the start of its session. */
    SESSION,
    /** An advance of the replicated time. */
    TIME
  }

  /**
   * Creates an entry with a command.
   *
   * @param index the position in the log
   * @param term the term of the leader that created the entry
   * @param command the bytes for the state machine
   */
  public Entry(long index, long term, byte[] command) {
    this(index, term, Type.COMMAND, command);
  }

  /** The size of an entry without a command, for every limit in bytes. */
  public static final int OVERHEAD_BYTES = 24;

  /** The size of an entry's object headers and references, in addition to its {@link #bytes}. */
  public static final int HEAP_OVERHEAD_BYTES = 48;

  /**
   * Returns the size that counts against the limits of {@code CoreOptions}.
   *
   * @return the length of the command plus {@link #OVERHEAD_BYTES}
   */
  public int bytes() {
    return command.length + OVERHEAD_BYTES;
  }

  /** {@return the size of this entry on the heap, where headers outweigh a small command} */
  public int heapBytes() {
    return bytes() + HEAP_OVERHEAD_BYTES;
  }

  /**
   * Returns whether this entry is a command without a session.
   *
   * @return false for the entry with which a leader begins its term
   */
  public boolean hasCommand() {
    return type == Type.COMMAND && command.length > 0;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entry entry
        && index == entry.index
        && term == entry.term
        && type == entry.type
        && Arrays.equals(command, entry.command);
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Long.hashCode(index) + Long.hashCode(term)) + Arrays.hashCode(command);
  }

  @Override
  public String toString() {
    return index + "/" + term + " (" + command.length + " B)";
  }
}

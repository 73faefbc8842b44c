package io.ashlar.storage.lsm.entry;

/**
 * The sequence number and kind of an entry, packed into 64 bits: 56 bits of sequence number above 8
 * bits of kind. Trailers are unsigned. Among the entries of one key, the greater trailer comes
 * first.
 */
public final class Trailer {
  /** The key has no value. */
  public static final int DELETE = 0;

  /** The key has the entry's value. */
  public static final int PUT = 1;

  /** The entry's value is an operand to be merged into older entries. */
  public static final int MERGE = 2;

  /**
   * The key has the entry's value until it expires. The value is preceded by its expiry time: eight
   * bytes, big-endian, in milliseconds since 1970.
   */
  public static final int PUT_UNTIL = 3;

  /**
   * All keys from the entry's key, inclusive, to its value, exclusive, are deleted. Never appears
   * in a cursor.
   */
  public static final int DELETE_RANGE = 4;

  /**
   * Greater than every kind, for seeks. It forms the trailer before all entries of a sequence
   * number.
   */
  private static final int SEEK = 0xFF;

  /** The greatest sequence number, 2^56 - 1. */
  public static final long MAX_SEQUENCE = (1L << 56) - 1;

  private Trailer() {}

  /**
   * Packs a trailer.
   *
   * @param sequence from 0 to {@link #MAX_SEQUENCE}
   * @param kind one of the constants
   * @return the trailer
   */
  public static long of(long sequence, int kind) {
    return sequence << 8 | kind;
  }

  /**
   * Returns the trailer from which a reader searches if it sees all writes up to a sequence number.
   *
   * @param sequence the last visible sequence number
   * @return a trailer that comes directly before all visible entries and after all others
   */
  public static long seek(long sequence) {
    return sequence << 8 | SEEK;
  }

  /**
   * {@return the sequence number of a trailer}
   *
   * @param trailer a trailer
   */
  public static long sequence(long trailer) {
    return trailer >>> 8;
  }

  /**
   * Returns the kind of a trailer.
   *
   * @param trailer a trailer
   * @return one of the constants
   */
  public static int kind(long trailer) {
    return (int) trailer & 0xFF;
  }
}

package io.ashlar.storage.lsm.table;

import java.util.function.LongConsumer;

/**
 * A buffer for the piece of a file that a cursor has read last. The cursors over the files of a
 * level can share one, because only one of them is active at a time. Used by one thread at a time.
 */
public final class ReadBuffer {
  private static final byte[] NOTHING = {};

  private final LongConsumer growth;
  private byte[] bytes = NOTHING;

  /**
   * Creates an empty buffer.
   *
   * @param growth receives the number of additional bytes whenever the buffer grows
   */
  public ReadBuffer(LongConsumer growth) {
    this.growth = growth;
  }

  byte[] bytes() {
    return bytes;
  }

  /** Replaces the array with a longer one. The old content is lost. */
  void grow(int length) {
    int before = bytes.length;
    bytes = new byte[length];
    growth.accept(length - before);
  }
}

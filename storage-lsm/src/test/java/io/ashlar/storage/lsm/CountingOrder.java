package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.spi.KeyComparator;

/** The default order, without heads, so that every comparison is seen. For one thread. */
public final class CountingOrder implements KeyComparator {
  private long comparisons;

  @Override
  public String name() {
    return "counting.v1";
  }

  @Override
  public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
    comparisons++;
    return KeyComparator.bytewise().compare(a, aOffset, aLength, b, bOffset, bLength);
  }

  /** Comparisons since the last {@link #reset}. */
  public long comparisons() {
    return comparisons;
  }

  public void reset() {
    comparisons = 0;
  }
}

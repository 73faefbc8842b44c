package io.ashlar.storage.lsm.memtable;

/**
 * Distributes threads over a small number of stripes, so that concurrent threads rarely write to
 * the same cache line. The stripe depends on the thread's id, because Java does not reveal the
 * current processor.
 */
final class Stripes {
  /** The binary logarithm of {@link #COUNT}. */
  private static final int BITS =
      Math.min(6, 33 - Integer.numberOfLeadingZeros(Runtime.getRuntime().availableProcessors()));

  /** The number of stripes: a power of two, greater than the number of processors, at most 64. */
  static final int COUNT = 1 << BITS;

  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private Stripes() {}

  /**
   * Returns the current thread's stripe, starting at 0. Threads created one after the other get
   * stripes far apart.
   */
  static int current() {
    return (int) ((Thread.currentThread().threadId() * GOLDEN_RATIO) >>> (Long.SIZE - BITS));
  }
}

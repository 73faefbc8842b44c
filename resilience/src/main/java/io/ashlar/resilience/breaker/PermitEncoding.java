package io.ashlar.resilience.breaker;

/**
 * The layout of a permit, a long that identifies the phase and the probe for which it was issued.
 *
 * <pre>
 * bit  0      1, so that no permit is 0
 * bits 1-10   slot of the probe, 0 for other calls
 * bits 11-31  stamp of the probe, from 1; 0 for other calls
 * bits 32-63  number of the phase: it grows with every transition
 * </pre>
 */
final class PermitEncoding {
  /** Returned instead of a permit when the breaker rejects a call. */
  static final long NONE = 0;

  private static final int SLOT_SHIFT = 1;
  private static final int SLOT_MASK = (1 << 10) - 1;
  private static final int STAMP_SHIFT = 11;
  private static final int STAMPS = (1 << 21) - 1;
  private static final int NUMBER_SHIFT = 32;
  private static final long PHASE_MASK = (-1L << NUMBER_SHIFT) | 1;

  private PermitEncoding() {}

  /** Returns the permit for the ordinary calls of a phase. It also identifies the phase. */
  static long of(int number) {
    return ((long) number << NUMBER_SHIFT) | 1;
  }

  /**
   * Returns the permit for a probe.
   *
   * @param stamp a counter that distinguishes successive probes in the same slot
   */
  static long ofProbe(long phase, int slot, int stamp) {
    long nonZero = Integer.remainderUnsigned(stamp, STAMPS) + 1L;
    return phase | ((long) slot << SLOT_SHIFT) | (nonZero << STAMP_SHIFT);
  }

  /** The phase in which a permit was given. */
  static long phase(long permit) {
    return permit & PHASE_MASK;
  }

  static int slot(long permit) {
    return (int) (permit >>> SLOT_SHIFT) & SLOT_MASK;
  }

  static int number(long permit) {
    return (int) (permit >>> NUMBER_SHIFT);
  }
}

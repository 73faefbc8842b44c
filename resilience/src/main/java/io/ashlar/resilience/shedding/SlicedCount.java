package io.ashlar.resilience.shedding;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Counts events in the last n slices of time, including the current one.
 *
 * <p>A ring of longs, each with the number of its slice in the upper half and the count in the
 * lower half, changed by compare-and-set as a whole. An event that comes too late for its slice is
 * left out, and a slice that was not used for long is recognized by its number. A count stays at
 * its maximum of 2<sup>32</sup> - 1. Slice numbers wrap around; after a silence of exactly
 * 2<sup>32</sup> slices, old counts would be taken for new ones, once.
 *
 * <p>Thread-safe.
 */
final class SlicedCount {
  private static final int NUMBER_SHIFT = 32;
  private static final long COUNT_MASK = (1L << NUMBER_SHIFT) - 1;

  /** More slices than this are not a delay: the numbers have wrapped around. */
  private static final int MAX_LATE = 1 << 16;

  private final AtomicLongArray slices;

  SlicedCount(int slices) {
    this.slices = new AtomicLongArray(slices);
  }

  void add(int number) {
    int index = Integer.remainderUnsigned(number, slices.length());
    while (true) {
      long present = slices.get(index);
      int later = number - (int) (present >>> NUMBER_SHIFT);
      boolean tooLate = later < 0 && later >= -MAX_LATE;
      if (tooLate || (later == 0 && (present & COUNT_MASK) == COUNT_MASK)) {
        return;
      }
      long next = later == 0 ? present + 1 : ((long) number << NUMBER_SHIFT) | 1;
      if (slices.compareAndSet(index, present, next)) {
        return;
      }
    }
  }

  long sum(int number) {
    long sum = 0;
    for (int i = 0; i < slices.length(); i++) {
      long present = slices.get(i);
      int age = number - (int) (present >>> NUMBER_SHIFT);
      if (age >= 0 && age < slices.length()) {
        sum += present & COUNT_MASK;
      }
    }
    return sum;
  }
}

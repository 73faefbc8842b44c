package io.ashlar.storage.lsm.table;

import java.util.Arrays;

/**
 * One number for each entry of a {@link Block}. The numbers are stored relative to the smallest
 * one, with as many bytes as the largest difference needs. Not thread-safe. Can be reused for the
 * next block.
 */
final class Column {
  private static final int INITIAL_ENTRIES = 64;

  private long[] numbers = new long[INITIAL_ENTRIES];
  private int count;
  private long min = Long.MAX_VALUE;
  private long max;

  /** Adds the next entry's number, at least 0. */
  void add(long number) {
    if (count == numbers.length) {
      numbers = Arrays.copyOf(numbers, 2 * count);
    }
    numbers[count++] = number;
    min = Math.min(min, number);
    max = Math.max(max, number);
  }

  int count() {
    return count;
  }

  /** Returns the smallest number. */
  long base() {
    return min;
  }

  /** Returns the number of bytes per entry, which is 0 if all numbers are equal. */
  int width() {
    return (Long.SIZE - Long.numberOfLeadingZeros(max - min) + 7) >>> 3;
  }

  void write(ByteSink out) {
    int width = width();
    for (int i = 0; width > 0 && i < count; i++) {
      out.putLowest(numbers[i] - min, width);
    }
  }

  void clear() {
    count = 0;
    min = Long.MAX_VALUE;
    max = 0;
  }
}

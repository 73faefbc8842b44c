package io.ashlar.examples.course.homework;

import java.util.concurrent.atomic.AtomicLong;

/**
 * A key that counts its comparisons. Each call gets a new object, so {@code ==} does not work, and
 * {@code compareTo} returns other numbers than -1 and 1, as that of {@code String} does.
 */
record BTreeKey(int number, AtomicLong comparisons) implements Comparable<BTreeKey> {
  @Override
  public int compareTo(BTreeKey other) {
    comparisons.incrementAndGet();
    return 2 * (number - other.number);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof BTreeKey key && compareTo(key) == 0;
  }

  @Override
  public int hashCode() {
    return number;
  }

  @Override
  public String toString() {
    return Integer.toString(number);
  }
}

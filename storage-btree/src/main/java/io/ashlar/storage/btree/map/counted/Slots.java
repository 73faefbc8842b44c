package io.ashlar.storage.btree.map.counted;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Opens and closes gaps in arrays of which only the front is used.
 *
 * <p>An array is never much longer than its content. With keys in random order, the nodes of a
 * B+tree are 69% full on average (ln 2; Yao 1978), so arrays of the maximum length would waste the
 * other 31%. Growing by a sixteenth instead costs a short copy every few insertions.
 */
final class Slots {
  private Slots() {}

  /** Makes space for {@code count} elements at {@code at}, in the same array or in a longer one. */
  static long[] open(long[] array, int used, int at, int count) {
    long[] result =
        used + count > array.length ? Arrays.copyOf(array, lengthFor(used + count)) : array;
    if (at < used) {
      System.arraycopy(array, at, result, at + count, used - at);
    }
    return result;
  }

  static int[] open(int[] array, int used, int at, int count) {
    int[] result =
        used + count > array.length ? Arrays.copyOf(array, lengthFor(used + count)) : array;
    if (at < used) {
      System.arraycopy(array, at, result, at + count, used - at);
    }
    return result;
  }

  static <T extends @Nullable Object> T[] open(T[] array, int used, int at, int count) {
    T[] result =
        used + count > array.length ? Arrays.copyOf(array, lengthFor(used + count)) : array;
    if (at < used) {
      System.arraycopy(array, at, result, at + count, used - at);
    }
    return result;
  }

  /**
   * Removes {@code count} elements at {@code at}. If much of the array is then unused, returns a
   * shorter one.
   */
  static long[] close(long[] array, int used, int at, int count) {
    int remaining = used - count;
    System.arraycopy(array, at + count, array, at, remaining - at);
    return isWasteful(array.length, remaining) ? Arrays.copyOf(array, lengthFor(remaining)) : array;
  }

  static int[] close(int[] array, int used, int at, int count) {
    int remaining = used - count;
    System.arraycopy(array, at + count, array, at, remaining - at);
    return isWasteful(array.length, remaining) ? Arrays.copyOf(array, lengthFor(remaining)) : array;
  }

  /** Removes elements as above, and clears the references to them. */
  static <T extends @Nullable Object> T[] close(T[] array, int used, int at, int count) {
    int remaining = used - count;
    System.arraycopy(array, at + count, array, at, remaining - at);
    Arrays.fill(array, remaining, used, null);
    return isWasteful(array.length, remaining) ? Arrays.copyOf(array, lengthFor(remaining)) : array;
  }

  /** Adds a sixteenth and one or two more slots, so that the length is even. */
  private static int lengthFor(int used) {
    return used + (used >> 4) + 2 & ~1;
  }

  /** Returns whether the unused slots exceed a quarter of the used ones by more than 8. */
  private static boolean isWasteful(int length, int used) {
    return length - used > (used >> 2) + 8;
  }
}

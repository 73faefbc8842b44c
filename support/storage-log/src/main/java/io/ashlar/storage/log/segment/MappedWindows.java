package io.ashlar.storage.log.segment;

import io.ashlar.storage.log.record.LogLayout;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The mapped memory of a segment's file: consecutive windows from the beginning of the file. The
 * first window is small, because memory stays mapped until a garbage collection, and many logs stay
 * small. Each new window doubles the mapped size, until windows reach their maximum size.
 *
 * <p>One thread adds windows, and another one may fsync them meanwhile.
 */
final class MappedWindows {
  /**
   * The base-2 logarithm of the first window's size, which is two blocks unless the maximum window
   * size is smaller.
   */
  private static final int FIRST_BITS = 16;

  // The base-2 logarithms of the first and the maximum window size. Sizes are powers of two, so
  // that each append can find its window with shifts.
  private final int firstBits;
  private final int fullBits;

  /**
   * The number of doublings from the first window size to the maximum size. Every window with a
   * higher index than this has the maximum size.
   */
  private final int lastSmallIndex;

  private final List<MappedByteBuffer> windows = new CopyOnWriteArrayList<>();

  /**
   * Creates the windows of a file that is not mapped yet.
   *
   * @param stepBytes the number of bytes by which the file grows
   */
  MappedWindows(int stepBytes) {
    int largest = Math.max(stepBytes, LogLayout.BLOCK_BYTES);
    fullBits = Integer.SIZE - 1 - Integer.numberOfLeadingZeros(largest);
    firstBits = Math.min(fullBits, FIRST_BITS);
    lastSmallIndex = fullBits - firstBits;
  }

  int count() {
    return windows.size();
  }

  MappedByteBuffer get(int index) {
    return windows.get(index);
  }

  void add(MappedByteBuffer window) {
    windows.add(window);
  }

  /** Returns the index of the window that contains an offset. */
  int index(long offset) {
    int full = (int) (offset >>> fullBits);
    return full > 0
        ? lastSmallIndex + full
        : Integer.SIZE - Integer.numberOfLeadingZeros((int) offset >>> firstBits);
  }

  /** Returns the offset at which a window begins, and the previous one ends. */
  long start(int index) {
    if (index > lastSmallIndex) {
      return (long) (index - lastSmallIndex) << fullBits;
    }
    return index == 0 ? 0 : 1L << (firstBits + index - 1);
  }

  /**
   * Fsyncs the windows that a range touches. Its end may lie outside every window.
   *
   * @throws UncheckedIOException if the range may not be durable
   */
  void force(long from, long to) {
    int last = Math.min(windows.size() - 1, index(to - 1));
    for (int index = index(from); index <= last; index++) {
      windows.get(index).force();
    }
  }
}

package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;
import java.util.List;

/**
 * The key ranges of the files in a sorted level. Finds the only file that may contain a key by
 * searching two arrays of {@link KeyComparator#head heads}. Immutable.
 *
 * <p>The keys of a store may have such a long common prefix that the heads of different range ends
 * are equal. In that case, in bytewise order, the common prefix of all ends is compared once, and
 * the heads are taken from the bytes after it.
 */
final class LevelBounds {
  /** The maximum number of heads that are compared one by one instead of being bisected further. */
  private static final int MAX_LINEAR_SEARCH = 16;

  private final KeyComparator order;
  private final List<FileMetadata> files;

  /** The head of each file's first key. */
  private final long[] starts;

  /** The head of each file's last key after the common prefix, as {@link #end} returns it. */
  private final long[] ends;

  private final int prefixLength;

  LevelBounds(KeyComparator order, List<FileMetadata> files) {
    this.order = order;
    this.files = files;
    starts = new long[files.size()];
    for (int file = 0; file < starts.length; file++) {
      byte[] smallest = files.get(file).smallest();
      starts[file] = order.head(smallest, 0, smallest.length);
    }
    long[] whole = ends(0);
    boolean areDistinct = Arrays.stream(whole).distinct().count() == whole.length;
    prefixLength = areDistinct || !order.equals(KeyComparator.bytewise()) ? 0 : commonPrefix(files);
    ends = prefixLength == 0 ? whole : ends(prefixLength);
  }

  private long[] ends(int prefix) {
    return files.stream()
        .map(FileMetadata::largest)
        .mapToLong(end -> end(end, prefix, end.length - prefix))
        .toArray();
  }

  /**
   * Returns a head without its last bit, so that the sign of the difference of two heads reflects
   * their order.
   */
  private long end(byte[] key, int offset, int length) {
    return order.head(key, offset, length) >>> 1;
  }

  /**
   * Returns the common prefix length of all range ends. Files are sorted, so the first and the last
   * end determine it.
   */
  private static int commonPrefix(List<FileMetadata> files) {
    byte[] first = files.get(0).largest();
    int mismatch = Arrays.mismatch(first, files.getLast().largest());
    return mismatch < 0 ? first.length : mismatch;
  }

  /**
   * Returns the index of the only file that may contain a key, or -1 if there is none.
   *
   * @param head the key's head
   */
  int find(byte[] key, int offset, int length, long head) {
    int index = firstNotBefore(key, offset, length, head);
    return index < starts.length && !beginsAfter(index, key, offset, length, head) ? index : -1;
  }

  private boolean beginsAfter(int file, byte[] key, int offset, int length, long head) {
    int byHead = Long.compareUnsigned(starts[file], head);
    if (byHead != 0) {
      return byHead > 0;
    }
    byte[] smallest = files.get(file).smallest();
    return order.compare(smallest, 0, smallest.length, key, offset, length) > 0;
  }

  /**
   * Returns the index of the first file that does not end before a key, or the number of files if
   * there is none.
   */
  int firstNotBefore(byte[] key, int offset, int length, long head) {
    long rest = head >>> 1;
    if (prefixLength > 0) {
      int compared = Math.min(length, prefixLength);
      int side = order.compare(key, offset, compared, files.get(0).largest(), 0, prefixLength);
      if (side != 0) {
        return side < 0 ? 0 : ends.length;
      }
      rest = end(key, offset + prefixLength, length - prefixLength);
    }
    int first = firstNotBelow(rest);
    return first < ends.length && ends[first] == rest
        ? SortedRun.firstNotBefore(files, first, key, offset, length, order)
        : first;
  }

  /**
   * Searches by heads alone, without branches, which the processor would mispredict half of the
   * time.
   */
  private int firstNotBelow(long head) {
    int first = 0;
    int candidates = ends.length;
    while (candidates > MAX_LINEAR_SEARCH) {
      int half = (candidates + 1) >>> 1;
      // The shift gives a mask of ones if that end is below the head, and zero otherwise.
      first += half & (int) ((ends[first + half - 1] - head) >> 63);
      candidates -= half;
    }
    int below = 0;
    for (int i = first; i < first + candidates; i++) {
      below += (int) ((ends[i] - head) >>> 63);
    }
    return first + below;
  }
}

package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.cache.CacheEntry;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A few kilobytes of sorted entries, decompressed and ready to be searched. The entries never
 * change once the block is shared, so any number of threads can read it without a lock, and a
 * reference keeps it in memory. Only a thread that does not share the block may {@linkplain #parse
 * load another one} into its memory.
 *
 * <p><b>Columns.</b> Each entry has four numbers: how much of its key it shares with the previous
 * entry, the length of the rest of the key, the length of the value, and the trailer. They are
 * stored in four columns before the keys and values. All numbers of a column have the same width
 * within a block, namely as many bytes as the difference between its largest and its smallest
 * number needs. A column in which all numbers are equal takes no space at all. Reading a number
 * takes one load and a mask, without a branch on its size, and a step backward costs no more than a
 * step forward.
 *
 * <p><b>Keys.</b> The keys are stored together, apart from the values, so that a search touches few
 * cache lines. In bytewise order, adjacent keys share prefixes, and a key is stored without the
 * prefix that it shares with the previous one ("front coding"; Witten, Moffat and Bell, "Managing
 * Gigabytes", 1999, section 4.1). Every sixteenth key or so is a <i>restart</i>, which is stored
 * whole (Dean and Ghemawat, LevelDB, 2011). A search finds the restart by binary search over one
 * array of {@link KeyComparator#head heads}. It then scans the following keys without
 * reconstructing any. Two lengths are enough to tell on which side of the target a key lies: the
 * prefix that it shares with the previous key, and the prefix that the previous key shares with the
 * target.
 *
 * <p>With other comparators every key is stored whole. The comparator then works directly on the
 * block's bytes, and neither searches nor scans copy anything. Compression removes the repetition.
 */
final class Block extends CacheEntry {
  /**
   * The number of unused bytes at the end of every block's array, so that eight bytes can be loaded
   * at any position.
   */
  static final int SLACK = Long.BYTES;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  /** The approximate size of this object and of the arrays' headers. */
  private static final int OBJECT_BYTES = 192;

  private static final byte[] NO_DATA = {};
  private static final long[] NO_RESTARTS = {};

  private final KeyComparator order;
  private byte[] data = NO_DATA;
  private int count;

  /** There is a restart every 2^shift entries. */
  private int restartShift;

  /**
   * The heads of the restarts, followed by the offsets of their keys (upper half) and values (lower
   * half).
   */
  private long[] restarts = NO_RESTARTS;

  // For each column: its offset in the data, the bytes per number, and the base that is added to
  // each stored number. The column of shared lengths has no base.
  private int sharedAt;
  private int sharedWidth;
  private int suffixAt;
  private int suffixWidth;
  private int suffixBase;
  private int valueAt;
  private int valueWidth;
  private int valueBase;
  private int trailerAt;
  private int trailerWidth;
  private long trailerBase;

  /**
   * Creates a block that has no entries until {@link #parse} is called.
   *
   * @param order the comparator with which it was written
   */
  Block(KeyComparator order) {
    this.order = order;
  }

  /**
   * Returns an array with space for the given number of bytes and {@link #SLACK}. It is the block's
   * own array if that is long enough.
   */
  byte[] bufferFor(int length) {
    return data.length >= length + SLACK ? data : new byte[length + SLACK];
  }

  /**
   * Parses an encoded block and replaces the content of this one.
   *
   * @param bytes the encoded block followed by {@link #SLACK} bytes. It must not be modified
   *     afterwards
   * @param start the start of the encoded block
   * @param end the end of the encoded block
   * @throws CorruptionException if its lengths are inconsistent
   */
  void parse(byte[] bytes, int start, int end) {
    ByteSource in = new ByteSource(bytes, start, end);
    data = bytes;
    count = in.readCount();
    restartShift = in.readByte();
    sharedWidth = in.readByte();
    suffixWidth = in.readByte();
    suffixBase = in.readCount();
    valueWidth = in.readByte();
    valueBase = in.readCount();
    trailerWidth = in.readByte();
    trailerBase = in.readVarint();
    sharedAt = in.take(columnBytes(sharedWidth));
    suffixAt = in.take(columnBytes(suffixWidth));
    valueAt = in.take(columnBytes(valueWidth));
    trailerAt = in.take(columnBytes(trailerWidth));
    indexRestarts(in.position(), end);
  }

  private int columnBytes(int width) {
    if (count == 0 || width < 0 || width > Long.BYTES || (long) count * width > data.length) {
      throw new CorruptionException(
          "invalid block header: " + count + " entries with a column of width " + width);
    }
    return count * width;
  }

  private void indexRestarts(int keysAt, int end) {
    int restartCount = ((count - 1) >>> restartShift) + 1;
    long[] found = restarts.length == 2 * restartCount ? restarts : new long[2 * restartCount];
    int restartMask = (1 << restartShift) - 1;
    long key = keysAt;
    long value = 0;
    for (int entry = 0; entry < count; entry++) {
      if ((entry & restartMask) == 0) {
        found[restartCount + (entry >>> restartShift)] = key << 32 | value;
      }
      key += suffixLength(entry);
      value += valueLength(entry);
    }
    if (key + value != end) {
      throw new CorruptionException(
          "block's keys end at " + key + ", its values " + value + " later, but it ends at " + end);
    }
    for (int restart = 0; restart < restartCount; restart++) {
      found[restartCount + restart] += key;
      int at = (int) (found[restartCount + restart] >>> 32);
      found[restart] = order.head(data, at, suffixLength(restart << restartShift));
    }
    restarts = found;
  }

  /**
   * Reads the memory at which a search begins, to load it into the processor's cache. The result is
   * meaningless, but the caller must store it so that the JIT compiler keeps the reads.
   */
  int prefetch() {
    int firstKey = (int) (restarts[restarts.length >>> 1] >>> 32);
    return (int) restarts[0] + data[trailerAt] + data[firstKey];
  }

  byte[] data() {
    return data;
  }

  /** Returns the number of entries, at least 1. */
  int count() {
    return count;
  }

  /** Returns whether every key is stored whole, so that it can be read in place. */
  boolean hasWholeKeys() {
    return restartShift == 0;
  }

  /**
   * Returns the length of the prefix that a key shares with the previous one, or 0 if the key is
   * stored whole.
   */
  int sharedLength(int entry) {
    return (int) load(sharedAt, entry, sharedWidth);
  }

  /** Returns how many bytes of a key are stored. */
  int suffixLength(int entry) {
    return suffixBase + (int) load(suffixAt, entry, suffixWidth);
  }

  int valueLength(int entry) {
    return valueBase + (int) load(valueAt, entry, valueWidth);
  }

  long trailer(int entry) {
    return PackedTrailer.unpack(trailerBase + load(trailerAt, entry, trailerWidth));
  }

  private long load(int column, int entry, int width) {
    return (long) LONG.get(data, column + entry * width) & lowBytesMask(width);
  }

  /**
   * Returns a mask for the lowest bytes, from none to all 8. It shifts twice, because a single
   * shift by 64 would have no effect.
   */
  private static long lowBytesMask(int width) {
    return ~((-1L << (4 * width)) << (4 * width));
  }

  /** Returns the head of an entry's key. Only valid if {@link #hasWholeKeys}. */
  long head(int entry) {
    return restarts[entry];
  }

  /**
   * Returns the offsets of the stored part of an entry's key (upper half) and of its value (lower
   * half).
   */
  long positions(int entry) {
    int restart = entry >>> restartShift;
    long positions = restarts[(restarts.length >>> 1) + restart];
    for (int i = restart << restartShift; i < entry; i++) {
      positions += (long) suffixLength(i) << 32 | valueLength(i);
    }
    return positions;
  }

  /** Copies the position of an entry's value, with its trailer, to a result. */
  void read(int entry, FoundEntry found) {
    found.set(trailer(entry), data, (int) positions(entry), valueLength(entry));
  }

  /** Finds the newest entry of a key at or after a trailer. Returns whether there is one. */
  boolean get(byte[] key, int offset, int length, long head, long trailer, FoundEntry found) {
    int entry = find(key, offset, length, head, trailer);
    if (entry < 0) {
      return false;
    }
    read(entry, found);
    return true;
  }

  /**
   * Finds the first entry at or after a key and trailer.
   *
   * @return the entry's index if it has this key. Otherwise {@code ~} the index of the first entry
   *     with a greater key, or {@code ~} {@link #count} if there is none
   */
  int find(byte[] key, int offset, int length, long head, long trailer) {
    int low = 0;
    int high = restarts.length >>> 1;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (isBefore(middle, key, offset, length, head, trailer)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    int entry = Math.min(low << restartShift, count);
    if (restartShift != 0 && low > 0) {
      int scanResult = scanAfterRestart(low - 1, entry, key, offset, length, trailer);
      if (scanResult != ~entry) {
        return scanResult;
      }
    }
    return entry < count && restarts[low] == head && compare(low, key, offset, length) == 0
        ? entry
        : ~entry;
  }

  private boolean isBefore(
      int restart, byte[] key, int offset, int length, long head, long trailer) {
    long restartHead = restarts[restart];
    if (restartHead != head) {
      return Long.compareUnsigned(restartHead, head) < 0;
    }
    int byKey = compare(restart, key, offset, length);
    return byKey < 0
        || (byKey == 0 && Long.compareUnsigned(trailer(restart << restartShift), trailer) > 0);
  }

  private int compare(int restart, byte[] key, int offset, int length) {
    int at = (int) (restarts[(restarts.length >>> 1) + restart] >>> 32);
    return order.compare(data, at, suffixLength(restart << restartShift), key, offset, length);
  }

  /**
   * Scans the entries after a restart that comes before the target. {@code matched} is the length
   * of the prefix that the target shares with the current entry's key. If the next key shares more
   * than that with the current one, it differs from the target in the same byte, and is still less.
   * If it shares less, it has a greater byte where the current key and the target agreed, and is
   * beyond the target. Only if it shares exactly as much must its bytes be compared.
   */
  private int scanAfterRestart(
      int restart, int end, byte[] key, int offset, int length, long trailer) {
    int entry = restart << restartShift;
    int at = (int) (restarts[(restarts.length >>> 1) + restart] >>> 32);
    int suffix = suffixLength(entry);
    int matched = commonPrefixLength(at, suffix, key, offset, length);
    while (++entry < end) {
      at += suffix;
      suffix = suffixLength(entry);
      int shared = sharedLength(entry);
      if (shared > matched) {
        continue;
      }
      if (shared < matched) {
        return ~entry;
      }
      int more = commonPrefixLength(at, suffix, key, offset + matched, length - matched);
      matched += more;
      if (matched == length) {
        if (more < suffix) {
          return ~entry;
        }
        if (Long.compareUnsigned(trailer(entry), trailer) <= 0) {
          return entry;
        }
      } else if (more < suffix && (data[at + more] & 0xFF) > (key[offset + matched] & 0xFF)) {
        return ~entry;
      }
    }
    return ~end;
  }

  private int commonPrefixLength(int at, int suffix, byte[] key, int offset, int length) {
    int mismatch = Arrays.mismatch(data, at, at + suffix, key, offset, offset + length);
    return mismatch < 0 ? suffix : mismatch;
  }

  @Override
  public int memoryBytes() {
    long bytes = OBJECT_BYTES + (long) Long.BYTES * restarts.length + data.length;
    return (int) Math.min(Integer.MAX_VALUE, bytes);
  }
}

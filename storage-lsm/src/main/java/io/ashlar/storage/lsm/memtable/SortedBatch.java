package io.ashlar.storage.lsm.memtable;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.FoundEntry;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A batch of writes that is too large for the active memtable. It is sorted once, instead of being
 * inserted entry by entry, and the store adds it to the memtables that wait to be flushed.
 * Immutable, so its readers need not be counted: the garbage collector reclaims it.
 *
 * <p>Keys and values stay in one array, as in the batch. A second array has four words per entry,
 * in order, and supports binary search.
 */
public final class SortedBatch implements MemoryRun {
  private final Entries entries;
  private final List<RangeTombstone> tombstones;

  private SortedBatch(Entries entries, List<RangeTombstone> tombstones) {
    this.entries = entries;
    this.tombstones = tombstones;
  }

  /**
   * Creates a builder.
   *
   * @param order the store's comparator
   * @param source the array that contains all keys and values. The range is copied immediately
   * @param offset the index of the range's first byte
   * @param length the length of the range in bytes
   * @return a builder without entries
   */
  public static Builder builder(KeyComparator order, byte[] source, int offset, int length) {
    return new Builder(order, Arrays.copyOfRange(source, offset, offset + length), offset);
  }

  /**
   * Always returns true. A filter is not worthwhile, because such batches are few and short-lived.
   */
  @Override
  public boolean mayContain(long keyHash) {
    return true;
  }

  @Override
  public boolean get(
      byte[] key, int offset, int length, long head, long seekTrailer, FoundEntry found) {
    int entry = entries.atOrAfter(key, offset, length, head, seekTrailer);
    if (entry == entries.count || entries.compareKey(entry, key, offset, length, head) != 0) {
      return false;
    }
    found.set(
        entries.trailer(entry),
        entries.bytes,
        entries.valueOffset(entry),
        entries.valueLength(entry));
    return true;
  }

  @Override
  public Cursor cursor() {
    return new BatchCursor(entries);
  }

  @Override
  public List<RangeTombstone> rangeTombstones() {
    return tombstones;
  }

  @Override
  public long bytes() {
    return entries.bytes.length + (long) Entries.WORDS * Long.BYTES * entries.count;
  }

  @Override
  public long allocatedBytes() {
    return bytes();
  }

  @Override
  public long dataBytes() {
    return entries.bytes.length;
  }

  @Override
  public long estimateEntries(byte[] from, byte @Nullable [] to) {
    return Math.max(0, (to == null ? entries.count : entriesBefore(to)) - entriesBefore(from));
  }

  private int entriesBefore(byte[] key) {
    long head = entries.order.head(key, 0, key.length);
    return entries.atOrAfter(key, 0, key.length, head, Trailer.seek(Trailer.MAX_SEQUENCE));
  }

  @Override
  public int entries() {
    return entries.count;
  }

  @Override
  public boolean isEmpty() {
    return entries.count == 0 && tombstones.isEmpty();
  }

  /** Always returns true. */
  @Override
  public boolean acquire() {
    return true;
  }

  /** Does nothing. */
  @Override
  public void release() {}

  /** Does nothing. */
  @Override
  public void retire() {}

  /**
   * Entries by index: the head, the trailer, and the positions of the key and the value, each with
   * its offset in the upper and its length in the lower half.
   */
  private static final class Entries {
    private static final int WORDS = 4;
    private static final int TRAILER_WORD = 1;
    private static final int KEY_WORD = 2;
    private static final int VALUE_WORD = 3;

    private final KeyComparator order;
    private final byte[] bytes;
    private final long[] words;
    private final int count;

    Entries(KeyComparator order, byte[] bytes, long[] words, int count) {
      this.order = order;
      this.bytes = bytes;
      this.words = words;
      this.count = count;
    }

    long head(int entry) {
      return words[entry * WORDS];
    }

    long trailer(int entry) {
      return words[entry * WORDS + TRAILER_WORD];
    }

    int keyOffset(int entry) {
      return (int) (words[entry * WORDS + KEY_WORD] >>> Integer.SIZE);
    }

    int keyLength(int entry) {
      return (int) words[entry * WORDS + KEY_WORD];
    }

    int valueOffset(int entry) {
      return (int) (words[entry * WORDS + VALUE_WORD] >>> Integer.SIZE);
    }

    int valueLength(int entry) {
      return (int) words[entry * WORDS + VALUE_WORD];
    }

    int compareKey(int entry, byte[] key, int offset, int length, long head) {
      int byHead = Long.compareUnsigned(head(entry), head);
      return byHead != 0
          ? byHead
          : order.compare(bytes, keyOffset(entry), keyLength(entry), key, offset, length);
    }

    int compare(int a, int b) {
      int byKey = compareKey(a, bytes, keyOffset(b), keyLength(b), head(b));
      return byKey != 0 ? byKey : Long.compareUnsigned(trailer(b), trailer(a));
    }

    /** Returns the first entry at or after a key and trailer. The entries must be sorted. */
    int atOrAfter(byte[] key, int offset, int length, long head, long trailer) {
      int low = 0;
      int high = count;
      while (low < high) {
        int middle = (low + high) >>> 1;
        int byKey = compareKey(middle, key, offset, length, head);
        if (byKey < 0 || (byKey == 0 && Long.compareUnsigned(trailer(middle), trailer) > 0)) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }

    Entries sorted() {
      int[] numbers = new int[count];
      Arrays.setAll(numbers, i -> i);
      int[] target = numbers.clone();
      sort(numbers, target, 0, count);
      long[] inOrder = new long[count * WORDS];
      for (int i = 0; i < count; i++) {
        System.arraycopy(words, target[i] * WORDS, inOrder, i * WORDS, WORDS);
      }
      return new Entries(order, bytes, inOrder, count);
    }

    /**
     * Sorts a range into {@code to} by merge sort. Both arrays must initially contain the same
     * numbers in that range.
     */
    private void sort(int[] from, int[] to, int begin, int end) {
      if (end - begin < 2) {
        return;
      }
      int middle = (begin + end) >>> 1;
      sort(to, from, begin, middle);
      sort(to, from, middle, end);
      if (compare(from[middle - 1], from[middle]) < 0) {
        System.arraycopy(from, begin, to, begin, end - begin);
        return;
      }
      int left = begin;
      int right = middle;
      for (int i = begin; i < end; i++) {
        boolean takesLeft = right == end || (left < middle && compare(from[left], from[right]) < 0);
        to[i] = takesLeft ? from[left++] : from[right++];
      }
    }
  }

  /** Collects the entries of a batch. Not thread-safe, and used only once. */
  public static final class Builder {
    private final KeyComparator order;
    private final byte[] bytes;
    private final int origin;
    private final List<RangeTombstone> tombstones = new ArrayList<>();
    private long[] words = new long[64 * Entries.WORDS];
    private int count;

    private Builder(KeyComparator order, byte[] bytes, int origin) {
      this.order = order;
      this.bytes = bytes;
      this.origin = origin;
    }

    /**
     * Adds an entry. Offsets refer to the source array passed to {@link #builder}.
     *
     * @param trailer sequence number and kind, unique among the entries of a key
     * @param keyOffset the index of the key's first byte
     * @param keyLength its length in bytes
     * @param valueOffset the index of the value's first byte, ignored if there is no value
     * @param valueLength its length in bytes, 0 if there is no value
     * @return this builder
     */
    public Builder add(
        long trailer, int keyOffset, int keyLength, int valueOffset, int valueLength) {
      int word = count * Entries.WORDS;
      if (word == words.length) {
        words = Arrays.copyOf(words, 2 * word);
      }
      words[word] = order.head(bytes, keyOffset - origin, keyLength);
      words[word + Entries.TRAILER_WORD] = trailer;
      words[word + Entries.KEY_WORD] = (long) (keyOffset - origin) << Integer.SIZE | keyLength;
      words[word + Entries.VALUE_WORD] =
          valueLength == 0 ? 0 : (long) (valueOffset - origin) << Integer.SIZE | valueLength;
      count++;
      return this;
    }

    /**
     * Adds a range tombstone.
     *
     * @param tombstone the range tombstone, which is retained without copying
     * @return this builder
     */
    public Builder deleteRange(RangeTombstone tombstone) {
      tombstones.add(tombstone);
      return this;
    }

    /**
     * Sorts the entries, in O(n) time if they are already sorted.
     *
     * @return the batch. The builder must not be used again
     */
    public SortedBatch build() {
      return new SortedBatch(
          new Entries(order, bytes, words, count).sorted(), List.copyOf(tombstones));
    }
  }

  /** Iterates over the entries by index. */
  private static final class BatchCursor extends Cursor {
    private final Entries entries;
    private int entry;

    BatchCursor(Entries entries) {
      this.entries = entries;
    }

    @Override
    public void seekToFirst() {
      moveTo(0);
    }

    @Override
    public void seekToLast() {
      moveTo(entries.count - 1);
    }

    @Override
    public void seek(byte[] key, int offset, int length, long trailer) {
      long head = entries.order.head(key, offset, length);
      moveTo(entries.atOrAfter(key, offset, length, head, trailer));
    }

    @Override
    public void next() {
      moveTo(entry + 1);
    }

    @Override
    public void previous() {
      moveTo(entry - 1);
    }

    private void moveTo(int next) {
      if (next < 0 || next >= entries.count) {
        end();
        return;
      }
      entry = next;
      key = entries.bytes;
      keyOffset = entries.keyOffset(next);
      keyLength = entries.keyLength(next);
      head = entries.head(next);
      trailer = entries.trailer(next);
      value = entries.bytes;
      valueOffset = entries.valueOffset(next);
      valueLength = entries.valueLength(next);
      valid = true;
    }
  }
}

package io.ashlar.storage.btree.page;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The format of leaves and inner pages, which {@code docs/formats/btree.md} specifies.
 *
 * <pre>
 * level | cell count | prefix length | common prefix | abbreviated keys | cell offsets | cells
 * </pre>
 *
 * <p>The prefix that all keys share is stored once. The next four bytes of each key, its
 * abbreviated key, are stored in one array, so a search reads two or three cache lines and rarely a
 * whole key (the "poor man's normalized keys" of Graefe, Modern B-Tree Techniques, 2011). Pages are
 * immutable, so they have no gaps. The first cell of an inner page has no key: its lower bound is
 * in the parent.
 */
public final class PageLayout {
  /** The bytes that each cell needs for its abbreviated key, its offset and its key length. */
  public static final int CELL_OVERHEAD = 8;

  /** The bytes of the page header, and of the offset at which the last cell ends. */
  public static final int PAGE_OVERHEAD = 8;

  static final int REFERENCE_BYTES = 24;

  // The offsets within a reference to a page, which begins with the page's address.
  private static final int REFERENCE_CHECKSUM = 4;
  private static final int REFERENCE_BORN = 8;
  private static final int REFERENCE_ENTRIES = 16;

  // The sizes of a cell's abbreviated key, its offset, and the key length with which it begins.
  private static final int ABBREVIATED_BYTES = 4;
  private static final int OFFSET_BYTES = 2;
  private static final int KEY_LENGTH_BYTES = 2;

  /** The bytes of a cell's abbreviated key and offset, which are stored outside the cell. */
  private static final int SLOT_BYTES = ABBREVIATED_BYTES + OFFSET_BYTES;

  /** The number of abbreviated keys in each block that {@link #firstNotBelow} skips at once. */
  private static final int STRIDE = 8;

  // The offsets of the fields in a page's header.
  private static final int LEVEL = 0;
  private static final int COUNT = 2;
  private static final int PREFIX_LENGTH = 4;
  private static final int PREFIX = 6;

  /** Set in a cell's key length if its value is a pointer to overflow pages. */
  private static final int OVERFLOW_FLAG = 0x8000;

  private static final VarHandle CHAR =
      MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  private PageLayout() {}

  private static int unsigned16(byte[] page, int offset) {
    return (char) CHAR.get(page, offset);
  }

  /** Returns 0 for a leaf, and otherwise one more than the level of the children. */
  public static int level(byte[] page) {
    return unsigned16(page, LEVEL);
  }

  /** Returns the number of cells. */
  public static int count(byte[] page) {
    return unsigned16(page, COUNT);
  }

  /** Returns the number of bytes before the padding. */
  public static int usedBytes(byte[] page) {
    return cellOffset(page, count(page));
  }

  private static int cellOffset(byte[] page, int index) {
    return unsigned16(page, offsetSlot(page, index));
  }

  private static int offsetSlot(byte[] page, int index) {
    return PREFIX
        + unsigned16(page, PREFIX_LENGTH)
        + ABBREVIATED_BYTES * count(page)
        + OFFSET_BYTES * index;
  }

  private static int suffixLength(byte[] page, int cell) {
    return unsigned16(page, cell) & ~OVERFLOW_FLAG;
  }

  /** Returns the index of a key, or the complement of the index at which it would be inserted. */
  public static int search(byte[] page, byte[] key) {
    int low = level(page) == 0 ? 0 : 1;
    int high = count(page) - 1;
    int prefix = unsigned16(page, PREFIX_LENGTH);
    int afterPrefix = PREFIX + prefix;
    int order =
        Arrays.compareUnsigned(key, 0, Math.min(key.length, prefix), page, PREFIX, afterPrefix);
    if (order != 0) {
      return order < 0 ? ~low : ~(high + 1);
    }
    int abbreviated = abbreviate(key, prefix);
    low = firstNotBelow(page, afterPrefix, low, high, abbreviated);
    if (low > high || abbreviated != (int) INT.get(page, afterPrefix + ABBREVIATED_BYTES * low)) {
      return ~low;
    }
    if (low == high
        || abbreviated != (int) INT.get(page, afterPrefix + ABBREVIATED_BYTES * (low + 1))) {
      high = low; // Only one cell has this abbreviated key.
    }
    while (low <= high) {
      int middle = (low + high) >>> 1;
      order =
          Integer.compareUnsigned(
              abbreviated, (int) INT.get(page, afterPrefix + ABBREVIATED_BYTES * middle));
      if (order == 0) {
        int cell = cellOffset(page, middle);
        int end = cell + KEY_LENGTH_BYTES + suffixLength(page, cell);
        order = Arrays.compareUnsigned(key, prefix, key.length, page, cell + KEY_LENGTH_BYTES, end);
        if (order == 0) {
          return middle;
        }
      }
      if (order < 0) {
        high = middle - 1;
      } else {
        low = middle + 1;
      }
    }
    return ~low;
  }

  /**
   * Returns the index of the first abbreviated key that is not below the given one. It compares
   * every eighth key to find the right block, and then up to seven keys in that block. Unlike in a
   * binary search, the loads of each pass are independent, so their cache misses overlap.
   */
  private static int firstNotBelow(
      byte[] page, int keysOffset, int low, int high, int abbreviated) {
    int block = low;
    for (int i = low + STRIDE - 1; i <= high; i += STRIDE) {
      block += STRIDE * isBelow(page, keysOffset + ABBREVIATED_BYTES * i, abbreviated);
    }
    int index = block;
    for (int i = block; i <= Math.min(high, block + STRIDE - 2); i++) {
      index += isBelow(page, keysOffset + ABBREVIATED_BYTES * i, abbreviated);
    }
    return index;
  }

  /** Returns 1 if a stored abbreviated key is below another, and otherwise 0, without a branch. */
  private static int isBelow(byte[] page, int offset, int abbreviated) {
    long stored = Integer.toUnsignedLong((int) INT.get(page, offset));
    return (int) ((stored - Integer.toUnsignedLong(abbreviated)) >>> 63);
  }

  /** Returns four bytes of a key, padded with zeros, which sort as an unsigned number. */
  public static int abbreviate(byte[] key, int from) {
    if (key.length - from >= ABBREVIATED_BYTES) {
      return (int) INT.get(key, from);
    }
    int abbreviated = 0;
    for (int i = from; i < from + ABBREVIATED_BYTES; i++) {
      abbreviated = abbreviated << 8 | (i < key.length ? key[i] & 0xFF : 0);
    }
    return abbreviated;
  }

  /** Returns a copy of a key without its first {@code skipped} bytes. */
  public static byte[] key(byte[] page, int index, int skipped) {
    byte[] key = new byte[keyLength(page, index) - skipped];
    copyKey(page, index, skipped, key);
    return key;
  }

  private static int keyLength(byte[] page, int index) {
    return unsigned16(page, PREFIX_LENGTH) + suffixLength(page, cellOffset(page, index));
  }

  /**
   * Copies a key without its first {@code skipped} bytes, if it fits into the target. Returns the
   * length of the shortened key in either case.
   */
  public static int copyKey(byte[] page, int index, int skipped, byte[] target) {
    int prefix = unsigned16(page, PREFIX_LENGTH);
    int cell = cellOffset(page, index);
    int suffix = suffixLength(page, cell);
    int length = prefix + suffix - skipped;
    if (length > target.length) {
      return length;
    }
    if (skipped < prefix) {
      System.arraycopy(page, PREFIX + skipped, target, 0, prefix - skipped);
      System.arraycopy(page, cell + KEY_LENGTH_BYTES, target, prefix - skipped, suffix);
    } else {
      System.arraycopy(page, cell + KEY_LENGTH_BYTES + skipped - prefix, target, 0, length);
    }
    return length;
  }

  /** Copies an inline value, if it fits into the target. Returns its length in either case. */
  public static int copyValue(byte[] page, int index, byte[] target) {
    int offset = valueOffset(page, index);
    int length = cellOffset(page, index + 1) - offset;
    if (length <= target.length) {
      System.arraycopy(page, offset, target, 0, length);
    }
    return length;
  }

  /** Returns a copy of a value, or of the pointer to its overflow pages. */
  public static byte[] value(byte[] page, int index) {
    return Arrays.copyOfRange(page, valueOffset(page, index), cellOffset(page, index + 1));
  }

  /** Appends an inline value to a buffer. */
  public static void putValue(byte[] page, int index, ByteBuffer target) {
    int offset = valueOffset(page, index);
    target.put(page, offset, cellOffset(page, index + 1) - offset);
  }

  static int valueOffset(byte[] page, int index) {
    int cell = cellOffset(page, index);
    return cell + KEY_LENGTH_BYTES + suffixLength(page, cell);
  }

  /** Returns whether a value lies in overflow pages. */
  public static boolean isOverflow(byte[] page, int index) {
    return (unsigned16(page, cellOffset(page, index)) & OVERFLOW_FLAG) != 0;
  }

  /** Decodes an entry of a leaf. */
  public static Cell cell(byte[] page, int index) {
    int offset = valueOffset(page, index);
    int length = cellOffset(page, index + 1) - offset;
    return new Cell(
        key(page, index, /* skipped= */ 0), page, offset, length, isOverflow(page, index), null);
  }

  /**
   * Returns a copy of a leaf in which a key has another value. Returns null if the key is absent,
   * its old value is in overflow pages, or the new one does not fit.
   */
  public static byte @Nullable [] withValue(byte[] leaf, Cell entry, int pageBytes) {
    int index = search(leaf, entry.key());
    if (index < 0 || isOverflow(leaf, index)) {
      return null;
    }
    int start = valueOffset(leaf, index);
    int end = cellOffset(leaf, index + 1);
    int used = usedBytes(leaf);
    int growth = entry.length() - (end - start);
    if (used + growth > pageBytes) {
      return null;
    }
    byte[] copy = Arrays.copyOf(leaf, used + growth);
    System.arraycopy(entry.source(), entry.offset(), copy, start, entry.length());
    if (growth != 0) {
      System.arraycopy(leaf, end, copy, end + growth, used - end);
      for (int i = index + 1; i <= count(leaf); i++) {
        CHAR.set(copy, offsetSlot(leaf, i), (char) (cellOffset(leaf, i) + growth));
      }
    }
    return copy;
  }

  /** Returns the size that a leaf's cells would have without a common prefix. */
  public static int uncompressedBytes(byte[] page) {
    return usedBytes(page) - PAGE_OVERHEAD + (count(page) - 1) * unsigned16(page, PREFIX_LENGTH);
  }

  /**
   * Returns a copy of a page in which cells are inserted, replaced or deleted. The runs of cells
   * between the edits are copied without decoding them, and the result has the same bytes as {@link
   * #encode} would give. The original array is never changed, because readers may hold it.
   *
   * @param edits sorted cells and deletions, with distinct keys
   * @param onOverflowRemoved receives each replaced or deleted entry that points to overflow pages,
   *     unless the result is null
   * @return null if the cells do not fit, none would remain, or their common prefix would change
   */
  public static byte @Nullable [] splice(
      byte[] source, List<Cell> edits, int pageBytes, Consumer<Cell> onOverflowRemoved) {
    int prefix = unsigned16(source, PREFIX_LENGTH);
    int size = usedBytes(source);
    int count = count(source);
    int[] found = new int[edits.size()];
    for (int i = 0; i < found.length; i++) {
      Cell edit = edits.get(i);
      found[i] = search(source, edit.key());
      if (found[i] >= 0) {
        size -= SLOT_BYTES + cellOffset(source, found[i] + 1) - cellOffset(source, found[i]);
        count--;
      } else if (!edit.isDeletion() && !hasPrefixOf(source, edit.key())) {
        return null;
      }
      if (!edit.isDeletion()) {
        size += edit.bytes() - prefix;
        count++;
      }
    }
    if (count == 0 || size > pageBytes) {
      return null;
    }
    byte[] page = new byte[size];
    System.arraycopy(source, 0, page, 0, PREFIX + prefix);
    CHAR.set(page, COUNT, (char) count);
    CHAR.set(page, offsetSlot(page, 0), (char) offsetSlot(page, count + 1));
    mergeCells(source, edits, found, page);
    if (allowsLongerPrefix(page)) {
      return null;
    }
    for (int index : found) {
      if (index >= 0 && isOverflow(source, index)) {
        onOverflowRemoved.accept(cell(source, index));
      }
    }
    return page;
  }

  private static boolean hasPrefixOf(byte[] page, byte[] key) {
    int prefix = unsigned16(page, PREFIX_LENGTH);
    return key.length >= prefix && Arrays.equals(key, 0, prefix, page, PREFIX, PREFIX + prefix);
  }

  /**
   * Returns whether the keys share more bytes than the stored prefix. A prefix that is too short
   * wastes space, and makes the abbreviated keys useless.
   */
  private static boolean allowsLongerPrefix(byte[] page) {
    int first = cellOffset(page, level(page) == 0 ? 0 : 1);
    int last = cellOffset(page, count(page) - 1);
    return suffixLength(page, first) > 0
        && page[first + KEY_LENGTH_BYTES] == page[last + KEY_LENGTH_BYTES];
  }

  /**
   * Fills a new page with the cells of another one and with edits.
   *
   * @param found the result of {@link #search} in the source, for each edit
   */
  private static void mergeCells(byte[] source, List<Cell> edits, int[] found, byte[] page) {
    int read = 0;
    int written = 0;
    for (int i = 0; i < found.length; i++) {
      boolean exists = found[i] >= 0;
      int index = exists ? found[i] : ~found[i];
      copyCells(source, read, index, page, written);
      written += index - read;
      read = exists ? index + 1 : index;
      if (!edits.get(i).isDeletion()) {
        putCell(page, written++, edits.get(i), unsigned16(page, PREFIX_LENGTH));
      }
    }
    copyCells(source, read, count(source), page, written);
  }

  /**
   * Appends a run of cells to a page with the same prefix, which has {@code index} cells so far.
   */
  private static void copyCells(byte[] source, int from, int to, byte[] page, int index) {
    int keys = PREFIX + unsigned16(page, PREFIX_LENGTH);
    System.arraycopy(
        source,
        keys + ABBREVIATED_BYTES * from,
        page,
        keys + ABBREVIATED_BYTES * index,
        ABBREVIATED_BYTES * (to - from));
    int start = cellOffset(source, from);
    int shift = cellOffset(page, index) - start;
    System.arraycopy(source, start, page, start + shift, cellOffset(source, to) - start);
    int oldSlot = offsetSlot(source, from);
    int newSlot = offsetSlot(page, index);
    if (shift == 0) {
      System.arraycopy(
          source, oldSlot + OFFSET_BYTES, page, newSlot + OFFSET_BYTES, OFFSET_BYTES * (to - from));
      return;
    }
    for (int i = 1; i <= to - from; i++) {
      CHAR.set(
          page,
          newSlot + OFFSET_BYTES * i,
          (char) (unsigned16(source, oldSlot + OFFSET_BYTES * i) + shift));
    }
  }

  /**
   * Appends a cell to a page that has {@code index} cells so far. The first {@code skipped} bytes
   * of its key are omitted.
   */
  private static void putCell(byte[] page, int index, Cell cell, int skipped) {
    int at = cellOffset(page, index);
    int suffix = cell.key().length - skipped;
    INT.set(
        page,
        PREFIX + unsigned16(page, PREFIX_LENGTH) + ABBREVIATED_BYTES * index,
        abbreviate(cell.key(), skipped));
    CHAR.set(page, at, (char) (suffix | (cell.overflow() ? OVERFLOW_FLAG : 0)));
    System.arraycopy(cell.key(), skipped, page, at + KEY_LENGTH_BYTES, suffix);
    System.arraycopy(
        cell.source(), cell.offset(), page, at + KEY_LENGTH_BYTES + suffix, cell.length());
    CHAR.set(
        page, offsetSlot(page, index + 1), (char) (at + KEY_LENGTH_BYTES + suffix + cell.length()));
  }

  /** Returns the length of the common prefix of two keys. */
  public static int commonPrefix(byte[] left, byte[] right) {
    int mismatch = Arrays.mismatch(left, right);
    return mismatch < 0 ? left.length : mismatch;
  }

  /** Encodes sorted cells, without padding. */
  public static byte[] encode(int level, List<Cell> cells) {
    int count = cells.size();
    int firstKey = level == 0 ? 0 : 1;
    int prefix =
        count > firstKey ? commonPrefix(cells.get(firstKey).key(), cells.get(count - 1).key()) : 0;
    int size = PAGE_OVERHEAD + prefix;
    for (int i = 0; i < count; i++) {
      size += cells.get(i).bytes() - (i < firstKey ? cells.get(i).key().length : prefix);
    }
    byte[] page = new byte[size];
    CHAR.set(page, LEVEL, (char) level);
    CHAR.set(page, COUNT, (char) count);
    CHAR.set(page, PREFIX_LENGTH, (char) prefix);
    if (prefix > 0) {
      System.arraycopy(cells.get(firstKey).key(), 0, page, PREFIX, prefix);
    }
    CHAR.set(page, offsetSlot(page, 0), (char) offsetSlot(page, count + 1));
    for (int i = 0; i < count; i++) {
      Cell cell = cells.get(i);
      putCell(page, i, cell, i < firstKey ? cell.key().length : prefix);
    }
    return page;
  }

  static void putReference(ByteBuffer target, int offset, Page page) {
    target.putInt(offset, page.address).putInt(offset + REFERENCE_CHECKSUM, page.checksum);
    target
        .putLong(offset + REFERENCE_BORN, page.born())
        .putLong(offset + REFERENCE_ENTRIES, page.entries());
  }

  static Page reference(ByteBuffer source, int offset) {
    return new Page(
        source.getLong(offset + REFERENCE_BORN),
        source.getLong(offset + REFERENCE_ENTRIES),
        source.getInt(offset),
        source.getInt(offset + REFERENCE_CHECKSUM));
  }

  /** Returns the content of a page that was read from the file. */
  static Object decode(byte[] page) {
    if (level(page) == 0) {
      return page;
    }
    ByteBuffer source = ByteBuffer.wrap(page);
    Page[] children = new Page[count(page)];
    Arrays.setAll(children, i -> reference(source, valueOffset(page, i)));
    return new Branch(page, children);
  }
}

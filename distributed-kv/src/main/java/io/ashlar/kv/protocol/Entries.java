package io.ashlar.kv.protocol;

import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A page of keys and cells of one shard. It omits what the receiver can derive, so a transfer is
 * hardly larger than the keys and values themselves.
 *
 * <p>Each entry consists of the key without its header, a flags byte, the difference from the
 * previous counter, the writer unless it is unchanged, and the rest of the cell. An {@code ABSENT}
 * entry ends after the flags, and a {@code TAG_ONLY} entry omits the rest of the cell.
 */
public final class Entries {
  /** A page is not extended beyond this size. */
  public static final int PAGE_BYTES = 1 << 18;

  // The flags of an entry share one byte with the flags of its cell.
  private static final int NO_FLAGS = 0;
  private static final int SAME_WRITER = 0x10;
  private static final int TAG_ONLY = 0x20;
  private static final int ABSENT = 0x40;

  /**
   * An entry of a page.
   *
   * @param cell null if the sender has none
   * @param isWhole false if the cell has only its flags and its tag
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Entry(byte[] key, @Nullable Cell cell, boolean isWhole) {}

  private final ByteOutput out;
  private long previousWriter;
  private long previousCounter;

  /** Creates a page whose size is unknown. */
  public Entries() {
    this(/* expectedBytes= */ 256);
  }

  /** Creates a page that is not copied while it grows to the given size. */
  public Entries(int expectedBytes) {
    out = new ByteOutput(expectedBytes);
  }

  /** Returns how many bytes {@link #writeTo} appends. */
  public int size() {
    return out.size();
  }

  /** Returns whether a cell fits on this page. The first one always does. */
  public boolean fits(@Nullable Cell cell) {
    return fits(cell, PAGE_BYTES);
  }

  /** Returns whether a cell fits if the page is limited to the given size. */
  public boolean fits(@Nullable Cell cell, int maxBytes) {
    return out.size() == 0 || out.size() + (cell == null ? 0 : cell.length) <= maxBytes;
  }

  public void add(byte[] key, @Nullable Cell cell) {
    if (cell == null) {
      writeKey(key);
      out.writeByte(ABSENT);
    } else {
      writeTag(key, cell, NO_FLAGS);
      Fields.writeLength(out, cell.length - Cell.HEADER_SIZE);
      out.writeBytes(cell.array, cell.offset + Cell.HEADER_SIZE, cell.length - Cell.HEADER_SIZE);
    }
  }

  /** Adds a cell without its value. */
  public void addTag(byte[] key, Cell cell) {
    writeTag(key, cell, TAG_ONLY);
  }

  private void writeKey(byte[] key) {
    Fields.writeLength(out, key.length - KeyLayout.HEADER_SIZE);
    out.writeBytes(key, KeyLayout.HEADER_SIZE, key.length - KeyLayout.HEADER_SIZE);
  }

  private void writeTag(byte[] key, Cell cell, int flags) {
    writeKey(key);
    boolean isSameWriter = cell.writer() == previousWriter;
    out.writeByte(cell.flags() | flags | (isSameWriter ? SAME_WRITER : 0));
    out.writeSigned(cell.counter() - previousCounter);
    previousCounter = cell.counter();
    if (!isSameWriter) {
      previousWriter = cell.writer();
      out.writeLong(previousWriter);
    }
  }

  /** Appends the page to a message body. It must be the last field. */
  public void writeTo(ByteOutput body) {
    body.writeBytes(out.array(), 0, out.size());
  }

  /** Reads the rest of a body. The entries own their bytes. */
  public static List<Entry> read(ByteInput in, int bucket, int partitions) {
    List<Entry> entries = new ArrayList<>();
    long writer = 0;
    long counter = 0;
    while (in.remaining() > 0) {
      byte[] key = KeyLayout.of(bucket, partitions, Fields.readArray(in));
      int flags = in.readByte();
      if (flags == ABSENT) {
        entries.add(new Entry(key, null, /* isWhole= */ true));
        continue;
      }
      counter += in.readSigned();
      writer = (flags & SAME_WRITER) != 0 ? writer : in.readLong();
      boolean isWhole = (flags & TAG_ONLY) == 0;
      int rest = isWhole ? Fields.readLength(in) : 0;
      ByteBuffer bytes = ByteBuffer.allocate(Cell.HEADER_SIZE + rest);
      bytes.put((byte) (flags & ~(SAME_WRITER | TAG_ONLY))).putLong(counter).putLong(writer);
      bytes.put(in.array(), in.position(), rest);
      in.skip(rest);
      Cell cell =
          isWhole ? Cell.checked(bytes.array(), 0, bytes.capacity()) : Cell.of(bytes.array());
      entries.add(new Entry(key, cell, isWhole));
    }
    return entries;
  }
}

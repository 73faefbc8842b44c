package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Copies the intact data of a corrupted table into a new one. Requires neither the footer nor the
 * index. Blocks begin with their length, so the next one is found directly after an intact one.
 * After a corrupted block, every byte position is tried, because only a block in its original place
 * has the right checksum.
 *
 * @param entries the number of entries saved
 * @param rangeTombstones the number of range tombstones saved
 * @param lostBytes the number of bytes that belong to no intact part of the file, or 0 if it has no
 *     corruption
 */
public record TableSalvage(long entries, long rangeTombstones, long lostBytes) {
  /** The size of each read. If the disk fails a read, this many bytes count as corrupted. */
  private static final int PIECE_BYTES = 4096;

  /**
   * Copies all intact entries and range tombstones.
   *
   * @param file the corrupted table
   * @param options the comparator, codec and unique id, as for a reader. If the id is 0, it is read
   *     from the file
   * @param target receives the entries. The caller must finish it
   * @return what was saved and what was lost
   * @throws CorruptionException if the id is 0 and cannot be found in the file
   */
  public static TableSalvage copy(ReadableFile file, TableOptions options, TableWriter target) {
    Window window = new Window(file);
    long size = file.size();
    byte[] header = window.read(0, (int) Math.min(size, TableLayout.HEADER_BYTES));
    int footerLength = (int) Math.min(size, TableLayout.FOOTER_BYTES);
    TableFooter footer = footer(window.read(size - footerLength, footerLength));
    long uniqueId =
        options.uniqueId() != TableOptions.ANY_ID
            ? options.uniqueId()
            : uniqueId(file, header, footer);
    BlockFile blocks = new BlockFile(file, uniqueId, options.codec());
    long entries = 0;
    long ranges = 0;
    long lost = 0;
    long at = isHeader(header) ? TableLayout.HEADER_BYTES : 0;
    long end = size - (footer == null ? 0 : TableLayout.FOOTER_BYTES);
    while (at < end) {
      int length = storedLength(window, at, end);
      byte[] stored = window.read(at, length);
      byte[] content = length == 0 ? null : unpack(blocks, stored, at);
      if (content == null) {
        at++;
        lost++;
        continue;
      }
      byte kind = stored[TableLayout.BLOCK_KIND];
      if (kind == TableLayout.DATA) {
        Block block = new Block(options.order());
        block.parse(content, 0, content.length - Block.SLACK);
        entries += copyEntries(block, target);
      } else if (kind == TableLayout.TOMBSTONES) {
        ByteSource in = new ByteSource(content, 0, content.length - Block.SLACK);
        for (RangeTombstone range : TombstoneBlock.read(in)) {
          target.addRangeTombstone(range);
          ranges++;
        }
      }
      at += length;
    }
    return new TableSalvage(entries, ranges, lost);
  }

  /**
   * Reads a file piece by piece, because a table may be larger than the heap. Pieces that the disk
   * cannot read are filled with zeros and then treated like any other corruption.
   */
  private static final class Window {
    private final ReadableFile file;
    private final long size;
    private final byte[] piece = new byte[PIECE_BYTES];

    /** The file position of {@link #piece}, or -1 before the first read. */
    private long piecePosition = -1;

    Window(ReadableFile file) {
      this.file = file;
      size = file.size();
    }

    byte[] read(long position, int length) {
      byte[] bytes = new byte[length];
      for (int done = 0; done < length; ) {
        int offset = (int) ((position + done) % PIECE_BYTES);
        load(position + done - offset);
        int count = Math.min(length - done, PIECE_BYTES - offset);
        System.arraycopy(piece, offset, bytes, done, count);
        done += count;
      }
      return bytes;
    }

    private void load(long position) {
      if (position != piecePosition) {
        piecePosition = position;
        try {
          file.read(position, piece, 0, (int) Math.min(PIECE_BYTES, size - position));
        } catch (StorageException e) {
          Arrays.fill(piece, (byte) 0);
        }
      }
    }
  }

  private static long uniqueId(ReadableFile file, byte[] header, @Nullable TableFooter footer) {
    if (isHeader(header)) {
      return TableHeader.read(header);
    }
    if (footer == null) {
      throw new CorruptionException(
          file + ": neither header nor footer is intact, so the table's id is unknown");
    }
    return footer.uniqueId();
  }

  private static boolean isHeader(byte[] bytes) {
    if (bytes.length < TableLayout.HEADER_BYTES) {
      return false;
    }
    try {
      TableHeader.read(bytes);
      return true;
    } catch (CorruptionException e) {
      return false;
    }
  }

  private static @Nullable TableFooter footer(byte[] bytes) {
    if (bytes.length < TableLayout.FOOTER_BYTES) {
      return null;
    }
    try {
      return TableFooter.read(bytes);
    } catch (CorruptionException e) {
      return null;
    }
  }

  /**
   * Returns the length of a block that may begin at this position, or 0 if none can. Excludes
   * nearly every position.
   */
  private static int storedLength(Window window, long at, long end) {
    if (end - at < TableLayout.BLOCK_HEADER_BYTES) {
      return 0;
    }
    byte[] header = window.read(at, TableLayout.BLOCK_HEADER_BYTES);
    ByteSource in = new ByteSource(header, 0, header.length);
    int packed = in.readInt();
    int unpacked = in.readInt();
    int kind = in.readByte();
    boolean isCompressed = in.readByte() != Codecs.none().id();
    // A corrupted length must not exhaust the heap. Writing a block takes three copies of it.
    long maxLength = Math.min(Runtime.getRuntime().maxMemory() / 3, Integer.MAX_VALUE);
    boolean possible =
        packed >= 0
            && packed <= Math.min(end - at, maxLength) - TableLayout.BLOCK_HEADER_BYTES
            && (isCompressed ? packed < unpacked : packed == unpacked)
            && kind >= TableLayout.DATA
            && kind <= TableLayout.SAMPLE;
    return possible ? TableLayout.BLOCK_HEADER_BYTES + packed : 0;
  }

  private static byte @Nullable [] unpack(BlockFile blocks, byte[] stored, long at) {
    try {
      return blocks.unpack(stored[TableLayout.BLOCK_KIND], at, stored, 0, stored.length);
    } catch (CorruptionException e) {
      return null;
    }
  }

  private static int copyEntries(Block block, TableWriter target) {
    byte[] data = block.data();
    byte[] key = {};
    for (int entry = 0; entry < block.count(); entry++) {
      long positions = block.positions(entry);
      int shared = block.sharedLength(entry);
      int suffix = block.suffixLength(entry);
      key = Arrays.copyOf(key, shared + suffix);
      System.arraycopy(data, (int) (positions >>> 32), key, shared, suffix);
      target.add(
          key,
          0,
          key.length,
          block.trailer(entry),
          data,
          (int) positions,
          block.valueLength(entry));
    }
    return block.count();
  }
}

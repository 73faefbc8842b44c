package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.ReadableFile;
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
  /** The size of the pieces that are given up if the disk cannot read them. */
  private static final int PIECE = 4096;

  /**
   * Copies all intact entries and range tombstones.
   *
   * @param file the corrupted table, which is read into memory as a whole
   * @param options the comparator, codec and unique id, as for a reader. If the id is 0, it is read
   *     from the file
   * @param target receives the entries. The caller must finish it
   * @return what was saved and what was lost
   * @throws CorruptionException if the id is 0 and cannot be found in the file
   */
  public static TableSalvage copy(ReadableFile file, TableOptions options, TableWriter target) {
    byte[] bytes = readable(file);
    long uniqueId = options.uniqueId() != 0 ? options.uniqueId() : uniqueId(file, bytes);
    BlockFile blocks = new BlockFile(file, uniqueId, options.codec());
    long entries = 0;
    long ranges = 0;
    long lost = 0;
    int at = isHeader(bytes) ? TableLayout.HEADER_BYTES : 0;
    int end = bytes.length - (footer(bytes) == null ? 0 : TableLayout.FOOTER_BYTES);
    while (at < end) {
      int length = storedLength(bytes, at, end);
      byte[] content = length == 0 ? null : unpack(blocks, bytes, at, length);
      if (content == null) {
        at++;
        lost++;
        continue;
      }
      byte kind = bytes[at + TableLayout.BLOCK_KIND];
      if (kind == TableLayout.DATA) {
        Block block = new Block(options.order());
        block.parse(content, content.length - Block.SLACK);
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
   * Reads the whole file. Parts that the disk cannot read are filled with zeros and then treated
   * like any other corruption.
   */
  private static byte[] readable(ReadableFile file) {
    byte[] bytes = new byte[Math.toIntExact(file.size())];
    for (int at = 0; at < bytes.length; at += PIECE) {
      int length = Math.min(PIECE, bytes.length - at);
      try {
        file.read(at, bytes, at, length);
      } catch (StorageException e) {
        Arrays.fill(bytes, at, at + length, (byte) 0);
      }
    }
    return bytes;
  }

  private static long uniqueId(ReadableFile file, byte[] bytes) {
    if (isHeader(bytes)) {
      return TableHeader.read(bytes);
    }
    TableFooter footer = footer(bytes);
    if (footer == null) {
      throw new CorruptionException(
          file + ": neither header nor footer is intact, which have the table's id");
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
    int from = bytes.length - TableLayout.FOOTER_BYTES;
    if (from < 0) {
      return null;
    }
    try {
      return TableFooter.read(Arrays.copyOfRange(bytes, from, bytes.length));
    } catch (CorruptionException e) {
      return null;
    }
  }

  /**
   * Returns the length of a block that may begin at this position, or 0 if none can. Excludes
   * nearly every position.
   */
  private static int storedLength(byte[] bytes, int at, int end) {
    if (end - at < TableLayout.BLOCK_HEADER_BYTES) {
      return 0;
    }
    int packed = new ByteSource(bytes, at, end).readInt();
    byte kind = bytes[at + TableLayout.BLOCK_KIND];
    boolean possible =
        packed >= 0
            && packed <= end - at - TableLayout.BLOCK_HEADER_BYTES
            && kind >= TableLayout.DATA
            && kind <= TableLayout.PROPERTIES;
    return possible ? TableLayout.BLOCK_HEADER_BYTES + packed : 0;
  }

  private static byte @Nullable [] unpack(BlockFile blocks, byte[] bytes, int at, int length) {
    try {
      return blocks.unpack(bytes[at + TableLayout.BLOCK_KIND], at, bytes, at, length);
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

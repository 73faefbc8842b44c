package io.ashlar.storage.btree.page;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state of a checkpoint. It is also the manifest of the log. The file begins with {@linkplain
 * MetaCopies two copies}.
 *
 * @param format {@link #STANDALONE_LOG_FORMAT} or {@link #FORMAT}
 * @param storeId a random number, which every log record also contains
 * @param checkpoint counts the checkpoints. The copy with the higher number is the newer one
 * @param version the last commit that the tree contains
 * @param logPosition where recovery begins, or {@link #NO_LOG} if the store has no log yet
 * @param durablePosition a position up to which the log is known to have been durable, or 0
 * @param spaceMap the first page of the {@link SpaceMapFormat}
 */
public record MetaPage(
    int format,
    int pageBytes,
    long storeId,
    long checkpoint,
    long version,
    long logPosition,
    long durablePosition,
    Page root,
    Page spaceMap) {
  /** The log position of a new store or a backup, which has no log yet. */
  public static final long NO_LOG = 0;

  /**
   * The format in which the log has a control file of its own. A data file without a log is still
   * written in it, so that earlier builds can open a backup.
   */
  public static final int STANDALONE_LOG_FORMAT = 1;

  /** The format of a store that has been opened for writing. */
  public static final int FORMAT = 2;

  static final int BLOCK_BYTES = 4096;

  /** One sector, so that a disk writes all of it or nothing. */
  static final int BYTES = 512;

  private static final long MAGIC = 0x4173686c_42547265L; // "AshlBTre"
  private static final int FORMAT_OFFSET = 8;
  private static final int PAGE_BYTES_OFFSET = 12;
  private static final int STORE_ID_OFFSET = 16;
  private static final int CHECKPOINT_OFFSET = 24;
  private static final int VERSION_OFFSET = 32;
  private static final int LOG_POSITION_OFFSET = 40;
  private static final int ROOT_OFFSET = 48;
  private static final int SPACE_MAP_OFFSET = ROOT_OFFSET + PageLayout.REFERENCE_BYTES;
  private static final int DURABLE_POSITION_OFFSET = SPACE_MAP_OFFSET + PageLayout.REFERENCE_BYTES;
  private static final int CHECKSUM_OFFSET = BYTES - 4;

  /** {@return the first checkpoint of a data file that has no log yet} */
  public static MetaPage first(
      int pageBytes, long storeId, long version, Page root, Page spaceMap) {
    return new MetaPage(
        STANDALONE_LOG_FORMAT,
        pageBytes,
        storeId,
        /* checkpoint= */ 0,
        version,
        NO_LOG,
        /* durablePosition= */ 0,
        root,
        spaceMap);
  }

  /** {@return the checkpoint after this one} */
  public MetaPage next(long version, long logPosition, Page root, Page spaceMap) {
    return new MetaPage(
        FORMAT,
        pageBytes,
        storeId,
        checkpoint + 1,
        version,
        logPosition,
        durablePosition,
        root,
        spaceMap);
  }

  MetaPage withDurablePosition(long position) {
    return new MetaPage(
        format, pageBytes, storeId, checkpoint, version, logPosition, position, root, spaceMap);
  }

  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(MAGIC).putInt(format).putInt(pageBytes).putLong(storeId);
    bytes.putLong(checkpoint).putLong(version).putLong(logPosition);
    PageLayout.putReference(bytes, ROOT_OFFSET, root);
    PageLayout.putReference(bytes, SPACE_MAP_OFFSET, spaceMap);
    return bytes
        .putLong(DURABLE_POSITION_OFFSET, durablePosition)
        .putInt(CHECKSUM_OFFSET, PageFile.checksum(bytes.array(), 0, CHECKSUM_OFFSET))
        .clear();
  }

  /** Returns whether a file has a meta page, which may be corrupt or of another format version. */
  public static boolean hasMagicNumber(Path path) {
    try (UninterruptibleChannel file = UninterruptibleChannel.openToRead(path)) {
      ByteBuffer bothCopies = ByteBuffer.allocate(BLOCK_BYTES + BYTES);
      file.read(bothCopies, 0);
      return bothCopies.getLong(0) == MAGIC || bothCopies.getLong(BLOCK_BYTES) == MAGIC;
    }
  }

  /** Returns the copy in a slot, or null if it is corrupt. */
  static @Nullable MetaPage read(UninterruptibleChannel file, int slot) {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    file.read(bytes, (long) slot * BLOCK_BYTES);
    if (bytes.getLong(0) != MAGIC
        || bytes.getInt(CHECKSUM_OFFSET) != PageFile.checksum(bytes.array(), 0, CHECKSUM_OFFSET)) {
      return null;
    }
    int format = bytes.getInt(FORMAT_OFFSET);
    if (format != FORMAT && format != STANDALONE_LOG_FORMAT) {
      throw new StorageException(
          "%s has format %s, and this release reads formats up to %s; upgrade ashlar-storage-btree"
              .formatted(file.path(), format, FORMAT),
          null);
    }
    return new MetaPage(
        format,
        bytes.getInt(PAGE_BYTES_OFFSET),
        bytes.getLong(STORE_ID_OFFSET),
        bytes.getLong(CHECKPOINT_OFFSET),
        bytes.getLong(VERSION_OFFSET),
        bytes.getLong(LOG_POSITION_OFFSET),
        bytes.getLong(DURABLE_POSITION_OFFSET),
        PageLayout.reference(bytes, ROOT_OFFSET),
        PageLayout.reference(bytes, SPACE_MAP_OFFSET));
  }
}

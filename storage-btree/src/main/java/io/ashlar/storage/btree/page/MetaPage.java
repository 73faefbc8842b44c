package io.ashlar.storage.btree.page;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.UninterruptibleChannel;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state of a checkpoint. The file begins with two copies, in separate blocks.
 *
 * @param storeId a random number, which every log record also contains
 * @param checkpoint counts the checkpoints. The copy with the higher number is the newer one
 * @param version the last commit that the tree contains
 * @param logPosition where recovery begins, or 0 if the store has no log yet
 * @param spaceMap the first page of the {@link SpaceMapFormat}
 */
public record MetaPage(
    int pageBytes,
    long storeId,
    long checkpoint,
    long version,
    long logPosition,
    Page root,
    Page spaceMap) {
  static final int BLOCK_BYTES = 4096;

  /** One sector, so that a disk writes all of it or nothing. */
  static final int BYTES = 512;

  private static final long MAGIC = 0x4173686c_42547265L; // "AshlBTre"
  private static final int FORMAT = 1;
  private static final int ROOT = 48;
  private static final int SPACE_MAP = ROOT + PageLayout.REFERENCE_BYTES;
  private static final int CHECKSUM = BYTES - 4;

  ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES);
    bytes.putLong(MAGIC).putInt(FORMAT).putInt(pageBytes).putLong(storeId);
    bytes.putLong(checkpoint).putLong(version).putLong(logPosition);
    PageLayout.putReference(bytes, ROOT, root);
    PageLayout.putReference(bytes, SPACE_MAP, spaceMap);
    return bytes.putInt(CHECKSUM, PageFile.checksum(bytes.array(), 0, CHECKSUM)).clear();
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
        || bytes.getInt(CHECKSUM) != PageFile.checksum(bytes.array(), 0, CHECKSUM)) {
      return null;
    }
    if (bytes.getInt(8) != FORMAT) {
      throw new StorageException(
          "%s has format %s, and this release reads format %s; upgrade ashlar-storage-btree"
              .formatted(file.path(), bytes.getInt(8), FORMAT),
          null);
    }
    return new MetaPage(
        bytes.getInt(12),
        bytes.getLong(16),
        bytes.getLong(24),
        bytes.getLong(32),
        bytes.getLong(40),
        PageLayout.reference(bytes, ROOT),
        PageLayout.reference(bytes, SPACE_MAP));
  }
}

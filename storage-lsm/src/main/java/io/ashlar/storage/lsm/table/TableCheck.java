package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.version.FileMetadata;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Examines a table's file without decoding it, so without its comparator or compression codec. */
public final class TableCheck {
  private static final int PIECE_BYTES = 1 << 16;

  private TableCheck() {}

  /** Returns whether a file begins as a table does. It may be corrupt or of another version. */
  public static boolean hasMagicNumber(Path path) {
    try (ReadableFile file = ReadableFile.open(path)) {
      byte[] magic = new byte[Long.BYTES];
      file.read(0, magic, 0, (int) Math.min(magic.length, file.size()));
      return new ByteSource(magic, 0, magic.length).readLong() == TableLayout.MAGIC;
    }
  }

  /**
   * Verifies that a file is the table which a manifest describes. The manifest's checksum covers
   * every byte: the header, the blocks, the footer, and the checksums that each of them has.
   *
   * @throws CorruptionException if it is not
   * @throws io.ashlar.storage.log.StorageException if this library cannot read the table's format
   */
  public static void verify(Path path, FileMetadata expected) {
    try (ReadableFile file = ReadableFile.open(path)) {
      if (file.size() != expected.sizeBytes()) {
        throw new CorruptionException(
            "%s has %s bytes instead of %s".formatted(path, file.size(), expected.sizeBytes()));
      }
      if (checksum(file) != expected.checksum() || footer(file).uniqueId() != expected.uniqueId()) {
        throw new CorruptionException(
            path + " is corrupt: it does not match the checksum in the manifest");
      }
    }
  }

  private static long checksum(ReadableFile file) {
    CRC32C checksum = new CRC32C();
    byte[] piece = new byte[PIECE_BYTES];
    long size = file.size();
    for (long at = 0; at < size; at += PIECE_BYTES) {
      int length = (int) Math.min(PIECE_BYTES, size - at);
      file.read(at, piece, 0, length);
      checksum.update(piece, 0, length);
    }
    return checksum.getValue();
  }

  private static TableFooter footer(ReadableFile file) {
    byte[] footer = new byte[TableLayout.FOOTER_BYTES];
    file.read(file.size() - footer.length, footer, 0, footer.length);
    return TableFooter.read(footer);
  }
}

package io.ashlar.examples.filesystem;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;

/**
 * The unit of transfers and checksums. The writing client computes the checksum, and it stays with
 * the bytes on every network and disk up to the reading client.
 */
@SuppressWarnings("ArrayRecordComponent") // Blocks are never compared, and copies would be slow.
record Block(byte[] bytes, int checksum) {
  static final int BYTES = 256 << 10;

  static Block of(ChunkId chunk, int number, byte[] bytes) {
    return new Block(bytes, checksum(chunk, number, bytes));
  }

  boolean isValid(ChunkId chunk, int number) {
    return checksum == checksum(chunk, number, bytes);
  }

  /** Covers the position, too, so that intact bytes of another chunk or block are rejected. */
  private static int checksum(ChunkId chunk, int number, byte[] bytes) {
    ByteBuffer position = ByteBuffer.allocate(2 * Long.BYTES + 2 * Integer.BYTES);
    position
        .putLong(chunk.namespace())
        .putLong(chunk.upload())
        .putInt(chunk.index())
        .putInt(number);
    CRC32 crc = new CRC32();
    crc.update(position.flip());
    crc.update(bytes);
    return (int) crc.getValue();
  }
}

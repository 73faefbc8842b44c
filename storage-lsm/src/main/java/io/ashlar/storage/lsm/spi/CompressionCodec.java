package io.ashlar.storage.lsm.spi;

import io.ashlar.storage.log.CorruptionException;

/**
 * Compresses the blocks of a table. Its {@link #id()} is stored with each block. After a change of
 * codec, existing tables therefore remain readable as long as the old codec is available. Must be
 * thread-safe.
 */
public interface CompressionCodec {
  /**
   * {@return the id under which the codec is stored; 0 for none, 1 for LZ4, 2 for Zstandard, 64 to
   * 127 for custom codecs}
   */
  int id();

  /**
   * Returns the maximum size of compressed data.
   *
   * @param length the number of bytes to compress
   * @return the size in the worst case
   */
  int maxCompressedLength(int length);

  /**
   * Compresses bytes.
   *
   * @param source the source array
   * @param offset the index of the first byte
   * @param length the number of bytes
   * @param target the destination array, with space for {@link #maxCompressedLength}
   * @param targetOffset the index at which to begin writing
   * @return the number of bytes written
   */
  int compress(byte[] source, int offset, int length, byte[] target, int targetOffset);

  /**
   * Decompresses bytes.
   *
   * @param source the source array
   * @param offset the index of the first byte
   * @param length the number of bytes
   * @param target the destination array
   * @param targetOffset the index at which to begin writing
   * @param targetLength the exact number of bytes before compression
   * @throws CorruptionException if the data is not valid for this codec or has another length
   */
  void decompress(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength);
}

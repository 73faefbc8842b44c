package io.ashlar.storage.lsm.compression;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.spi.CompressionCodec;

/** A codec that stores bytes unchanged. */
final class StoredCodec implements CompressionCodec {
  static final int ID = 0;
  static final StoredCodec INSTANCE = new StoredCodec();

  private StoredCodec() {}

  @Override
  public int id() {
    return ID;
  }

  @Override
  public int maxCompressedLength(int length) {
    return length;
  }

  @Override
  public int compress(byte[] source, int offset, int length, byte[] target, int targetOffset) {
    System.arraycopy(source, offset, target, targetOffset, length);
    return length;
  }

  @Override
  public void decompress(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {
    if (length != targetLength) {
      throw new CorruptionException("stored " + length + " bytes, expected " + targetLength);
    }
    System.arraycopy(source, offset, target, targetOffset, length);
  }

  @Override
  public String toString() {
    return "none";
  }
}

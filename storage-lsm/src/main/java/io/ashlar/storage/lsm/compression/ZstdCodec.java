package io.ashlar.storage.lsm.compression;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.spi.CompressionCodec;

/**
 * The Zstandard codec, based on zstd-jni. This is an optional dependency, which is loaded when the
 * first table needs it.
 */
final class ZstdCodec implements CompressionCodec {
  static final int ID = 2;

  private final int level;

  ZstdCodec(int level) {
    if (level < 1 || level > Zstd.maxCompressionLevel()) {
      throw new IllegalArgumentException(
          "level=" + level + ", must be 1 to " + Zstd.maxCompressionLevel());
    }
    this.level = level;
  }

  @Override
  public int id() {
    return ID;
  }

  @Override
  public int maxCompressedLength(int length) {
    return Math.toIntExact(Zstd.compressBound(length));
  }

  @Override
  public int compress(byte[] source, int offset, int length, byte[] target, int targetOffset) {
    return (int)
        Zstd.compressByteArray(
            target, targetOffset, target.length - targetOffset, source, offset, length, level);
  }

  @Override
  public void decompress(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {
    long unpacked;
    try {
      unpacked =
          Zstd.decompressByteArray(target, targetOffset, targetLength, source, offset, length);
    } catch (ZstdException e) {
      throw new CorruptionException(
          "Zstd block of " + length + " bytes does not decompress to " + targetLength + " bytes",
          e);
    }
    if (unpacked != targetLength) {
      throw new CorruptionException(
          "Zstd block decompresses to " + unpacked + " bytes, expected " + targetLength);
    }
  }

  @Override
  public String toString() {
    return "zstd-" + level;
  }
}

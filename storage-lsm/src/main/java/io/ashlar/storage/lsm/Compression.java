package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.spi.CompressionCodec;

/**
 * The codecs for the blocks of new tables. A store can read tables written with any of them, so the
 * choice can be changed at any time.
 */
public final class Compression {
  private Compression() {}

  /**
   * {@return the codec that stores blocks uncompressed} Suitable for values that are already
   * compressed or encrypted.
   */
  public static CompressionCodec none() {
    return Codecs.none();
  }

  /**
   * {@return the LZ4 codec, the default} It halves typical data and decompresses a block in less
   * than a microsecond.
   */
  public static CompressionCodec lz4() {
    return Codecs.lz4();
  }

  /**
   * {@return the Zstandard codec} It compresses better than LZ4 but is slower in both directions.
   * Requires {@code com.github.luben:zstd-jni}, which is not a transitive dependency of this
   * module. Its native library makes the JVM print a warning unless native access is enabled.
   *
   * @param level 1 (fastest) to 22 (smallest)
   * @throws io.ashlar.storage.log.StorageException if the library is missing
   * @throws IllegalArgumentException if the level is out of range
   */
  public static CompressionCodec zstd(int level) {
    return Codecs.zstd(level);
  }
}

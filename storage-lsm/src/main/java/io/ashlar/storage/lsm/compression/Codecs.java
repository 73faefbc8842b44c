package io.ashlar.storage.lsm.compression;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.spi.CompressionCodec;

/** The codecs that every store can read. */
public final class Codecs {
  private Codecs() {}

  /**
   * Returns the codec that stores blocks uncompressed.
   *
   * @return codec 0
   */
  public static CompressionCodec none() {
    return StoredCodec.INSTANCE;
  }

  /**
   * Returns the LZ4 codec, the default. It halves typical data and decompresses a block in less
   * than a microsecond.
   *
   * @return codec 1
   */
  public static CompressionCodec lz4() {
    return Lz4Codec.INSTANCE;
  }

  /**
   * Returns the Zstandard codec. It compresses better than LZ4 but is slower in both directions.
   * Requires {@code com.github.luben:zstd-jni}, whose native library makes the JVM print a warning
   * unless native access is enabled.
   *
   * @param level 1 (fastest) to 22 (smallest)
   * @return codec 2
   * @throws StorageException if the library is missing or does not support this platform
   */
  public static CompressionCodec zstd(int level) {
    try {
      return new ZstdCodec(level);
    } catch (LinkageError e) {
      throw new StorageException(
          "Zstandard needs com.github.luben:zstd-jni, which cannot be loaded", e);
    }
  }

  /**
   * Returns whether a codec is one of these, as opposed to a custom one.
   *
   * @param codec any codec
   * @return whether it may have an id below 64
   */
  public static boolean isBuiltIn(CompressionCodec codec) {
    return codec instanceof StoredCodec || codec instanceof Lz4Codec || codec instanceof ZstdCodec;
  }

  /** Returns the codec of a block: the configured one or a built-in one. */
  public static CompressionCodec of(int id, CompressionCodec configured) {
    if (id == configured.id()) {
      return configured;
    }
    return switch (id) {
      case StoredCodec.ID -> none();
      case Lz4Codec.ID -> lz4();
      case ZstdCodec.ID -> zstd(/* level= */ 1); // Decompression ignores the level.
      default ->
          throw new StorageException(
              "block was compressed by codec " + id + ", which is neither built in nor configured",
              null);
    };
  }
}

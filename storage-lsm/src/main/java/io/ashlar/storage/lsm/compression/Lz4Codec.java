package io.ashlar.storage.lsm.compression;

import io.ashlar.storage.lsm.cache.ObjectPool;
import io.ashlar.storage.lsm.spi.CompressionCodec;

/** The LZ4 codec, in plain Java: see {@link Lz4Encoder} and {@link Lz4Decoder}. */
final class Lz4Codec implements CompressionCodec {
  static final int ID = 1;
  static final Lz4Codec INSTANCE = new Lz4Codec();

  private final ObjectPool<Lz4Encoder> encoders = new ObjectPool<>();

  private Lz4Codec() {}

  @Override
  public int id() {
    return ID;
  }

  @Override
  public int maxCompressedLength(int length) {
    return Lz4Encoder.maxEncodedLength(length);
  }

  @Override
  public int compress(byte[] source, int offset, int length, byte[] target, int targetOffset) {
    Lz4Encoder spare = encoders.take();
    Lz4Encoder encoder = spare == null ? new Lz4Encoder() : spare;
    int packed = encoder.encode(source, offset, length, target, targetOffset);
    encoders.give(encoder);
    return packed;
  }

  @Override
  public void decompress(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {
    Lz4Decoder.decode(source, offset, length, target, targetOffset, targetLength);
  }

  @Override
  public String toString() {
    return "lz4";
  }
}

package io.ashlar.storage.lsm.tool;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/** A codec as a user would write it. Public, because the tool creates it by its name. */
public final class DeflateCodec implements CompressionCodec {
  private static final int MAX_OVERHEAD = 64;

  @Override
  public int id() {
    return 64;
  }

  @Override
  public int maxCompressedLength(int length) {
    return length + length / 1000 + MAX_OVERHEAD;
  }

  @Override
  public int compress(byte[] source, int offset, int length, byte[] target, int targetOffset) {
    Deflater deflater = new Deflater();
    try {
      deflater.setInput(source, offset, length);
      deflater.finish();
      return deflater.deflate(target, targetOffset, target.length - targetOffset);
    } finally {
      deflater.end();
    }
  }

  @Override
  public void decompress(
      byte[] source, int offset, int length, byte[] target, int targetOffset, int targetLength) {
    Inflater inflater = new Inflater();
    try {
      inflater.setInput(source, offset, length);
      if (inflater.inflate(target, targetOffset, targetLength) != targetLength) {
        throw new CorruptionException("a block is too short");
      }
    } catch (DataFormatException e) {
      throw new CorruptionException("a block is corrupted", e);
    } finally {
      inflater.end();
    }
  }
}

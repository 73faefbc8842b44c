package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.file.ReadableFile;
import io.ashlar.storage.lsm.cache.ObjectPool;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/** A table's file, read as verified and decompressed blocks. Thread-safe. */
final class BlockFile {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /**
   * The size of a pooled buffer. It is twice the default block size, because a block ends only
   * after it has reached its nominal size, and so is usually a little longer.
   */
  private static final int POOLED_BYTES = 8 << 10;

  /** Lookups read blocks into these buffers. Allocating one would make a miss a fifth slower. */
  private static final ObjectPool<byte[]> BUFFERS = new ObjectPool<>();

  private final ReadableFile file;
  private final long uniqueId;
  private final CompressionCodec codec;

  BlockFile(ReadableFile file, long uniqueId, CompressionCodec codec) {
    this.file = file;
    this.uniqueId = uniqueId;
    this.codec = codec;
  }

  /** Reads raw bytes. */
  void read(long position, byte[] target, int length) {
    file.read(position, target, 0, length);
  }

  /**
   * Reads a block.
   *
   * @param kind one of the constants of {@link TableLayout}
   * @param position the position of the block in the file
   * @param length its length in the file
   * @param buffer the buffer to use
   * @return the decompressed content, valid until the buffer is used again
   */
  ByteSource read(byte kind, long position, int length, ReadBuffer buffer) {
    if (buffer.bytes().length < length) {
      buffer.grow(length);
    }
    byte[] stored = buffer.bytes();
    file.read(position, stored, 0, length);
    if (stored[TableLayout.BLOCK_CODEC] == Codecs.none().id()) {
      check(kind, position, stored, 0, length);
      return new ByteSource(stored, TableLayout.BLOCK_HEADER_BYTES, length);
    }
    byte[] data = unpack(kind, position, stored, 0, length);
    return new ByteSource(data, 0, data.length - Block.SLACK);
  }

  /** Reads one data block, and replaces the content of the target. */
  void load(Block target, long position, int length) {
    if (length > POOLED_BYTES) {
      loadLarge(target, position, length);
      return;
    }
    byte[] spare = BUFFERS.take();
    byte[] stored = spare != null ? spare : new byte[POOLED_BYTES];
    read(position, stored, length);
    read(target, position, stored, 0, length);
    BUFFERS.give(stored);
  }

  /** Reads a block into an array of its own, which the block keeps if it is not compressed. */
  private void loadLarge(Block target, long position, int length) {
    byte[] stored = new byte[length + Block.SLACK];
    read(position, stored, length);
    if (stored[TableLayout.BLOCK_CODEC] == Codecs.none().id()) {
      check(TableLayout.DATA, position, stored, 0, length);
      parse(target, position, stored, TableLayout.BLOCK_HEADER_BYTES, length);
    } else {
      read(target, position, stored, 0, length);
    }
  }

  /**
   * Verifies and parses a data block that has already been read, and replaces the content of the
   * target.
   */
  void read(Block target, long position, byte[] stored, int at, int length) {
    int unpacked = check(TableLayout.DATA, position, stored, at, length);
    byte[] data = target.bufferFor(unpacked);
    unpack(position, stored, at, length, data, unpacked);
    parse(target, position, data, 0, unpacked);
  }

  private void parse(Block target, long position, byte[] data, int start, int end) {
    try {
      target.parse(data, start, end);
    } catch (CorruptionException e) {
      throw corruption(position, String.valueOf(e.getMessage()), e);
    }
  }

  /** Verifies and decompresses a block that has already been read. */
  byte[] unpack(byte kind, long position, byte[] stored, int at, int length) {
    int unpacked = check(kind, position, stored, at, length);
    byte[] data = new byte[unpacked + Block.SLACK];
    unpack(position, stored, at, length, data, unpacked);
    return data;
  }

  /** Verifies that a block is the expected one. Returns its decompressed length. */
  private int check(byte kind, long position, byte[] stored, int at, int length) {
    int packed = length - TableLayout.BLOCK_HEADER_BYTES;
    int written = (int) INT.get(stored, at + TableLayout.BLOCK_LENGTH);
    if (written != packed) {
      throw corruption(position, "length=" + written + ", expected " + packed, null);
    }
    int expected = BlockChecksum.of(stored, at, packed, uniqueId, position);
    int found = (int) INT.get(stored, at + TableLayout.BLOCK_CHECKSUM);
    if (found != expected) {
      throw corruption(
          position, String.format("checksum=%08x, expected %08x", found, expected), null);
    }
    if (stored[at + TableLayout.BLOCK_KIND] != kind) {
      throw corruption(
          position, "kind=" + stored[at + TableLayout.BLOCK_KIND] + ", expected " + kind, null);
    }
    return (int) INT.get(stored, at + TableLayout.BLOCK_UNPACKED_LENGTH);
  }

  private void unpack(
      long position, byte[] stored, int at, int length, byte[] target, int unpacked) {
    int body = at + TableLayout.BLOCK_HEADER_BYTES;
    int packed = length - TableLayout.BLOCK_HEADER_BYTES;
    try {
      Codecs.of(stored[at + TableLayout.BLOCK_CODEC], codec)
          .decompress(stored, body, packed, target, 0, unpacked);
    } catch (CorruptionException e) {
      throw corruption(position, String.valueOf(e.getMessage()), e);
    }
  }

  private CorruptionException corruption(long position, String problem, @Nullable Throwable cause) {
    return new CorruptionException(
        "block at " + position + " of " + file.path() + ": " + problem, cause);
  }

  void close() {
    file.close();
  }

  @Override
  public String toString() {
    return file.path().toString();
  }
}

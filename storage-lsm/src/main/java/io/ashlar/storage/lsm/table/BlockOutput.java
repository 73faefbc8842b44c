package io.ashlar.storage.lsm.table;

import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/** Compresses blocks and appends them to a table's file, many at a time. Not thread-safe. */
final class BlockOutput {
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  /** Blocks are buffered until they reach this total size, and then appended to the file. */
  static final int APPEND_BYTES = 64 << 10;

  /**
   * After this many consecutive incompressible blocks, compression is tried only once per this many
   * blocks.
   */
  static final int SAMPLING = 8;

  private final AppendableFile file;
  private final long uniqueId;
  private final CRC32C fileChecksum = new CRC32C();

  /**
   * Data that is not in the file yet. Its size is always below {@link #APPEND_BYTES} between calls.
   */
  private final ByteSink pending;

  private long appended;

  /** The number of data blocks since the last one that was stored compressed. */
  private int rawBlockStreak;

  /**
   * Starts a file.
   *
   * @param pending an empty buffer for the exclusive use of this output
   */
  BlockOutput(AppendableFile file, long uniqueId, ByteSink pending) {
    this.file = file;
    this.pending = pending;
    this.uniqueId = uniqueId;
    TableHeader.write(uniqueId, pending);
  }

  /** Returns the number of bytes written so far. */
  long position() {
    return appended + pending.size();
  }

  /**
   * Writes a block. It is compressed unless that saves less than an eighth, which would not be
   * worth the decompression. A failed attempt costs as much as a successful one, so in a long run
   * of random or already compressed data only some blocks are tried.
   *
   * @return its length in the file, starting at the previous {@link #position}
   */
  int write(byte kind, ByteSink unpacked, CompressionCodec codec) {
    int length = unpacked.size();
    boolean isPromising =
        kind != TableLayout.DATA || rawBlockStreak < SAMPLING || rawBlockStreak % SAMPLING == 0;
    boolean tryToPack = isPromising && codec.id() != Codecs.none().id();
    pending.reserve(
        TableLayout.BLOCK_HEADER_BYTES
            + (tryToPack ? Math.max(length, codec.maxCompressedLength(length)) : length));
    byte[] target = pending.array();
    int header = pending.size();
    int body = header + TableLayout.BLOCK_HEADER_BYTES;
    int packed = tryToPack ? codec.compress(unpacked.array(), 0, length, target, body) : length;
    boolean savesEnough = packed < length - (length >>> 3);
    if (kind == TableLayout.DATA) {
      rawBlockStreak = savesEnough ? 0 : rawBlockStreak + 1;
    }
    if (!savesEnough) {
      packed = length;
      System.arraycopy(unpacked.array(), 0, target, body, length);
    }

    INT.set(target, header + TableLayout.BLOCK_LENGTH, packed);
    INT.set(target, header + TableLayout.BLOCK_UNPACKED_LENGTH, length);
    target[header + TableLayout.BLOCK_KIND] = kind;
    target[header + TableLayout.BLOCK_CODEC] = (byte) (savesEnough ? codec : Codecs.none()).id();
    INT.set(
        target,
        header + TableLayout.BLOCK_CHECKSUM,
        BlockChecksum.of(target, header, packed, uniqueId, position()));
    pending.advance(TableLayout.BLOCK_HEADER_BYTES + packed);
    if (pending.size() >= APPEND_BYTES) {
      append();
    }
    return TableLayout.BLOCK_HEADER_BYTES + packed;
  }

  private void append() {
    fileChecksum.update(pending.array(), 0, pending.size());
    file.append(pending.array(), 0, pending.size());
    appended += pending.size();
    pending.truncate(0);
  }

  /** Writes the footer, fsyncs the file and returns the checksum of the whole file. */
  long finish(TableFooter footer) {
    footer.write(pending);
    append();
    file.force();
    return fileChecksum.getValue();
  }
}

package io.ashlar.storage.log.record;

import static io.ashlar.storage.log.record.LogLayout.BLOCK_BYTES;
import static io.ashlar.storage.log.record.LogLayout.HEADER_BYTES;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Splits records into fragments and writes them to the buffers that a {@link Target} supplies.
 * Keeps no position, so a record whose write failed half-way can be written again at the same
 * offset. Used by one thread at a time.
 */
public final class FragmentWriter {
  private static final byte[] ZEROS = new byte[HEADER_BYTES];

  /** Supplies buffers for consecutive fragments. */
  public interface Target {
    /**
     * Reserves space for bytes at an offset.
     *
     * @param offset the offset in the file, directly after the space requested before for the same
     *     record
     * @param bytes at most a block
     * @return a big-endian buffer, positioned where the bytes go
     */
    ByteBuffer bufferAt(long offset, int bytes);
  }

  private final Target target;
  private final CRC32C checksum = new CRC32C();

  /**
   * The header without its checksum. The first four bytes are the fragment's offset, which is part
   * of the checksum but not stored.
   */
  private final ByteBuffer head = ByteBuffer.allocate(HEADER_BYTES);

  public FragmentWriter(Target target, long number) {
    this.target = target;
    head.putInt(LogLayout.NUMBER, (int) number);
  }

  /**
   * Writes a record.
   *
   * @param start the end of the previous record
   * @param synced the offset up to which the file is durable
   * @return the end of this record
   */
  public long record(long start, long synced, byte[] bytes, int offset, int length) {
    long at = start;
    int done = 0;
    do {
      at = padded(at);
      int part = Math.min(length - done, BLOCK_BYTES - (int) (at % BLOCK_BYTES) - HEADER_BYTES);
      int type = type(done == 0, done + part == length);
      fragment(at, type, synced, bytes, offset + done, part);
      at += HEADER_BYTES + part;
      done += part;
    } while (done < length);
    return at;
  }

  private static int type(boolean first, boolean last) {
    if (first) {
      return last ? LogLayout.FULL : LogLayout.FIRST;
    }
    return last ? LogLayout.LAST : LogLayout.MIDDLE;
  }

  /** Writes a note, which is not a record and must fit into a block. Returns its end. */
  public long note(long start, long synced, byte[] bytes) {
    long at = padded(start);
    fragment(at, LogLayout.NOTE, synced, bytes, 0, bytes.length);
    return at + HEADER_BYTES + bytes.length;
  }

  /**
   * Writes a terminator, which marks the end of the valid records. In a reused file, any bytes
   * after it belong to an earlier segment.
   */
  public void terminator(long start) {
    target.bufferAt(padded(start), HEADER_BYTES).put(ZEROS);
  }

  private long padded(long offset) {
    long at = LogLayout.fragmentAt(offset);
    if (at > offset) {
      int padding = (int) (at - offset);
      target.bufferAt(offset, padding).put(ZEROS, 0, padding);
    }
    return at;
  }

  private void fragment(long at, int type, long synced, byte[] bytes, int offset, int length) {
    head.putInt(0, (int) at)
        .putShort(LogLayout.LENGTH, (short) length)
        .put(LogLayout.TYPE, (byte) type)
        .putInt(LogLayout.SYNCED, (int) synced);
    checksum.reset();
    checksum.update(head.array(), 0, HEADER_BYTES);
    checksum.update(bytes, offset, length);
    target
        .bufferAt(at, HEADER_BYTES + length)
        .putInt(LogLayout.mask((int) checksum.getValue()))
        .put(head.array(), LogLayout.LENGTH, HEADER_BYTES - LogLayout.LENGTH)
        .put(bytes, offset, length);
  }
}

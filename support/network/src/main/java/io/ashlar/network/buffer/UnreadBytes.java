package io.ashlar.network.buffer;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * The bytes of a connection that its reader has not consumed yet.
 *
 * <p>Bytes are read in place where they arrive. Only what the reader leaves, the beginning of an
 * incomplete message, is copied, and the next bytes are appended to it. A connection without
 * leftover bytes holds no memory, and any other holds at most twice their size. Not thread-safe.
 */
public final class UnreadBytes {
  private static final ByteBuffer NONE = ByteBuffer.allocate(0);

  /** The leftover bytes. This class allocates the buffer, so its array offset is always zero. */
  private ByteBuffer rest = NONE;

  /** Creates an empty buffer. */
  public UnreadBytes() {}

  /**
   * Presents new bytes to a reader, after those that it has left.
   *
   * @param arrived the new bytes, which are copied if the reader leaves them
   * @param reader consumes bytes by moving the position
   */
  public void read(ByteBuffer arrived, Consumer<ByteBuffer> reader) {
    if (rest.hasRemaining()) {
      append(arrived);
      readAgain(reader);
    } else {
      reader.accept(arrived);
      append(arrived);
    }
  }

  /**
   * Adds bytes without presenting them.
   *
   * @param arrived the new bytes, which are copied
   */
  @SuppressWarnings("ByteBufferBackingArray")
  public void append(ByteBuffer arrived) {
    int length = arrived.remaining();
    if (length == 0) {
      return;
    }
    int used = rest.remaining();
    if (rest.capacity() - rest.limit() < length) {
      ByteBuffer target = rest;
      if (rest.capacity() - used < length) {
        target = ByteBuffer.allocate(Math.max(used + length, 2 * used));
      }
      System.arraycopy(rest.array(), rest.position(), target.array(), 0, used);
      rest = target.clear().limit(used);
    }
    int end = rest.limit();
    rest.limit(end + length);
    arrived.get(rest.array(), end, length);
  }

  /**
   * Presents the bytes that a reader has left.
   *
   * @param reader consumes bytes by moving the position; is not called if there are none
   */
  public void readAgain(Consumer<ByteBuffer> reader) {
    if (rest.hasRemaining()) {
      reader.accept(rest);
      if (!rest.hasRemaining()) {
        rest = NONE;
      } else if (rest.remaining() < rest.capacity() / 2) {
        rest = ByteBuffer.allocate(rest.remaining()).put(rest).flip();
      }
    }
  }

  /**
   * Returns whether the reader has consumed everything.
   *
   * @return false if {@link #readAgain} would present bytes
   */
  public boolean isEmpty() {
    return !rest.hasRemaining();
  }

  /** Drops all bytes. */
  public void clear() {
    rest = NONE;
  }
}

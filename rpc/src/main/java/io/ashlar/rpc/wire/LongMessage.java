package io.ashlar.rpc.wire;

import io.ashlar.network.bytes.ByteInput;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A message whose pieces are still arriving. Its first frame has announced its size, so all later
 * pieces are read into their final place. Confined to the connection's thread.
 */
public final class LongMessage {
  private final int maxBytes;
  private final int start;
  private byte[] bytes;
  private int end;

  /** Takes over the first piece's array, and may overwrite the bytes that follow that piece. */
  LongMessage(ByteInput first, int maxBytes) throws ProtocolException {
    this.maxBytes = maxBytes;
    this.bytes = first.array();
    this.start = first.position();
    this.end = start + first.remaining();
    ensure(0);
  }

  /** Returns the place of the next piece, which must then be {@linkplain #append appended}. */
  ByteBuffer reserve(int length) throws ProtocolException {
    ensure(length);
    return ByteBuffer.wrap(bytes, end, length);
  }

  /** Adds a piece, without a copy if it is in its place already. */
  @SuppressWarnings("ReferenceEquality") // the same array, not the same bytes
  public void append(ByteInput piece) throws ProtocolException {
    int length = piece.remaining();
    if (piece.array() != bytes) {
      ensure(length);
      System.arraycopy(piece.array(), piece.position(), bytes, end, length);
    }
    end += length;
  }

  private void ensure(int more) throws ProtocolException {
    long size = (long) end - start + more;
    if (size > maxBytes) {
      throw new ProtocolException("a message has more than " + maxBytes + " bytes");
    }
    if (bytes.length - end < more) {
      bytes = Arrays.copyOf(bytes, Math.addExact(start, maxBytes));
    }
  }

  /** Returns the announced size. */
  public int size() {
    return maxBytes;
  }

  /** Returns the pieces so far, without a copy. */
  public ByteInput content() {
    return new ByteInput(bytes, start, end - start);
  }
}

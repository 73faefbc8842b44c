package io.ashlar.storage.btree.table;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** A growing array of bytes. */
final class Encoder {
  private static final int ESCAPE = 1;

  private ByteBuffer bytes = ByteBuffer.allocate(48);

  private ByteBuffer reserve(int length) {
    if (bytes.remaining() < length) {
      int size = Math.max(2 * bytes.capacity(), bytes.position() + length);
      bytes = ByteBuffer.allocate(size).put(bytes.flip());
    }
    return bytes;
  }

  void putByte(int value) {
    reserve(1).put((byte) value);
  }

  void putInt(int value) {
    reserve(4).putInt(value);
  }

  void putLong(long value) {
    reserve(8).putLong(value);
  }

  void putSized(byte[] value) {
    reserve(4 + value.length).putInt(value.length).put(value);
  }

  static byte[] getSized(ByteBuffer in) {
    byte[] value = new byte[in.getInt()];
    in.get(value);
    return value;
  }

  /** Ends with a zero, which sorts before any continuation. So 0 becomes 1 1, and 1 becomes 1 2. */
  void putEscaped(byte[] value) {
    ByteBuffer out = reserve(2 * value.length + 1);
    for (byte next : value) {
      if (next == 0 || next == ESCAPE) {
        out.put((byte) ESCAPE).put((byte) (next + 1));
      } else {
        out.put(next);
      }
    }
    out.put((byte) 0);
  }

  static byte[] getEscaped(ByteBuffer in) {
    byte[] value = new byte[in.remaining()];
    int length = 0;
    for (byte next = in.get(); next != 0; next = in.get()) {
      value[length++] = next == ESCAPE ? (byte) (in.get() - 1) : next;
    }
    return Arrays.copyOf(value, length);
  }

  byte[] toArray() {
    return Arrays.copyOf(bytes.array(), bytes.position());
  }
}

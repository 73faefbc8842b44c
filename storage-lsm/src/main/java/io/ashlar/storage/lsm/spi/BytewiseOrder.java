package io.ashlar.storage.lsm.spi;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Compares keys as unsigned bytes from left to right. The head consists of the first eight bytes,
 * padded with zeros.
 *
 * <p>Keys of typical length, from 8 to 63 bytes, are compared word by word. The last word may
 * overlap the one before. A key of sixteen bytes thus takes two steps. The JDK's method is designed
 * for long arrays and has a higher fixed cost.
 */
final class BytewiseOrder implements KeyComparator {
  static final BytewiseOrder INSTANCE = new BytewiseOrder();

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  /** From this length on, the JDK's vectorised method is faster. */
  private static final int LONG_KEY = 64;

  private BytewiseOrder() {}

  @Override
  public String name() {
    return "ashlar.bytewise.v1";
  }

  @Override
  public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
    int common = Math.min(aLength, bLength);
    if (common < Long.BYTES || common >= LONG_KEY) {
      return Arrays.compareUnsigned(a, aOffset, aOffset + aLength, b, bOffset, bOffset + bLength);
    }
    int last = common - Long.BYTES;
    for (int at = 0; ; at = Math.min(at + Long.BYTES, last)) {
      long aWord = (long) LONG.get(a, aOffset + at);
      long bWord = (long) LONG.get(b, bOffset + at);
      if (aWord != bWord) {
        return Long.compareUnsigned(aWord, bWord);
      }
      if (at == last) {
        return aLength - bLength;
      }
    }
  }

  @Override
  public long head(byte[] key, int offset, int length) {
    if (length >= Long.BYTES) {
      return (long) LONG.get(key, offset);
    }
    if (length > 0 && offset + length >= Long.BYTES) {
      // The rest of a key after a prefix: loads the word that ends with it, and shifts the prefix
      // out.
      return (long) LONG.get(key, offset + length - Long.BYTES) << (Long.SIZE - Byte.SIZE * length);
    }
    long head = 0;
    for (int i = 0; i < length; i++) {
      head |= (key[offset + i] & 0xFFL) << (56 - 8 * i);
    }
    return head;
  }

  @Override
  public String toString() {
    return name();
  }
}

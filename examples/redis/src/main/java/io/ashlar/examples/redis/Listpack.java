package io.ashlar.examples.redis;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiConsumer;

/**
 * A short list of pairs in one array, like Redis's listpack ({@code listpack.c}).
 *
 * <p>Each string costs one byte beyond its content, whereas an entry of a {@link Dict} costs about
 * a hundred. Every operation takes linear time, which is fast as long as the array fills only a few
 * cache lines. Collections convert themselves to another structure when they outgrow the limits.
 */
final class Listpack {
  static final int MAX_PAIRS = 128;
  static final int MAX_LENGTH = 64;

  /** For each pair: the length of the key, the key, the length of the value, the value. */
  private byte[] array = {};

  private int size;

  int size() {
    return size;
  }

  int bytes() {
    return array.length;
  }

  /** Returns the index of the pair with a key, or -1. */
  int indexOf(byte[] key) {
    for (int index = 0, at = 0; index < size; index++, at = next(next(at))) {
      if (Arrays.equals(array, at + 1, next(at), key, 0, key.length)) {
        return index;
      }
    }
    return -1;
  }

  byte[] value(int index) {
    return stringAt(next(offsetOf(index)));
  }

  void insert(int index, byte[] key, byte[] value) {
    int at = offsetOf(index);
    array =
        ByteBuffer.allocate(array.length + key.length + value.length + 2)
            .put(array, 0, at)
            .put((byte) key.length)
            .put(key)
            .put((byte) value.length)
            .put(value)
            .put(array, at, array.length - at)
            .array();
    size++;
  }

  void remove(int index) {
    int from = offsetOf(index);
    int to = next(next(from));
    byte[] shorter = Arrays.copyOf(array, array.length - (to - from));
    System.arraycopy(array, to, shorter, from, array.length - to);
    array = shorter;
    size--;
  }

  /** Visits the pairs from one index up to, but excluding, another. */
  void forEach(int from, int to, BiConsumer<byte[], byte[]> visitor) {
    for (int index = from, at = offsetOf(from); index < to; index++, at = next(next(at))) {
      visitor.accept(stringAt(at), stringAt(next(at)));
    }
  }

  private int offsetOf(int index) {
    int at = 0;
    for (int i = 0; i < index; i++) {
      at = next(next(at));
    }
    return at;
  }

  /** Returns the offset of the string after the one at an offset. A pair takes two such steps. */
  private int next(int at) {
    return at + 1 + array[at];
  }

  private byte[] stringAt(int at) {
    return Arrays.copyOfRange(array, at + 1, next(at));
  }
}

package io.ashlar.loadbalancer.hash;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;

/**
 * MurmurHash3 by Austin Appleby, in the variants x86_32 and x64_128. The results are equal to those
 * of the reference in C++ for every key and seed. It distributes keys well, but it does not protect
 * against keys that were chosen to collide.
 *
 * <p>A string is hashed as its UTF-8 bytes, with {@code ?} for an unpaired surrogate, like the
 * result of {@link String#getBytes(java.nio.charset.Charset)}. A {@code long} is hashed as its
 * eight bytes in little-endian order. Only {@link #hash128} allocates memory.
 */
public final class Murmur3 {
  private static final VarHandle INTS =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private static final long C1 = 0x87c37b91114253d5L;
  private static final long C2 = 0x4cf5ad432745937fL;

  private Murmur3() {}

  /**
   * Returns the hash by which this library places keys: the first eight bytes of x64_128 with seed
   * 0, in little-endian order.
   *
   * @param key the bytes of the key
   * @return 64 well-mixed bits
   */
  public static long hash64(byte[] key) {
    return hash64(key, 0, key.length);
  }

  /**
   * Returns the hash of a part of an array.
   *
   * @param key an array that contains the key
   * @param from index of its first byte
   * @param to index after its last byte
   * @return 64 well-mixed bits
   * @throws IndexOutOfBoundsException if the range is outside of the array
   */
  public static long hash64(byte[] key, int from, int to) {
    Objects.checkFromToIndex(from, to, key.length);
    return half(key, from, to, 0, Half.FIRST);
  }

  /**
   * Returns the hash of a string's UTF-8 bytes.
   *
   * @param key the key
   * @return {@code hash64(key.getBytes(UTF_8))}
   */
  public static long hash64(String key) {
    long h1 = 0;
    long h2 = 0;
    long first = 0; // the first word of a block, while the second one is being filled
    long word = 0;
    int bytes = 0;
    int chars = key.length();
    int i = 0;
    while (i < chars) {
      int filled = bytes & 7;
      long next = filled == 0 && i + 8 <= chars ? Utf8.eightAscii(key, i) : Utf8.NOT_ASCII;
      int size = 8;
      if (next == Utf8.NOT_ASCII) {
        int codePoint = key.codePointAt(i);
        next = Utf8.packed(codePoint);
        size = Utf8.size(codePoint);
        i += Character.charCount(codePoint);
      } else {
        i += 8;
      }
      word |= next << (8 * filled);
      if (filled + size >= 8) {
        if ((bytes & 8) == 0) {
          first = word;
        } else {
          h1 = stepFirst(h1, h2, first);
          h2 = stepSecond(h1, h2, word);
        }
        word = filled == 0 ? 0 : next >>> (8 * (8 - filled));
      }
      bytes += size;
    }
    boolean odd = (bytes & 8) != 0;
    h1 ^= scrambleFirst(odd ? first : word);
    h2 ^= scrambleSecond(odd ? word : 0);
    return finish(h1, h2, bytes, Half.FIRST);
  }

  /**
   * Returns the hash of a number's eight bytes.
   *
   * @param key the key
   * @return 64 well-mixed bits
   */
  public static long hash64(long key) {
    return finish(scrambleFirst(key), 0, Long.BYTES, Half.FIRST);
  }

  /**
   * Returns the complete result of x64_128.
   *
   * @param key the bytes of the key
   * @param seed 32 bits, as an unsigned number
   * @return a new array of 16 bytes, in the order of the reference
   */
  public static byte[] hash128(byte[] key, int seed) {
    byte[] hash = new byte[16];
    LONGS.set(hash, 0, half(key, 0, key.length, seed, Half.FIRST));
    LONGS.set(hash, 8, half(key, 0, key.length, seed, Half.SECOND));
    return hash;
  }

  /**
   * Returns the result of x86_32.
   *
   * @param key the bytes of the key
   * @param seed any number
   * @return 32 bits; Guava prints their bytes in reverse order
   */
  public static int hash32(byte[] key, int seed) {
    int hash = seed;
    int i = 0;
    for (; i + 4 <= key.length; i += 4) {
      hash = step32(hash, (int) INTS.get(key, i));
    }
    int tail = 0;
    for (int at = key.length - 1; at >= i; at--) {
      tail = tail << 8 | (key[at] & 0xff);
    }
    return finish32(hash ^ scramble32(tail), key.length);
  }

  /**
   * Returns the result of x86_32 for a string's UTF-8 bytes.
   *
   * @param key the key
   * @param seed any number
   * @return {@code hash32(key.getBytes(UTF_8), seed)}
   */
  public static int hash32(String key, int seed) {
    int hash = seed;
    long word = 0;
    int bytes = 0;
    int i = 0;
    while (i < key.length()) {
      int codePoint = key.codePointAt(i);
      i += Character.charCount(codePoint);
      int filled = bytes & 3;
      word |= Utf8.packed(codePoint) << (8 * filled);
      if (filled + Utf8.size(codePoint) >= 4) {
        hash = step32(hash, (int) word);
        word >>>= 32;
      }
      bytes += Utf8.size(codePoint);
    }
    return finish32(hash ^ scramble32((int) word), bytes);
  }

  /**
   * Returns the result of x86_32 for a number's eight bytes.
   *
   * @param key the key
   * @param seed any number
   * @return 32 bits
   */
  public static int hash32(long key, int seed) {
    return finish32(step32(step32(seed, (int) key), (int) (key >>> 32)), Long.BYTES);
  }

  /**
   * A method can only return one long without an allocation, so each half is computed separately.
   */
  private enum Half {
    FIRST,
    SECOND
  }

  private static long half(byte[] key, int from, int to, int seed, Half half) {
    long h1 = seed & 0xffff_ffffL;
    long h2 = h1;
    int i = from;
    for (; i + 16 <= to; i += 16) {
      h1 = stepFirst(h1, h2, (long) LONGS.get(key, i));
      h2 = stepSecond(h1, h2, (long) LONGS.get(key, i + 8));
    }
    if (i + 8 <= to) {
      h1 ^= scrambleFirst((long) LONGS.get(key, i));
      h2 ^= scrambleSecond(tail(key, i + 8, to));
    } else {
      h1 ^= scrambleFirst(tail(key, i, to));
    }
    return finish(h1, h2, to - from, half);
  }

  /**
   * Returns up to seven bytes as a number. They are unsigned: the reference reads {@code uint8_t}.
   */
  private static long tail(byte[] key, int from, int to) {
    long tail = 0;
    for (int i = to - 1; i >= from; i--) {
      tail = tail << 8 | (key[i] & 0xff);
    }
    return tail;
  }

  private static long stepFirst(long h1, long h2, long word) {
    return (Long.rotateLeft(h1 ^ scrambleFirst(word), 27) + h2) * 5 + 0x52dce729;
  }

  private static long stepSecond(long h1, long h2, long word) {
    return (Long.rotateLeft(h2 ^ scrambleSecond(word), 31) + h1) * 5 + 0x38495ab5;
  }

  private static long scrambleFirst(long word) {
    return Long.rotateLeft(word * C1, 31) * C2;
  }

  private static long scrambleSecond(long word) {
    return Long.rotateLeft(word * C2, 33) * C1;
  }

  private static long finish(long h1, long h2, int length, Half half) {
    long a = h1 ^ length;
    long b = h2 ^ length;
    a += b;
    b = mix(a + b);
    a = mix(a);
    return half == Half.FIRST ? a + b : a + b + b;
  }

  /** Mixes all bits of a number. */
  static long mix(long bits) {
    long mixed = (bits ^ bits >>> 33) * 0xff51afd7ed558ccdL;
    mixed = (mixed ^ mixed >>> 33) * 0xc4ceb9fe1a85ec53L;
    return mixed ^ mixed >>> 33;
  }

  private static int step32(int hash, int word) {
    return Integer.rotateLeft(hash ^ scramble32(word), 13) * 5 + 0xe6546b64;
  }

  private static int scramble32(int word) {
    return Integer.rotateLeft(word * 0xcc9e2d51, 15) * 0x1b873593;
  }

  private static int finish32(int hash, int length) {
    int mixed = hash ^ length;
    mixed = (mixed ^ mixed >>> 16) * 0x85ebca6b;
    mixed = (mixed ^ mixed >>> 13) * 0xc2b2ae35;
    return mixed ^ mixed >>> 16;
  }
}

package io.ashlar.loadbalancer.hash;

/**
 * Converts characters to UTF-8 without an array: the bytes are packed into a number, the first one
 * lowest.
 */
final class Utf8 {
  /** Differs from every word of eight ASCII characters, whose highest bits are 0. */
  static final long NOT_ASCII = -1;

  private Utf8() {}

  /**
   * Returns the next eight characters as one word if all are ASCII, otherwise {@link #NOT_ASCII}.
   */
  static long eightAscii(String text, int from) {
    long word = 0;
    int combinedBits = 0;
    for (int i = 7; i >= 0; i--) {
      char next = text.charAt(from + i);
      combinedBits |= next;
      word = word << 8 | next;
    }
    return combinedBits < 0x80 ? word : NOT_ASCII;
  }

  /**
   * Returns the number of bytes of a code point. Half of a surrogate pair becomes a question mark.
   */
  static int size(int codePoint) {
    if (codePoint < 0x80 || isHalfPair(codePoint)) {
      return 1;
    }
    if (codePoint < 0x800) {
      return 2;
    }
    return codePoint < 0x10000 ? 3 : 4;
  }

  /** Returns the bytes of a code point. */
  static long packed(int codePoint) {
    if (codePoint < 0x80) {
      return codePoint;
    }
    if (isHalfPair(codePoint)) {
      return '?';
    }
    long last = 0x80 | (codePoint & 0x3f);
    if (codePoint < 0x800) {
      return 0xc0 | codePoint >>> 6 | last << 8;
    }
    long third = 0x80 | (codePoint >>> 6 & 0x3f);
    if (codePoint < 0x10000) {
      return 0xe0 | codePoint >>> 12 | third << 8 | last << 16;
    }
    long second = 0x80 | (codePoint >>> 12 & 0x3f);
    return 0xf0 | codePoint >>> 18 | second << 8 | third << 16 | last << 24;
  }

  private static boolean isHalfPair(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }
}

package io.ashlar.network.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Encodes strings without a silent loss. The JDK's fastest encoder writes a question mark for half
 * of a surrogate pair. Searching its output for that byte is much faster than checking each
 * character of the string.
 */
final class Utf8 {
  private static final VarHandle WORDS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private static final long LOWEST_BITS = 0x0101010101010101L;
  private static final long HIGHEST_BITS = 0x8080808080808080L;

  private Utf8() {}

  /** Returns the bytes of a string, or null if it has half of a surrogate pair. */
  static byte @Nullable [] tryEncode(String text) {
    byte[] bytes = text.getBytes(UTF_8);
    return !hasQuestionMark(bytes) || new String(bytes, UTF_8).equals(text) ? bytes : null;
  }

  /** Returns the index of the first half of a surrogate pair that stands alone, or -1. */
  static int indexOfUnpairedSurrogate(String text) {
    for (int index = 0; index < text.length(); ) {
      int codePoint = text.codePointAt(index);
      if (codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE) {
        return index;
      }
      index += Character.charCount(codePoint);
    }
    return -1;
  }

  /** Tests eight bytes at a time. */
  private static boolean hasQuestionMark(byte[] bytes) {
    int wholeWords = bytes.length & -Long.BYTES;
    long borrows = 0;
    for (int at = 0; at < wholeWords; at += Long.BYTES) {
      // A question mark becomes zero, and subtracting one from zero sets the byte's highest bit.
      long differences = (long) WORDS.get(bytes, at) ^ ('?' * LOWEST_BITS);
      borrows |= (differences - LOWEST_BITS) & ~differences;
    }
    boolean found = (borrows & HIGHEST_BITS) != 0;
    for (int at = wholeWords; at < bytes.length; at++) {
      found |= bytes[at] == '?';
    }
    return found;
  }
}

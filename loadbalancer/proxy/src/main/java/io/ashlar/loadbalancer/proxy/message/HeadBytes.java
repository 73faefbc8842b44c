package io.ashlar.loadbalancer.proxy.message;

import java.util.Arrays;

/**
 * Collects the bytes of a message head (the start line and headers). Many short strings are written
 * to an array much faster than to a direct buffer. All connections of an event loop share one
 * object, because a head is written and copied in one go.
 */
public final class HeadBytes {
  private byte[] bytes = new byte[1024];
  private int length;

  /** Removes everything. */
  public HeadBytes clear() {
    length = 0;
    return this;
  }

  /** Adds a string of ISO-8859-1 characters, one byte for each. */
  @SuppressWarnings("deprecation") // The method ignores the upper half of each character: it is 0.
  public HeadBytes text(String text) {
    int start = grow(text.length());
    text.getBytes(0, text.length(), bytes, start);
    return this;
  }

  /** Adds the decimal digits of a number that is not negative. */
  public HeadBytes number(long number) {
    if (number > 9) {
      number(number / 10);
    }
    int at = grow(1);
    bytes[at] = (byte) ('0' + number % 10);
    return this;
  }

  /** Adds the 16 hexadecimal digits of a number. */
  public HeadBytes hex(long number) {
    int start = grow(16);
    for (int digit = 0; digit < 16; digit++) {
      bytes[start + digit] =
          (byte) "0123456789abcdef".charAt((int) (number >>> (60 - 4 * digit)) & 15);
    }
    return this;
  }

  /** Adds a header field with its line end. */
  public HeadBytes field(String name, String value) {
    return text(name).text(": ").text(value).text("\r\n");
  }

  /** Returns a copy of the bytes. */
  public byte[] toArray() {
    return Arrays.copyOf(bytes, length);
  }

  /** Adds a part of an array. */
  public HeadBytes text(byte[] source, int from, int to) {
    int start = grow(to - from);
    System.arraycopy(source, from, bytes, start, to - from);
    return this;
  }

  /** Extends the head by this many bytes, and returns the index of the first new one. */
  private int grow(int more) {
    int start = length;
    length += more;
    if (length > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(length, 2 * bytes.length));
    }
    return start;
  }

  public byte[] array() {
    return bytes;
  }

  /** Returns the number of bytes at the beginning of the array that belong to the head. */
  public int length() {
    return length;
  }
}

package io.ashlar.network.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/**
 * WTF-8, the superset of UTF-8 that can encode every Java string: half of a surrogate pair takes
 * the three bytes that UTF-8 would use for its number (Simon Sapin, "The WTF-8 encoding").
 */
final class Wtf8 {
  private static final byte SURROGATE_LEAD = (byte) 0xED;
  private static final int SURROGATE_BYTES = 3;

  private Wtf8() {}

  static byte[] encode(String text) {
    ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
    int begin = 0;
    for (int index = 0; index < text.length(); ) {
      int codePoint = text.codePointAt(index);
      if (Character.getType(codePoint) == Character.SURROGATE) {
        out.writeBytes(text.substring(begin, index).getBytes(UTF_8));
        out.write(SURROGATE_LEAD);
        out.write(0x80 | (codePoint >> 6 & 0x3F));
        out.write(0x80 | (codePoint & 0x3F));
        begin = index + 1;
      }
      index += Character.charCount(codePoint);
    }
    out.writeBytes(text.substring(begin).getBytes(UTF_8));
    return out.toByteArray();
  }

  static String decode(byte[] bytes, int offset, int length) {
    StringBuilder text = new StringBuilder(length);
    int begin = offset;
    int end = offset + length;
    for (int at = offset; at + SURROGATE_BYTES <= end; at++) {
      if (isSurrogate(bytes, at)) {
        text.append(new String(bytes, begin, at - begin, UTF_8));
        text.append((char) (0xD000 | (bytes[at + 1] & 0x3F) << 6 | (bytes[at + 2] & 0x3F)));
        begin = at + SURROGATE_BYTES;
      }
    }
    return text.append(new String(bytes, begin, end - begin, UTF_8)).toString();
  }

  private static boolean isSurrogate(byte[] bytes, int at) {
    return bytes[at] == SURROGATE_LEAD
        && (bytes[at + 1] & 0xE0) == 0xA0
        && (bytes[at + 2] & 0xC0) == 0x80;
  }
}

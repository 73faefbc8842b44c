package io.ashlar.storage.log.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;

/**
 * Recognizes the text logs of other programs. A name such as {@code 20270101.log} is also a valid
 * name for a log segment, but neither a recovery nor a restore may delete such a file.
 */
public final class TextFiles {
  private static final int EXAMINED_BYTES = 64;

  private TextFiles() {}

  /**
   * Returns whether a file begins with text in UTF-8. A segment does not, because the type of its
   * first fragment is a control character, and so are the zeros of unwritten space.
   */
  public static boolean beginsWithText(ReadableFile file) {
    byte[] start = new byte[(int) Math.min(file.size(), EXAMINED_BYTES)];
    file.read(0, start, 0, start.length);
    for (byte b : start) {
      if (b >= 0 && b < '\t') {
        return false;
      }
    }
    return start.length > 0 && isUtf8(start);
  }

  private static boolean isUtf8(byte[] start) {
    CharBuffer text = CharBuffer.allocate(start.length);
    return !UTF_8
        .newDecoder()
        .decode(ByteBuffer.wrap(start), text, /* endOfInput= */ false)
        .isError();
  }
}

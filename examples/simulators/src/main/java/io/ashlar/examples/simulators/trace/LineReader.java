package io.ashlar.examples.simulators.trace;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Reads trimmed lines of limited length from a stream. If a binary file is read as text by mistake,
 * the limit causes an error that names the file, instead of a line of gigabytes.
 */
final class LineReader {
  private static final int MAX_LINE_BYTES = 1024;

  private final String file;
  private final InputStream in;
  private final byte[] line = new byte[MAX_LINE_BYTES];
  private final byte[] buffer = new byte[1 << 16];
  private int position;
  private int limit;
  private long number;

  LineReader(String file, InputStream in) {
    this.file = file;
    this.in = in;
  }

  /** Returns the number of the line that {@link #next} returned last, starting at 1. */
  long number() {
    return number;
  }

  /** Returns the next line without surrounding whitespace, or null at the end of the stream. */
  @Nullable String next() throws IOException {
    int length = 0;
    boolean hasStarted = false;
    for (int b = nextByte(); b >= 0; b = nextByte()) {
      if (!hasStarted) {
        hasStarted = true;
        number++;
      }
      if (b == '\n') {
        return text(length);
      }
      if (length == MAX_LINE_BYTES) {
        throw new MalformedTraceException(
            file, number, text(length), "text of at most " + MAX_LINE_BYTES + " bytes a line");
      }
      line[length++] = (byte) b;
    }
    return hasStarted ? text(length) : null;
  }

  private String text(int length) {
    return new String(line, 0, length, StandardCharsets.ISO_8859_1).trim();
  }

  private int nextByte() throws IOException {
    if (position == limit) {
      limit = in.read(buffer, 0, buffer.length);
      position = 0;
      if (limit <= 0) {
        limit = 0;
        return -1;
      }
    }
    return buffer[position++] & 0xff;
  }
}

package io.ashlar.examples.redis;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of a connection into commands: RESP arrays, or inline commands as typed into
 * {@code nc}. It keeps the arguments that have arrived, so a long command is parsed only once.
 */
final class RequestParser {
  static final int MAX_STRING_BYTES = 16 << 20;
  private static final int MAX_REQUEST_BYTES = 32 << 20;
  private static final int MAX_ARGUMENTS = 1 << 20;
  private static final int MAX_LINE_BYTES = 64 << 10;

  /** The approximate heap of an array and its reference, without its content. */
  private static final long ARGUMENT_OVERHEAD_BYTES = 24;

  /** Any number of this many digits fits into a {@code long}. */
  private static final int MAX_DIGITS = 18;

  // The special results of readNumber. INVALID fails the range check of each caller.
  private static final long INCOMPLETE = Long.MIN_VALUE;
  private static final long INVALID = Long.MAX_VALUE;

  /** A word in double quotes (group 1), in single quotes (group 2), or without quotes (group 3). */
  private static final Pattern WORD =
      Pattern.compile("\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|'([^']*+)'|([^\\s\"']++))(?:\\s++|$)");

  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:x(\\p{XDigit}{2})|(.))");

  private final List<byte[]> arguments = new ArrayList<>();
  private int missingArguments;
  private int nextLength = -1;
  private long requestBytes;

  /**
   * Consumes bytes up to the end of the next command, and returns null if that is incomplete.
   *
   * @throws RedisError if the bytes are malformed; the connection cannot continue then
   */
  byte @Nullable [][] next(ByteBuffer in) {
    while (in.hasRemaining()) {
      int start = in.position();
      if (missingArguments > 0) {
        readArgument(in);
      } else if (in.get(start) == '*') {
        readCount(in);
      } else {
        readInline(in);
      }
      if (missingArguments == 0 && !arguments.isEmpty()) {
        byte[][] command = arguments.toArray(new byte[arguments.size()][]);
        arguments.clear();
        requestBytes = 0;
        return command;
      } else if (in.position() == start) {
        break;
      }
    }
    return null;
  }

  /** Returns the size of the arguments that are waiting for the rest of their command. */
  long heldBytes() {
    return requestBytes - Math.max(0, nextLength) + ARGUMENT_OVERHEAD_BYTES * arguments.size();
  }

  private void readCount(ByteBuffer in) {
    long count = readNumber(in, "too big mbulk count string");
    if (count > MAX_ARGUMENTS) {
      throw malformed("invalid multibulk length");
    }
    missingArguments = (int) Math.max(0, count);
  }

  private void readArgument(ByteBuffer in) {
    if (nextLength < 0) {
      char first = (char) (in.get(in.position()) & 0xff);
      if (first != '$') {
        throw malformed("expected '$', got '" + first + "'");
      }
      long length = readNumber(in, "too big bulk count string");
      if (length == INCOMPLETE) {
        return;
      }
      requestBytes += length;
      if (length < 0 || length > MAX_STRING_BYTES || requestBytes > MAX_REQUEST_BYTES) {
        throw malformed("invalid bulk length");
      }
      nextLength = (int) length;
    }
    if (in.remaining() >= nextLength + 2) {
      byte[] argument = new byte[nextLength];
      in.get(argument).position(in.position() + 2);
      arguments.add(argument);
      missingArguments--;
      nextLength = -1;
    }
  }

  /** Consumes a line such as {@code $12}, if it is complete. */
  private static long readNumber(ByteBuffer in, String tooLong) {
    int end = find(in, '\r', tooLong);
    if (end + 1 >= in.limit()) {
      return INCOMPLETE;
    }
    boolean isNegative = in.get(in.position() + 1) == '-';
    int first = in.position() + (isNegative ? 2 : 1);
    in.position(end + 2);
    if (end == first || end - first > MAX_DIGITS || (in.get(first) == '0' && end - first > 1)) {
      return INVALID;
    }
    long number = 0;
    for (int i = first; i < end; i++) {
      int digit = in.get(i) - '0';
      if (digit < 0 || digit > 9) {
        return INVALID;
      }
      number = 10 * number + digit;
    }
    return isNegative ? -number : number;
  }

  private void readInline(ByteBuffer in) {
    int end = find(in, '\n', "too big inline request");
    if (end == in.limit()) {
      return;
    }
    byte[] bytes = new byte[end + 1 - in.position()];
    in.get(bytes);
    String line = Text.of(bytes).trim();
    Matcher word = WORD.matcher(line);
    for (int at = 0; at < line.length(); at = word.end()) {
      if (!word.region(at, line.length()).lookingAt()) {
        throw malformed("unbalanced quotes in request");
      }
      String text = word.group(2) != null ? word.group(2) : word.group(3);
      arguments.add(Text.bytes(text != null ? text : unescape(word.group(1))));
    }
  }

  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape -> {
          String code = escape.group(1);
          char c = code != null ? (char) Integer.parseInt(code, 16) : escape.group(2).charAt(0);
          int control = code != null ? -1 : "nrtba".indexOf(c);
          // The backslash makes replaceAll take the character literally.
          return "\\" + (control < 0 ? c : "\n\r\t\b\007".charAt(control));
        });
  }

  /** Returns the index of the end of a line, or the limit. */
  private static int find(ByteBuffer in, char end, String tooLong) {
    int index = in.position();
    while (index < in.limit() && in.get(index) != end) {
      index++;
    }
    if (index - in.position() > MAX_LINE_BYTES) {
      throw malformed(tooLong);
    }
    return index;
  }

  private static RedisError malformed(String problem) {
    return new RedisError("ERR Protocol error: " + problem);
  }
}

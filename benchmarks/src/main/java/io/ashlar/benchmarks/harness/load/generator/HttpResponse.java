package io.ashlar.benchmarks.harness.load.generator;

/**
 * The part of an HTTP/1.1 response that a load needs: status and length. Only responses with a
 * {@code Content-Length} are supported.
 *
 * @param state how much of the response has arrived
 * @param status status code, or 0 while unknown
 * @param bodyStart offset of the body, or 0 while unknown
 */
record HttpResponse(State state, int status, int bodyStart) {

  /** How much of a response has arrived. */
  enum State {
    PART,
    COMPLETE,
    MALFORMED
  }

  private static final byte[] LENGTH = {
    'c', 'o', 'n', 't', 'e', 'n', 't', '-', 'l', 'e', 'n', 'g', 't', 'h', ':'
  };
  private static final HttpResponse PART = new HttpResponse(State.PART, 0, 0);
  private static final HttpResponse MALFORMED = new HttpResponse(State.MALFORMED, 0, 0);

  boolean isComplete() {
    return state == State.COMPLETE;
  }

  boolean isMalformed() {
    return state == State.MALFORMED;
  }

  /** Parses the first {@code end} bytes, which begin with a response that may be incomplete. */
  static HttpResponse parse(byte[] bytes, int end) {
    int length = -1;
    int lineStart = 0;
    for (int at = 0; at < end; at++) {
      if (bytes[at] == '\n') {
        if (at - lineStart <= 1) {
          return withBody(bytes, at + 1, length, end);
        }
        if (startsWithLength(bytes, lineStart, at)) {
          length = number(bytes, lineStart + LENGTH.length, at);
        }
        lineStart = at + 1;
      }
    }
    return PART;
  }

  private static HttpResponse withBody(byte[] bytes, int bodyStart, int length, int end) {
    if (length < 0 || bodyStart < 14 || bytes[0] != 'H' || bodyStart + (long) length < end) {
      return MALFORMED;
    }
    return bodyStart + (long) length > end
        ? PART
        : new HttpResponse(State.COMPLETE, number(bytes, 8, 12), bodyStart);
  }

  private static boolean startsWithLength(byte[] bytes, int from, int to) {
    if (to - from < LENGTH.length) {
      return false;
    }
    for (int i = 0; i < LENGTH.length; i++) {
      int letter = bytes[from + i];
      if ((letter >= 'A' && letter <= 'Z' ? letter + 32 : letter) != LENGTH[i]) {
        return false;
      }
    }
    return true;
  }

  /** Returns the number in a range and skips other bytes; -1 if there are no digits or too many. */
  private static int number(byte[] bytes, int from, int to) {
    int value = -1;
    for (int at = from; at < to; at++) {
      if (bytes[at] >= '0' && bytes[at] <= '9') {
        value = Math.max(0, value) * 10 + (bytes[at] - '0');
        if (value > 99_999_999) {
          return -1;
        }
      }
    }
    return value;
  }
}

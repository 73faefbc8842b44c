package io.ashlar.examples.simulators.trace;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** A text format with one request, or one run of requests, per line. Blank lines are skipped. */
sealed interface TextFormat extends RequestReader
    permits ArcText, LirsText, AddressText, CommaSeparatedText {

  /** Returns the expected form of a line, for error messages. */
  String shape();

  /**
   * Reads one line that is not blank.
   *
   * @param line without surrounding white space
   * @throws IllegalArgumentException if the line is malformed, in which case no key has been passed
   *     to {@code request}
   */
  void parse(String line, LongConsumer request);

  /** Returns whether the first non-blank line is a header instead of a request. */
  default boolean isHeader(String firstLine) {
    return false;
  }

  @Override
  default void read(String file, InputStream in, LongConsumer request) throws IOException {
    LineReader lines = new LineReader(file, in);
    boolean first = true;
    for (String line = lines.next(); line != null; line = lines.next()) {
      boolean header = first && !line.isEmpty() && isHeader(line);
      first &= line.isEmpty();
      if (!line.isEmpty() && !header) {
        try {
          parse(line, request);
        } catch (IllegalArgumentException e) {
          MalformedTraceException malformed =
              new MalformedTraceException(file, lines.number(), line, shape());
          malformed.initCause(e);
          throw malformed;
        }
      }
    }
  }
}

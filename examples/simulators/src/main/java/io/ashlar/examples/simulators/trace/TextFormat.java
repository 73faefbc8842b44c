package io.ashlar.examples.simulators.trace;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** A text format with one request, or one run of requests, per line. Blank lines are skipped. */
sealed interface TextFormat extends RequestReader permits ArcText, LirsText, AddressText {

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

  @Override
  default void read(String file, InputStream in, LongConsumer request) throws IOException {
    LineReader lines = new LineReader(file, in);
    for (String line = lines.next(); line != null; line = lines.next()) {
      if (!line.isEmpty()) {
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

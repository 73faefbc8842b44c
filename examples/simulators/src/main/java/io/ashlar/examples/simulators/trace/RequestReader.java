package io.ashlar.examples.simulators.trace;

import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reads the requests in a file of one format. */
sealed interface RequestReader permits TextFormat, CommaSeparatedText, BinaryWords, OracleRecords {

  /**
   * Reads a stream to its end without holding more than one buffer in memory.
   *
   * @param file name for error messages
   * @param in the decompressed stream, which this method does not close
   * @param request receives each key, in order
   * @throws MalformedTraceException at the first line or record that is not of this format
   */
  void read(String file, InputStream in, LongConsumer request) throws IOException;

  /** Returns how many lines at the start of a stream {@link #read} skips as titles or a header. */
  default long headerLines(String file, InputStream in) throws IOException {
    return 0;
  }
}

package io.ashlar.examples.simulators.trace;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The sequence of keys that were requested from a cache. A trace can be replayed any number of
 * times, and always yields the same keys.
 *
 * <pre>{@code
 * PolicySimulator lru = new PolicySimulator(PolicyFactory.LRU, 1_000);
 * Trace.of(Path.of("requests.trace.gz")).forEach(lru::request);
 * }</pre>
 */
public interface Trace {

  /**
   * Returns the name to show in a table.
   *
   * @return for a file its name, without {@code .gz} or {@code .xz}
   */
  String label();

  /**
   * {@return the format that was detected in a file} Empty if none had to be detected.
   *
   * @throws MalformedTraceException if the format is uncertain
   * @throws java.io.UncheckedIOException if a file cannot be read; the message names it
   */
  default Optional<TraceFormat> detectedFormat() {
    return Optional.empty();
  }

  /** {@return how many lines at the start of a table are skipped as its titles and its header} */
  default long headerLines() {
    return 0;
  }

  /**
   * Passes the key of each request to a consumer, in order.
   *
   * @param request receives each key
   * @throws MalformedTraceException if a file does not conform to its format
   * @throws java.io.UncheckedIOException if a file cannot be read; the message names it
   */
  void forEach(LongConsumer request);

  /**
   * Reads all requests into an array, which takes eight bytes per request.
   *
   * @param maxRequests the maximum number of requests
   * @return the keys, in order
   * @throws TraceTooLongException if the trace has more requests
   * @throws MalformedTraceException if a file does not conform to its format
   * @throws java.io.UncheckedIOException if a file cannot be read; the message names it
   */
  default long[] toArray(int maxRequests) {
    var collector =
        new LongConsumer() {
          private long[] keys = new long[1 << 12];
          private int count;

          @Override
          public void accept(long key) {
            if (count == maxRequests) {
              throw new TraceTooLongException(label(), maxRequests);
            }
            if (count == keys.length) {
              keys = Arrays.copyOf(keys, (int) Math.min(maxRequests, 2L * count));
            }
            keys[count++] = key;
          }
        };
    forEach(collector);
    return Arrays.copyOf(collector.keys, collector.count);
  }

  /**
   * Returns the trace in a file, whose format is detected from its first bytes. Files that end in
   * {@code .gz} or {@code .xz} are decompressed as they are read. The latter need {@code
   * org.tukaani:xz} on the class path.
   *
   * @param file the trace file, which this method does not open
   * @return the trace
   */
  static Trace of(Path file) {
    return new TraceFile(Objects.requireNonNull(file, "file"), Optional.empty());
  }

  /**
   * Returns the trace in a file of a known format. The file is decompressed as in {@link
   * #of(Path)}.
   *
   * @param file the trace file, which this method does not open
   * @param format the file's format
   * @return the trace
   */
  static Trace of(Path file, TraceFormat format) {
    return new TraceFile(
        Objects.requireNonNull(file, "file"),
        Optional.of(Objects.requireNonNull(format, "format")));
  }
}

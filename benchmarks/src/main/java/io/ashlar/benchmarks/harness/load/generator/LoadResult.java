package io.ashlar.benchmarks.harness.load.generator;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Locale;
import org.HdrHistogram.Histogram;

/**
 * The results of one stage of a load.
 *
 * @param windowNanos length of the measuring time
 * @param intendedRate requests per second that were due in the measuring time
 * @param achievedRate requests per second that were due in the measuring time and served correctly
 *     within it
 * @param errors number of wrong responses
 * @param unanswered number of requests without a response when the generator gave up
 * @param latency nanoseconds from the intended start to the response, which is what a user
 *     experiences
 * @param service nanoseconds from sending to the response, which a closed loop would report; shown,
 *     but never compared
 * @param lag nanoseconds by which the generator itself was late
 * @param cpuNanosPerRequest CPU time of the server process per request; NaN if unknown
 * @param cpuResolutionNanos smallest meaningful difference of it
 */
public record LoadResult(
    long windowNanos,
    double intendedRate,
    double achievedRate,
    long errors,
    long unanswered,
    Histogram latency,
    Histogram service,
    Histogram lag,
    double cpuNanosPerRequest,
    double cpuResolutionNanos) {

  /** A smaller lag is negligible compared with any latency over a socket. */
  private static final long HARMLESS_LAG_NANOS = 200_000;

  /** A larger lag is never acceptable, even if a backlog at the server hides it. */
  private static final long WORST_LAG_NANOS = 1_000_000;

  /**
   * Returns whether the generator determined the results and not the server: its lag at the 99th
   * percentile was more than half of the latency, or more than a millisecond.
   */
  boolean isGeneratorLimited() {
    long share = Math.max(HARMLESS_LAG_NANOS, latency.getValueAtPercentile(99) / 2);
    return lag.getValueAtPercentile(99) > Math.min(share, WORST_LAG_NANOS);
  }

  /**
   * Returns the number of requests that were due in the measuring time and not completed at its
   * end. Up to the number of lines, they may have been in flight. Any more are a backlog of the
   * server.
   */
  long backlog() {
    double seconds = windowNanos / 1e9;
    return Math.round((intendedRate - achievedRate) * seconds) - errors;
  }

  /**
   * Returns the results as a JSON object, with latencies in microseconds and histograms in the
   * format HdrHistogram V2.
   */
  String toJson() {
    return String.format(
        Locale.ROOT,
        "{\"intendedRate\":%.3f,\"achievedRate\":%.3f,\"errors\":%d,\"unanswered\":%d,"
            + "\"generatorLimited\":%b,\"cpuPerRequest\":%s,\"cpuResolution\":%s,"
            + "\"latency\":%s,\"service\":%s,\"lag\":%s,\"histogram\":\"%s\"}",
        intendedRate,
        achievedRate,
        errors,
        unanswered,
        isGeneratorLimited(),
        number(cpuNanosPerRequest),
        number(cpuResolutionNanos),
        percentiles(latency),
        percentiles(service),
        percentiles(lag),
        encoded(latency));
  }

  private static String number(double nanos) {
    return Double.isFinite(nanos) ? String.format(Locale.ROOT, "%.4f", nanos / 1e3) : "null";
  }

  private static String percentiles(Histogram histogram) {
    return String.format(
        Locale.ROOT,
        "{\"count\":%d,\"p50\":%.3f,\"p90\":%.3f,\"p99\":%.3f,\"p999\":%.3f,\"max\":%.3f}",
        histogram.getTotalCount(),
        histogram.getValueAtPercentile(50) / 1e3,
        histogram.getValueAtPercentile(90) / 1e3,
        histogram.getValueAtPercentile(99) / 1e3,
        histogram.getValueAtPercentile(99.9) / 1e3,
        histogram.getMaxValue() / 1e3);
  }

  private static String encoded(Histogram histogram) {
    ByteBuffer buffer = ByteBuffer.allocate(histogram.getNeededByteBufferCapacity());
    int length = histogram.encodeIntoCompressedByteBuffer(buffer);
    return Base64.getEncoder().encodeToString(java.util.Arrays.copyOf(buffer.array(), length));
  }
}

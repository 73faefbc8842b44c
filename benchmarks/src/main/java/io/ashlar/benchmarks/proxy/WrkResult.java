package io.ashlar.benchmarks.proxy;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The results of one run of {@code wrk --latency}. */
record WrkResult(double requestsPerSecond, double p99Millis) {
  private static final Pattern RATE = Pattern.compile("Requests/sec:\\s+([\\d.]+)");
  private static final Pattern P99 = Pattern.compile(" 99%\\s+([\\d.]+)(us|ms|s)");

  /** Rejects a run with failed requests, because an error is often faster than a response. */
  static WrkResult parse(String output) throws IOException {
    Matcher rate = RATE.matcher(output);
    Matcher p99 = P99.matcher(output);
    if (output.contains("Non-2xx")
        || output.contains("Socket errors")
        || !rate.find()
        || !p99.find()) {
      throw new IOException("wrk reports failed requests, or no result:\n" + output);
    }
    double millisPerUnit =
        switch (p99.group(2)) {
          case "us" -> 0.001;
          case "ms" -> 1;
          default -> 1_000;
        };
    return new WrkResult(
        Double.parseDouble(rate.group(1)), Double.parseDouble(p99.group(1)) * millisPerUnit);
  }
}

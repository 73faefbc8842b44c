package io.ashlar.examples.tuning;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates load with the program {@code wrk}, which takes little of the service's CPU. */
final class Wrk implements Load {
  @SuppressWarnings("InlineFormatString")
  private static final String SCRIPT =
      """
      request = function() return wrk.format("GET", wrk.path .. math.random(0, %s)) end
      done = function(summary, latency)
        local e = summary.errors
        print("result", math.floor(latency:percentile(99)), e.connect + e.read + e.write + e.status + e.timeout)
      end
      """;

  private static final Pattern RESULT = Pattern.compile("result\t(\\d+)\t0\n");

  static boolean isInstalled() {
    return Stream.of(
            Objects.requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator, -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, "wrk")));
  }

  @Override
  public double run(URI service, int customers, int connections, Duration time) throws IOException {
    Path script =
        Files.writeString(Files.createTempFile("tuning-", ".lua"), SCRIPT.formatted(customers - 1));
    try {
      Process wrk =
          new ProcessBuilder(
                  "wrk",
                  "-t1",
                  "-c" + connections,
                  "-d" + time.toSeconds(),
                  "--timeout",
                  "60",
                  "-s",
                  script.toString(),
                  service.toString())
              .redirectErrorStream(true)
              .start();
      String output = new String(wrk.getInputStream().readAllBytes(), UTF_8);
      Matcher result = RESULT.matcher(output);
      if (!result.find()) {
        throw new IOException("wrk reports errors: " + output);
      }
      return Long.parseLong(result.group(1)) / 1e3;
    } finally {
      Files.delete(script);
    }
  }

  @Override
  public String toString() {
    return "wrk";
  }
}

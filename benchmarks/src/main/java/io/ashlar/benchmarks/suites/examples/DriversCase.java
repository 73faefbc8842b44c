package io.ashlar.benchmarks.suites.examples;

import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.Subject;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;

/** Runs the command {@code measure} of the ride-sharing example, whose fleet is the load. */
final class DriversCase extends ExampleCase {
  DriversCase(Path folder) {
    super(folder);
  }

  @Override
  public String name() {
    return "drivers";
  }

  @Override
  public String title() {
    return "100,000 drivers on three nodes through rpc: positions in a closed loop; 1,000 searches per second"
        + " in an open loop, during 25,000 positions and 10 rides per second";
  }

  @Override
  public List<Metric> metrics() {
    return List.of(
        Metric.lowerIsBetter("nearest-p99", "ms"),
        Metric.lowerIsBetter("nearest-p50", "ms"),
        Metric.higherIsBetter("positions", "ops/s"),
        ExamplesSuite.START);
  }

  @Override
  Map<String, Double> run(Subject subject, Session session) throws IOException {
    try (Prompt city = start(session, Map.of())) {
      Object unused = city.await("is ready");
      try (InputStream map =
          URI.create("http://127.0.0.1:" + PORT + "/state").toURL().openStream()) {
        unused = map.readAllBytes();
      }
      double start = city.secondsSinceStart();
      double positions = city.type("measure").awaitNumber("([0-9,]+) positions/s");
      Matcher nearest = city.await("p50 ([0-9.]+) ms, p99 ([0-9.]+) ms");
      return Map.of(
          "positions",
          positions,
          "nearest-p50",
          Double.valueOf(nearest.group(1)),
          "nearest-p99",
          Double.valueOf(nearest.group(2)),
          "start",
          start);
    }
  }
}

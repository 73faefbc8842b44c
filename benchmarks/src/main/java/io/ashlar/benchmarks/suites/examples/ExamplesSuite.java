package io.ashlar.benchmarks.suites.examples;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** The four classic systems. Each measurement starts its system with the README's command. */
public final class ExamplesSuite {
  static final String NAME = "examples";

  /** From the command to the first response. */
  static final Metric START = Metric.lowerIsBetter("start", "s");

  private ExamplesSuite() {}

  /**
   * Returns the suite.
   *
   * @param examples the folder with the examples
   */
  public static Suite suite(Path examples) {
    List<Case> cases =
        List.of(
            new RedisCase(examples.resolve("redis")),
            new RedirectsCase(examples.resolve("shortener")),
            new DriversCase(examples.resolve("rides")),
            new FileWriteCase(examples.resolve("filesystem")));
    return new Suite(
        NAME,
        "four systems with all their processes and their load on one machine",
        cases,
        "redis",
        Set.of());
  }
}

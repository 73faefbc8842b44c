package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.List;
import java.util.Map;

/** Measures how many seconds {@code capacity run microblog --summary} takes. */
public final class CommandStart implements Counting {
  static final String TIME = "time";

  /** Creates a count. The child calls it by name. */
  public CommandStart() {}

  @Override
  public Map<String, Double> count(String adapter) {
    return Map.of(TIME, CommandRuns.median(List.of("run", "microblog", "--summary")));
  }
}

package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.util.List;
import java.util.Map;

/** Measures how many seconds the command takes to write the worked model in each of its formats. */
public final class CommandOutputs implements Counting {

  /** Creates a count. The child calls it by name. */
  public CommandOutputs() {}

  @Override
  public Map<String, Double> count(String adapter) {
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      String model = folder.path().resolve("microblog").toString();
      return Map.of(
          CommandStart.TIME,
          CommandRuns.median(
              List.of(
                  "run",
                  "microblog",
                  "--xlsx=" + model + ".xlsx",
                  "--html=" + model + ".html",
                  "--md=" + model + ".md",
                  "--json=" + model + ".json",
                  "--svg=" + model)));
    }
  }
}

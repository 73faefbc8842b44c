package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.CapacityModel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command-line arguments that select a model and override its inputs. */
final class ModelArgument {
  @Parameters(
      index = "0",
      paramLabel = "MODEL",
      description = "A YAML file, or the name of a model that ships with the command.")
  private String model = "";

  @Option(
      names = {"-s", "--set"},
      paramLabel = "INPUT=VALUE",
      description = "Change an input, as in --set daily_users=300M. May be repeated.")
  private Map<String, String> changes = new LinkedHashMap<>();

  @Option(
      names = "--trials",
      paramLabel = "N",
      description = "Trials for ranges (default: 10,000).")
  private Optional<Integer> trials = Optional.empty();

  @Option(names = "--seed", paramLabel = "N", description = "Seed of the trials (default: 1).")
  private Optional<Long> seed = Optional.empty();

  CapacityModel load() throws IOException {
    Path file = Path.of(model);
    // A folder may have the name of a shipped model.
    boolean isFile =
        Files.exists(file)
            && !(Files.isDirectory(file) && CapacityModel.shipped().containsKey(model));
    CapacityModel loaded = isFile ? CapacityModel.load(file) : CapacityModel.named(model);
    for (Map.Entry<String, String> change : changes.entrySet()) {
      loaded = loaded.with(change.getKey(), change.getValue());
    }
    loaded = trials.map(loaded::withTrials).orElse(loaded);
    return seed.map(loaded::withSeed).orElse(loaded);
  }

  String name() {
    return model;
  }
}

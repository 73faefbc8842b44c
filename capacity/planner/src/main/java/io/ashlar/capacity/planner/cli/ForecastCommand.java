package io.ashlar.capacity.planner.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints entries month by month. */
@Command(
    name = "forecast",
    mixinStandardHelpOptions = true,
    description = "Prints growth month by month, and the dates at which maximums are reached.")
final class ForecastCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ModelArgument argument = new ModelArgument();

  @Parameters(
      index = "1..*",
      paramLabel = "NAME",
      description = "Entries to follow (default: the monthly cost and those with a maximum).")
  private List<String> names = new ArrayList<>();

  @Override
  public Integer call() throws IOException {
    spec.commandLine().getOut().append(argument.load().toForecast(names)).flush();
    return 0;
  }
}

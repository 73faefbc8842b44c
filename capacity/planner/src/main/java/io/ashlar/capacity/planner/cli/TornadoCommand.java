package io.ashlar.capacity.planner.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints a tornado chart. */
@Command(
    name = "tornado",
    mixinStandardHelpOptions = true,
    description = "Shows how much each uncertain input moves a result.")
final class TornadoCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ModelArgument argument = new ModelArgument();

  @Parameters(index = "1", paramLabel = "NAME", description = "A result of the model.")
  private String name = "";

  @Override
  public Integer call() throws IOException {
    spec.commandLine().getOut().append(argument.load().toTornado(name)).flush();
    return 0;
  }
}

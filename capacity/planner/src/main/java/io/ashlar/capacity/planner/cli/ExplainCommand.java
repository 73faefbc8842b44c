package io.ashlar.capacity.planner.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Explains a result. */
@Command(
    name = "explain",
    mixinStandardHelpOptions = true,
    description = "Prints a result's formula with its numbers, down to the inputs.")
final class ExplainCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ModelArgument argument = new ModelArgument();

  @Parameters(index = "1", paramLabel = "NAME", description = "An entry of the model.")
  private String name = "";

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    out.print(argument.load().explain(name));
    out.flush();
    return 0;
  }
}

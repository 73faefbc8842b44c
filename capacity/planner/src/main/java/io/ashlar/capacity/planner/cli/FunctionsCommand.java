package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.expression.Function;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Lists the functions that formulas may use. */
@Command(
    name = "functions",
    mixinStandardHelpOptions = true,
    description = "Lists the functions that formulas may use.")
final class FunctionsCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    for (Function function : Function.values()) {
      out.println(function.signature());
      out.println("    " + function.purpose());
    }
    out.flush();
  }
}

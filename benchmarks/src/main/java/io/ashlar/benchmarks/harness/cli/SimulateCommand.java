package io.ashlar.benchmarks.harness.cli;

import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./bench simulate}: the simulators, as subcommands. */
@Command(
    name = "simulate",
    description = "Runs a simulator in virtual time, with exact results.",
    mixinStandardHelpOptions = true)
public final class SimulateCommand implements Callable<Integer> {
  @Spec private @Nullable CommandSpec spec;

  /** Creates the command without simulators. */
  public SimulateCommand() {}

  @Override
  public Integer call() {
    CommandLine self = spec == null ? new CommandLine(this) : spec.commandLine();
    throw new ParameterException(self, "which simulator? " + self.getSubcommands().keySet());
  }
}

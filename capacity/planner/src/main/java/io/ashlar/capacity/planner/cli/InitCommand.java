package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.CapacityModel;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Writes a model to start from. */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = "Writes a model to start from.")
final class InitCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FILE",
      arity = "0..1",
      description = "The file to create (default: ${DEFAULT-VALUE}).",
      defaultValue = "capacity.yaml")
  private Path file = Path.of("capacity.yaml");

  @Option(
      names = "--from",
      paramLabel = "NAME",
      description =
          "A shipped model to copy instead: microblog, microblog-classic, cdn or e-commerce.",
      defaultValue = "starter")
  private String from = "starter";

  @Override
  public Integer call() throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    OutputFile.write(file, CapacityModel.sourceOf(from), StandardOpenOption.CREATE_NEW);
    out.println("wrote " + file + "; next: run " + file);
    out.flush();
    return 0;
  }
}

package io.ashlar.capacity.planner.cli;

import io.ashlar.capacity.planner.InputFileException;
import io.ashlar.capacity.planner.text.Numeral;
import io.ashlar.capacity.planner.text.TextFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The top-level command, which dispatches to its subcommands. */
@Command(
    name = "capacity",
    mixinStandardHelpOptions = true,
    versionProvider = CapacityApp.Version.class,
    description = "Estimates what a system needs: load, storage, machines and money.",
    synopsisSubcommandLabel = "COMMAND",
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:success", "1:an input that cannot be used", "2:wrong usage"})
public final class CapacityApp implements Runnable {
  /** The names of the subcommands, in the order of the help page. */
  private static final List<String> SUBCOMMANDS =
      List.of("run", "explain", "tornado", "forecast", "init", "functions", "usl");

  @Spec private CommandSpec spec = CommandSpec.create();

  /**
   * Runs the command and exits with its code: 0 success, 1 a failure, 2 wrong usage.
   *
   * @param arguments a subcommand with its options, see {@code --help}
   */
  public static void main(String[] arguments) {
    // No option is a date, so skip picocli's date converters, which take 5% of a short run.
    System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
    System.exit(commandLine(arguments).execute(arguments));
  }

  /**
   * Creates the command line. If the arguments begin with a subcommand, only that one is
   * registered, because loading all subcommands takes longer than computing most models.
   */
  static CommandLine commandLine(String... arguments) {
    CommandLine command = new CommandLine(new CapacityApp());
    boolean isKnown = arguments.length > 0 && SUBCOMMANDS.contains(arguments[0]);
    for (String name : isKnown ? List.of(arguments[0]) : SUBCOMMANDS) {
      command.addSubcommand(name, subcommand(name));
    }
    return command
        .registerConverter(int.class, CapacityApp::parseCount)
        .registerConverter(Integer.class, CapacityApp::parseCount)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setExecutionExceptionHandler(CapacityApp::handle);
  }

  private static Object subcommand(String name) {
    return switch (name) {
      case "run" -> new RunCommand();
      case "explain" -> new ExplainCommand();
      case "tornado" -> new TornadoCommand();
      case "forecast" -> new ForecastCommand();
      case "init" -> new InitCommand();
      case "functions" -> new FunctionsCommand();
      case "usl" -> new UslCommand();
      default -> throw new IllegalArgumentException("name=" + name + ", is not a subcommand");
    };
  }

  /** Reads a whole number, such as {@code 10,000} or {@code 1M}. */
  static int parseCount(String text) {
    try {
      return Numeral.parse(text).intValueExact();
    } catch (NumberFormatException | ArithmeticException e) {
      throw new TypeConversionException("'" + text + "' is not a whole number, such as 1,000");
    }
  }

  /**
   * Prints a message for errors that the user can fix. Rethrows other exceptions, which are bugs.
   */
  private static int handle(Exception failure, CommandLine command, CommandLine.ParseResult parsed)
      throws Exception {
    String message =
        switch (failure) {
          case NoSuchFileException missing -> "there is no file " + missing.getFile();
          case FileSystemException unreadable ->
              "cannot read " + unreadable.getFile() + ": " + TextFile.reason(unreadable);
          case IOException unwritable -> TextFile.reason(unwritable);
          case InputFileException _, IllegalArgumentException _ -> failure.getMessage();
          default -> throw failure;
        };
    command.getErr().println(message);
    return 1;
  }

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "which command?");
  }

  /** The version of this library, as the build wrote it into the manifest of its jar. */
  static final class Version implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      String version = CapacityApp.class.getPackage().getImplementationVersion();
      return new String[] {"Ashlar capacity " + (version == null ? "(no jar)" : version)};
    }
  }
}

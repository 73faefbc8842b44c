package io.ashlar.examples.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The prompt of a running example: the launcher's commands, and those of the example. */
public final class Console {
  /** The work of a command. An exception is printed, and the prompt continues. */
  @FunctionalInterface
  public interface Action {
    /** Returns the text to print. The number of arguments fits the command's usage. */
    String run(List<String> arguments) throws Exception;
  }

  /** An example, which starts its nodes and adds its commands. */
  @FunctionalInterface
  public interface Example {
    /** Starts the example, and returns the object that the console closes at its end. */
    Node start(Console console, Launcher launcher, Settings settings) throws Exception;
  }

  private record Command(String usage, String help, Action action) {
    /** The usage is the name, followed by arguments. Brackets mark optional ones. */
    boolean accepts(int count) {
      List<String> words = List.of(usage.split(" "));
      long required = words.stream().skip(1).filter(word -> !word.startsWith("[")).count();
      return count >= required && (count < words.size() || usage.endsWith("..."));
    }
  }

  private final Map<String, Command> commands = new LinkedHashMap<>();
  private final PrintStream out;

  private Console(PrintStream out) {
    this.out = out;
  }

  /**
   * Runs an example, and ends the process. If there are arguments, it performs them as one command,
   * and then ends. Otherwise it runs until {@code quit} or a signal.
   */
  public static void launch(Example example, String... arguments) {
    launch(example, Settings.ofEnvironment(), arguments);
  }

  /** Runs an example with settings other than those of the environment, and ends the process. */
  public static void launch(Example example, Settings settings, String... arguments) {
    BufferedReader in = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    System.exit(run(example, settings, in, System.out, arguments));
  }

  /** Starts an example, performs some commands, ends it, and returns everything that it printed. */
  public static String script(Example example, Settings settings, String... commands) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    BufferedReader in =
        new BufferedReader(new StringReader(String.join("\n", commands) + "\nquit"));
    run(example, settings, in, new PrintStream(printed, true, UTF_8));
    return printed.toString(UTF_8);
  }

  /** Does the work of {@link #launch}, and returns the exit code. */
  @SuppressWarnings("try")
  static int run(
      Example example, Settings settings, BufferedReader in, PrintStream out, String... arguments) {
    Console console = new Console(out);
    try (Launcher launcher = new Launcher(settings)) {
      Runtime.getRuntime().addShutdownHook(new Thread(launcher::close, "end-nodes"));
      try (Node running = example.start(console, launcher, settings)) {
        console.addCommandsOf(launcher);
        if (arguments.length > 0) {
          return console.perform(List.of(arguments));
        }
        console.print("Type help for the commands.");
        console.prompt(in);
        return 0;
      }
    } catch (Exception e) {
      console.print("error: " + explain(e));
      return 1;
    }
  }

  /**
   * Adds a command.
   *
   * @param usage its name and arguments, such as {@code ls [PREFIX]} or {@code kill NODE...}
   */
  public void add(String usage, String help, Action action) {
    commands.put(usage.split(" ", 2)[0], new Command(usage, help, action));
  }

  /** Prints a line. */
  public void print(String line) {
    out.println(line);
    out.flush();
  }

  /** {@return the messages of an exception and of its causes, without repetitions} */
  public static String explain(@Nullable Throwable failure) {
    StringJoiner text = new StringJoiner(": ");
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      // The message of an IOException is often no more than a path.
      String message =
          cause.getMessage() == null || cause instanceof IOException
              ? cause.toString()
              : cause.getMessage();
      if (!(cause instanceof CompletionException) && !text.toString().contains(message)) {
        text.add(message);
      }
    }
    return text.toString();
  }

  private void addCommandsOf(Launcher launcher) {
    add("ps", "lists the nodes and their logs", arguments -> launcher.describe());
    add(
        "kill NODE...",
        "kills nodes, as kill -9 does",
        names -> {
          launcher.kill(names.toArray(String[]::new));
          return "killed";
        });
    add(
        "start NODE...",
        "starts killed nodes again; name a majority if all are down",
        names -> {
          launcher.restart(names.toArray(String[]::new));
          return "started";
        });
    addForNode("suspend", "stops all threads of a node", launcher::suspend, "suspended");
    addForNode("resume", "resumes a suspended node", launcher::resume, "resumed");
    add("help", "lists the commands", arguments -> help());
    add("quit", "ends all nodes", arguments -> "");
  }

  private void addForNode(String name, String help, Consumer<String> action, String result) {
    add(
        name + " NODE",
        help,
        arguments -> {
          action.accept(arguments.get(0));
          return result;
        });
  }

  private String help() {
    return commands.values().stream()
        .map(command -> "  %-22s %s".formatted(command.usage, command.help))
        .collect(Collectors.joining("\n"));
  }

  private void prompt(BufferedReader in) throws IOException {
    while (true) {
      out.print("> ");
      out.flush();
      String line = in.readLine();
      if (line == null) {
        Waits.forever(); // The example was started in the background.
      } else if (line.strip().equals("quit")) {
        return;
      } else if (!line.isBlank()) {
        perform(List.of(line.strip().split("\\s+")));
      }
    }
  }

  private int perform(List<String> words) {
    Command command = commands.get(words.get(0));
    if (command == null || !command.accepts(words.size() - 1)) {
      print(command == null ? "error: the commands are\n" + help() : "error: use " + command.usage);
      return 2;
    }
    try {
      print(command.action.run(words.subList(1, words.size())));
      return 0;
    } catch (Exception e) {
      print("error: " + explain(e));
      return 1;
    }
  }
}

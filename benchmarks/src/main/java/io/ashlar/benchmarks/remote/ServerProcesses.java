package io.ashlar.benchmarks.remote;

import io.ashlar.testkit.process.ChildJvm;
import java.io.Closeable;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.logging.LogManager;

/** Servers in child JVMs, which have the heap size of this JVM and never outlive it. */
public final class ServerProcesses implements Closeable {
  private static final Duration TIME_LIMIT = Duration.ofMinutes(2);

  private final List<ChildJvm> children;

  private ServerProcesses(List<ChildJvm> children) {
    this.children = children;
  }

  /**
   * Starts one process for each list of arguments, and returns when all of them are serving.
   *
   * @param mainClass a class whose main method calls {@link #serve}
   */
  public static ServerProcesses start(Class<?> mainClass, List<List<String>> arguments) {
    // Netty and gRPC log through java.util.logging, which would print between JMH's lines.
    LogManager.getLogManager().reset();
    String[] options =
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(option -> option.startsWith("-Xm") || option.startsWith("--add-"))
            .toArray(String[]::new);
    List<ChildJvm> children = new ArrayList<>();
    for (List<String> words : arguments) {
      children.add(
          ChildJvm.builder(mainClass)
              .jvmArguments(options)
              .arguments(words.toArray(String[]::new))
              .timeLimit(TIME_LIMIT)
              .start());
    }
    children.forEach(child -> child.awaitAcknowledged(1));
    return new ServerProcesses(children);
  }

  /** Runs a server in a child process, until the parent closes the child's standard input. */
  public static void serve(Callable<Closeable> starter) throws Exception {
    // The parent treats the first line of the output as the signal that the server has started.
    PrintStream parent = System.out;
    System.setOut(System.err);
    Closeable server = starter.call();
    parent.println("serving");
    System.in.readAllBytes();
    server.close();
    Runtime.getRuntime().halt(0);
  }

  /** Stops the servers gracefully, and waits until they have exited. */
  @Override
  public void close() {
    children.forEach(ChildJvm::endInput);
    children.forEach(ChildJvm::awaitSuccess);
  }
}

package io.ashlar.benchmarks.suites.capacity;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Measures the command line as a user experiences it: a JVM with default flags, from its start to
 * its end. The flags of the other forks would first touch a heap of a gigabyte.
 */
final class CommandRuns {
  /** Tests set 1, because they do not judge the time. */
  private static final int RUNS = Integer.getInteger("ashlar.capacity.runs", 7);

  private static final double NANOS = 1e9;

  private CommandRuns() {}

  /** Returns the median of the runs in seconds, after one run that fills the disk cache. */
  static double median(List<String> arguments) {
    run(arguments);
    double[] seconds = new double[RUNS];
    for (int i = 0; i < RUNS; i++) {
      long begin = System.nanoTime();
      run(arguments);
      seconds[i] = (System.nanoTime() - begin) / NANOS;
    }
    Arrays.sort(seconds);
    return seconds[RUNS / 2];
  }

  private static void run(List<String> arguments) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add("io.ashlar.capacity.cli.CapacityApp");
    command.addAll(arguments);
    try {
      int code =
          new ProcessBuilder(command)
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.INHERIT)
              .start()
              .waitFor();
      if (code != 0) {
        throw new IllegalStateException(arguments + " ended with " + code);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}

package io.ashlar.benchmarks.harness.load.generator;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A task for the generator's process, as arguments of its command line.
 *
 * @param task the task
 * @param client name of the {@link LoadClient} class
 * @param port port of the server on the loopback interface
 * @param serverPid process of the server
 * @param stage the load; for a ladder, its rate is that of the first step
 * @param boundNanos highest 99th percentile with which a server passes a step; only used by a
 *     ladder
 * @param result file for the JSON
 */
public record GeneratorRequest(
    Task task,
    String client,
    int port,
    long serverPid,
    LoadStage stage,
    long boundNanos,
    Path result) {

  /** Longest time to wait for the last responses of a warm-up or measured stage. */
  static final Duration DRAIN = Duration.ofSeconds(5);

  private static final int ARGUMENTS = 12;

  /** The tasks. */
  public enum Task {
    /** Determine the highest rate after a warm-up. Each step is as long as the measuring time. */
    LADDER,
    /** The same in a third of the time. The result may be a quarter below the highest rate. */
    COARSE_LADDER,
    /** Warm up until the server keeps up, then measure one stage. */
    MEASURE
  }

  /**
   * Returns the longest time that a measurement of the stage takes if the server never keeps up,
   * without the start of the process.
   */
  public static Duration longest(LoadStage stage) {
    long drains = DRAIN.toNanos() * (2 + WarmUp.MAX_FURTHER);
    return Duration.ofNanos(WarmUp.longestNanos(stage) + drains);
  }

  /** Returns the arguments for {@link #parse}. */
  public List<String> toArguments() {
    return List.of(
        task.name(),
        client,
        Integer.toString(port),
        Long.toString(serverPid),
        Double.toString(stage.rate()),
        stage.arrivals().name(),
        Long.toString(stage.seed()),
        Integer.toString(stage.lines()),
        Long.toString(stage.warmUpNanos()),
        Long.toString(stage.measuringNanos()),
        Long.toString(boundNanos),
        result.toString());
  }

  /**
   * Returns the request in the given arguments.
   *
   * @throws IllegalArgumentException if {@link #toArguments} did not create them
   */
  static GeneratorRequest parse(List<String> arguments) {
    if (arguments.size() != ARGUMENTS) {
      throw new IllegalArgumentException(
          "arguments=" + arguments.size() + ", must be " + ARGUMENTS + ": " + arguments);
    }
    return new GeneratorRequest(
        Task.valueOf(arguments.get(0)),
        arguments.get(1),
        Integer.parseInt(arguments.get(2)),
        Long.parseLong(arguments.get(3)),
        new LoadStage(
            Double.parseDouble(arguments.get(4)),
            Arrivals.valueOf(arguments.get(5)),
            Long.parseLong(arguments.get(6)),
            Integer.parseInt(arguments.get(7)),
            Long.parseLong(arguments.get(8)),
            Long.parseLong(arguments.get(9))),
        Long.parseLong(arguments.get(10)),
        Path.of(arguments.get(11)));
  }
}

package io.ashlar.examples.simulators.overload;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code ./examples/simulators/start overload}: shows whether a client with given retry settings
 * recovers from an overload.
 */
@Command(
    name = "overload",
    mixinStandardHelpOptions = true,
    version = "Ashlar resilience",
    sortOptions = false,
    description = {
      "Shows whether clients with your retry settings recover from an overload.",
      "",
      "Simulates a service with a queue and clients with a time limit, in virtual time: with one"
          + " attempt, with your retries but no budget, and with your settings. Examples of times:"
          + " 10ms, 5s, 2m. Loads are shares of the service's capacity, such as 0.7."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the clients recover",
      "1:they do not, or the picture could not be written",
      "2:invalid arguments"
    })
public final class OverloadCommand implements Callable<Integer> {

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--workers",
      defaultValue = "10",
      paramLabel = "N",
      description = "Number of concurrent requests of the service; default: ${DEFAULT-VALUE}.")
  private int workers;

  @Option(
      names = "--service-time",
      defaultValue = "10ms",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Mean service time; default: ${DEFAULT-VALUE}.")
  private Duration serviceTime = Duration.ZERO;

  @Option(
      names = "--load",
      defaultValue = "0.7",
      paramLabel = "SHARE",
      description = "Requests as a share of the capacity; default: ${DEFAULT-VALUE}.")
  private double load;

  @Option(
      names = "--surge",
      defaultValue = "2.5",
      paramLabel = "SHARE",
      description = "The same during the overload; default: ${DEFAULT-VALUE}.")
  private double surge;

  @Option(
      names = "--surge-begin",
      defaultValue = "30s",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Start of the overload; default: ${DEFAULT-VALUE}.")
  private Duration surgeBegin = Duration.ZERO;

  @Option(
      names = "--surge-length",
      defaultValue = "10s",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Length of the overload; default: ${DEFAULT-VALUE}.")
  private Duration surgeLength = Duration.ZERO;

  @Option(
      names = "--length",
      defaultValue = "3m",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Length of the simulation; default: ${DEFAULT-VALUE}.")
  private Duration length = Duration.ZERO;

  @Option(
      names = "--timeout",
      defaultValue = "500ms",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Time limit of each attempt; default: ${DEFAULT-VALUE}.")
  private Duration timeout = Duration.ZERO;

  @Option(
      names = "--attempts",
      defaultValue = "3",
      paramLabel = "N",
      description = "Attempts per request, including the first; default: ${DEFAULT-VALUE}.")
  private int attempts;

  @Option(
      names = "--backoff",
      defaultValue = "full:100ms:5s",
      converter = BackoffConverter.class,
      paramLabel = "KIND",
      description =
          "none, fixed:WAIT, or exponential, full, equal or decorrelated (kinds of jitter) with"
              + " :FIRST:MOST; default: ${DEFAULT-VALUE}.")
  private Waits backoff = Policies.Retries.OFF.waits();

  @Option(
      names = "--budget",
      defaultValue = "successes",
      paramLabel = "PAYER",
      description =
          "What pays for retries: successes, requests or none; default: ${DEFAULT-VALUE}.")
  private Payment budget = Payment.NONE;

  @Option(
      names = "--budget-share",
      defaultValue = "0.1",
      paramLabel = "SHARE",
      description =
          "Share of a retry that each payment adds to the budget; default: ${DEFAULT-VALUE}.")
  private double budgetShare;

  @Option(
      names = "--budget-capacity",
      defaultValue = "100",
      paramLabel = "N",
      description = "Maximum number of retries in the budget; default: ${DEFAULT-VALUE}.")
  private int budgetCapacity;

  @Option(
      names = "--breaker",
      converter = DurationConverter.class,
      paramLabel = "WINDOW",
      description = "Adds a circuit breaker with a window of this length.")
  private Optional<Duration> breaker = Optional.empty();

  @Option(
      names = "--breaker-failures",
      defaultValue = "0.5",
      paramLabel = "SHARE",
      description = "Share of failures that opens the circuit; default: ${DEFAULT-VALUE}.")
  private double breakerFailures;

  @Option(
      names = "--breaker-wait",
      defaultValue = "5s",
      converter = DurationConverter.class,
      paramLabel = "TIME",
      description = "Time until the first probe; default: ${DEFAULT-VALUE}.")
  private Duration breakerWait = Duration.ZERO;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "Limits the attempts per second (token bucket).")
  private Optional<Integer> rate = Optional.empty();

  @Option(
      names = "--max-concurrent",
      paramLabel = "N",
      description = "Limits the number of concurrent attempts (bulkhead).")
  private Optional<Integer> maxConcurrent = Optional.empty();

  @Option(
      names = "--seed",
      defaultValue = "1",
      paramLabel = "N",
      description = "Seed of all random numbers; default: ${DEFAULT-VALUE}.")
  private long seed;

  @Option(names = "--svg", paramLabel = "FILE", description = "Writes a picture to this file.")
  private Optional<Path> svg = Optional.empty();

  private OverloadCommand() {}

  private static final class DurationConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String value) {
      return Span.parse(value);
    }
  }

  private static final class BackoffConverter implements ITypeConverter<Waits> {
    @Override
    public Waits convert(String value) {
      return Waits.parse(value);
    }
  }

  /** {@return the command, which can be run or added to another one} */
  public static CommandLine commandLine() {
    return new CommandLine(new OverloadCommand()).setCaseInsensitiveEnumValuesAllowed(true);
  }

  /**
   * Runs the simulations, prints the table and draws the picture.
   *
   * @return the exit code
   */
  @Override
  public Integer call() {
    List<Trial> trials = trials();
    PrintWriter out = spec.commandLine().getOut();
    out.print(OverloadTable.render(trials));
    OverloadRun run = trials.getLast().run();
    boolean recovers = run.recoverySecond().isPresent();
    out.printf(
        "%nYour clients %s.%n",
        recovers ? "recover" : "do not recover: their retries may keep the overload going");
    out.flush();
    boolean drawn = svg.isEmpty() || tryDraw(svg.get(), trials);
    return recovers && drawn ? 0 : 1;
  }

  private List<Trial> trials() {
    List<Trial> trials = new ArrayList<>();
    Policies yours = policies();
    try {
      OverloadScenario scenario =
          new OverloadScenario(
              new Service(workers, serviceTime),
              new Demand(load, surge, surgeBegin, surgeLength),
              length,
              seed);
      // Creates each client once, so that invalid numbers are rejected before minutes of
      // simulation.
      VirtualScheduler time = new VirtualScheduler();
      yours.in(new World(time, time, Chance.of(seed, 0)));
      for (Policies policies : compared(yours)) {
        String name = policies.equals(yours) ? "yours: " + policies.text() : policies.text();
        trials.add(new Trial(name, OverloadSimulation.run(scenario, policies::in)));
      }
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    return trials;
  }

  private boolean tryDraw(Path file, List<Trial> trials) {
    try {
      Files.writeString(file, OverloadSvg.render("After the overload", trials));
      return true;
    } catch (IOException e) {
      spec.commandLine().getErr().println(file + " cannot be written: " + e);
      return false;
    }
  }

  private Policies policies() {
    return new Policies(
        timeout,
        new Policies.Retries(attempts, backoff, budget, budgetShare, budgetCapacity),
        breaker.map(window -> new Policies.Breaker(window, breakerFailures, breakerWait)),
        rate,
        maxConcurrent);
  }

  /** Returns the clients to compare, with the user's own as the last one and without duplicates. */
  private List<Policies> compared(Policies yours) {
    List<Policies> all = new ArrayList<>();
    all.add(Policies.timeoutOnly(timeout));
    Policies withoutBudget = Policies.retriesOnly(timeout, yours.retries());
    if (attempts > 1 && !isEquivalent(yours, withoutBudget)) {
      all.add(withoutBudget);
    }
    all.add(yours);
    return all;
  }

  /** Returns whether the user's client is the same as the one with only unbudgeted retries. */
  private static boolean isEquivalent(Policies yours, Policies withoutBudget) {
    return yours.retries().payment() == Payment.NONE && yours.unpaid().equals(withoutBudget);
  }
}

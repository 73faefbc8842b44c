package io.ashlar.examples.simulators.balancing;

import io.ashlar.loadbalancer.policy.Policies;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./examples/simulators/start balancing}: which policy suits a load? */
@Command(
    name = "balancing",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Shows which balancing policy suits your load.",
      "",
      "It runs the policies in virtual time in front of simulated servers. The oracle knows all"
          + " queues and speeds, so no policy can be better.",
      "",
      "Comparing all policies takes a few minutes. Use --policy or --seeds for a quicker result."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:done", "1:the picture could not be written", "2:wrong usage"})
public final class BalancingCommand implements Callable<Integer> {
  private static final String ORACLE = "oracle";

  /** The policy that needs a probe. */
  private static final String PREQUAL = "prequal";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--servers",
      defaultValue = "20",
      paramLabel = "N",
      description = "Servers, each of which serves one call at a time; default: ${DEFAULT-VALUE}.")
  private int servers;

  @Option(
      names = "--service-millis",
      defaultValue = "10",
      paramLabel = "N",
      description = "The mean service time; default: ${DEFAULT-VALUE}.")
  private int serviceMillis;

  @Option(
      names = "--service-times",
      defaultValue = "exponential",
      paramLabel = "KIND",
      description =
          "The distribution of service times: ${COMPLETION-CANDIDATES}; default: ${DEFAULT-VALUE}.")
  private ServiceTimes serviceTimes = ServiceTimes.EXPONENTIAL;

  @Option(
      names = "--troubled",
      defaultValue = "2",
      paramLabel = "N",
      description = "Servers that are slow or reject calls; default: ${DEFAULT-VALUE}.")
  private int troubled;

  @Option(
      names = "--slowdown",
      defaultValue = "10",
      paramLabel = "FACTOR",
      description =
          "The factor by which their calls take longer; 0 if they reject calls; default:"
              + " ${DEFAULT-VALUE}.")
  private double slowdown;

  @Option(
      names = "--recovery",
      paramLabel = "SECONDS",
      description = "The time of their recovery, from the start of the warm-up; default: never.")
  private Optional<Integer> recovery = Optional.empty();

  @Option(
      names = "--load",
      defaultValue = "0.9",
      paramLabel = "SHARE",
      description = "The share of the servers' capacity that is used; default: ${DEFAULT-VALUE}.")
  private double load;

  @Option(
      names = "--arrivals",
      defaultValue = "poisson",
      paramLabel = "KIND",
      description = "The times between calls: ${COMPLETION-CANDIDATES}; default: ${DEFAULT-VALUE}.")
  private Arrivals arrivals = Arrivals.POISSON;

  @Option(
      names = "--balancers",
      defaultValue = "1,20",
      split = ",",
      paramLabel = "N",
      description = "Independent balancers, one or more numbers; default: ${DEFAULT-VALUE}.")
  private List<Integer> balancers = List.of();

  @Option(
      names = "--policy",
      split = ",",
      paramLabel = "NAME",
      description = "The policies, or oracle; default: all.")
  private List<String> policies = List.of();

  @Option(
      names = "--warm-up",
      defaultValue = "20",
      paramLabel = "SECONDS",
      description = "The time before calls count; default: ${DEFAULT-VALUE}.")
  private int warmUp;

  @Option(
      names = "--length",
      defaultValue = "60",
      paramLabel = "SECONDS",
      description = "The time in which calls count; default: ${DEFAULT-VALUE}.")
  private int length;

  @Option(
      names = "--seeds",
      defaultValue = "20",
      paramLabel = "N",
      description = "The number of simulations of each policy; default: ${DEFAULT-VALUE}.")
  private int seeds;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Draw a picture of the latencies into this file.")
  private Optional<Path> svg = Optional.empty();

  private BalancingCommand() {}

  /** Returns the command, which can be run or added to another one. */
  public static CommandLine commandLine() {
    return new CommandLine(new BalancingCommand()).setCaseInsensitiveEnumValuesAllowed(true);
  }

  @Override
  public Integer call() {
    List<Trial> trials = new ArrayList<>();
    List<String> names = policies.isEmpty() ? allPolicies() : policies;
    TrialTable table = new TrialTable(names);
    try {
      for (int count : balancers) {
        Scenario scenario = scenario(count);
        for (String policy : names) {
          Trial trial = new Trial(policy, run(policy, scenario));
          print(trials.isEmpty() ? table.head() + System.lineSeparator() : "", table.row(trial));
          trials.add(trial);
        }
      }
    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    return svg.isEmpty() || tryDraw(svg.get(), trials) ? 0 : 1;
  }

  /** Prints each row as soon as it is known, which also shows the progress. */
  private void print(String head, String row) {
    spec.commandLine().getOut().println(head + row);
    spec.commandLine().getOut().flush();
  }

  private static List<String> allPolicies() {
    List<String> names = new ArrayList<>(Policies.names());
    names.add(ORACLE);
    return names;
  }

  private Scenario scenario(int balancerCount) {
    if (troubled < 0 || troubled > servers) {
      throw new IllegalArgumentException(
          "--troubled=" + troubled + ", must be from 0 to --servers=" + servers);
    }
    Duration end = Duration.ofSeconds(recovery.orElse(warmUp + length));
    Episode trouble = new Episode(Duration.ZERO, end, slowdown);
    Duration time = Duration.ofMillis(serviceMillis);
    List<ServerModel> models = new ArrayList<>();
    for (int i = 0; i < servers; i++) {
      models.add(new ServerModel(time, serviceTimes, i < troubled ? List.of(trouble) : List.of()));
    }
    return new Scenario(
        models,
        load,
        arrivals,
        balancerCount,
        Duration.ofSeconds(warmUp),
        Duration.ofSeconds(length),
        1);
  }

  private PolicyRun run(String policy, Scenario scenario) {
    return switch (policy) {
      case ORACLE -> PolicySimulation.oracle(scenario, seeds);
      case PREQUAL ->
          PolicySimulation.run(
              scenario, seeds, (options, probe) -> options.policy(Policies.prequal(probe)));
      default ->
          PolicySimulation.run(
              scenario, seeds, (options, probe) -> options.policy(Policies.named(policy)));
    };
  }

  private boolean tryDraw(Path file, List<Trial> trials) {
    String scenario =
        String.format(
            Locale.ROOT,
            "%d servers, %s, %d ms; %d of them %s; load %.0f %%; %d seeds of %d s",
            servers,
            serviceTimes.name().toLowerCase(Locale.ROOT).replace('_', '-'),
            serviceMillis,
            troubled,
            slowdown == 0 ? "reject calls" : (slowdown + " times slower").replace(".0 ", " "),
            100 * load,
            seeds,
            length);
    try {
      Files.writeString(file, TrialSvg.render("Latency by policy", scenario, trials));
      return true;
    } catch (IOException e) {
      spec.commandLine().getErr().println(file + " cannot be written: " + e);
      return false;
    }
  }
}

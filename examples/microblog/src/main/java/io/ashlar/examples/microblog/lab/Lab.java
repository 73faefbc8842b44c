package io.ashlar.examples.microblog.lab;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.launcher.Waits;
import io.ashlar.examples.microblog.node.Instance;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The whole system on one machine, with its load, its checker and its control room. */
public final class Lab implements Node {
  /** The number of consecutive ports that the lab needs, starting at {@code PORT}. */
  public static final int PORTS = Deployment.PORTS;

  private final Deployment deployment;

  private final Consumer<String> out;
  private final Population population;
  private final Traffic traffic;
  private final Checker checker;
  private final ExperimentRunner experiments;
  private final ControlRoom room;
  private final Duration faultDuration;
  private final int seed;
  private final Random random;

  /** Starts everything, and prints the progress. */
  public Lab(Launcher launcher, Settings settings, Consumer<String> out) throws IOException {
    this.out = out;
    int load = settings.text("LOAD", "").equals("0") ? 0 : settings.number("LOAD", 20, 1_000);
    int fans = settings.number("FANS", 100_000, 200_000);
    faultDuration = settings.seconds("FAULT_SECONDS", 8);
    seed = settings.number("SEED", 1 + new Random().nextInt(1_000_000), Integer.MAX_VALUE);
    random = new Random(seed);

    deployment = new Deployment(launcher, settings, out);
    new Maintenance(deployment).resume();
    out.accept("Loading the sample users.");
    Client longTimeoutClient = new Client(deployment.site(), settings.timeout());
    population = new Population(deployment::shards, deployment.store, fans);
    population.load(longTimeoutClient);
    traffic = new Traffic(new Client(deployment.site(), deployment.timeouts.lease()), population);
    checker =
        new Checker(
            longTimeoutClient,
            Population.CHECKED,
            Population.CHECKING,
            population::tokenOf,
            deployment.timeouts.delivery());
    if (load > 0) {
      traffic.start(load);
      checker.start();
    }
    experiments =
        new ExperimentRunner(
            deployment, population, longTimeoutClient, traffic, checker, faultDuration);
    room = new ControlRoom(deployment, experiments, traffic, checker);
  }

  /** Starts the lab, and adds its commands to a prompt. */
  public static Node start(Console console, Launcher launcher, Settings settings)
      throws IOException {
    Lab lab = new Lab(launcher, settings, console::print);
    console.add(
        "try EXPERIMENT [TARGET]",
        "presses a button, such as try kill or try database db2",
        args -> lab.run(args.get(0), args.size() > 1 ? args.get(1) : ""));
    console.add(
        "chaos [OPERATIONS] [FAULTS]",
        "overlaps them, such as chaos add kill,wipe or chaos all all",
        lab::chaos);
    console.add(
        "break [MINUTES] [instances]",
        "injects random faults, perhaps only into instances",
        lab::breakAtRandom);
    console.add(
        "check", "reads the checker's feeds to their end, and the old data", args -> lab.audit());
    console.add(
        "threshold FOLLOWERS",
        "sets from where posts are pulled: 0 to infinity",
        args -> lab.setThreshold(args.get(0)));
    console.add(
        "audience FILE",
        "adds the benchmark's users, and writes their tokens",
        args -> {
          lab.deployment.requireService();
          return "written " + Files.write(Path.of(args.get(0)), lab.population.loadAudience());
        });
    console.print(
        "The site: "
            + lab.site()
            + " (sign up, or log in as ada with "
            + Population.PASSWORD
            + ")");
    console.print("Break it: " + lab.controlRoom());
    return lab;
  }

  /** {@return the address of the site} */
  public URI site() {
    return deployment.site();
  }

  /** {@return the address of the control room} */
  public URI controlRoom() {
    return URI.create("http://localhost:" + deployment.controlPort());
  }

  /** Runs an experiment, and returns its report. The target may be empty. */
  public String run(String experiment, String target) {
    return experiments.prepare(Experiment.parse(experiment), target).get();
  }

  /**
   * Runs every combination of the given operations and faults. Without arguments, runs one random
   * pair.
   */
  public String chaos(List<String> arguments) {
    if (arguments.isEmpty()) {
      return run(Experiment.CHAOS.id(), "");
    }
    List<Experiment> operations = Experiment.parseSeveral(arguments.get(0), Experiment.OPERATIONS);
    List<Experiment> faults =
        Experiment.parseSeveral(arguments.size() > 1 ? arguments.get(1) : "all", Experiment.FAULTS);
    // In this order, each removal undoes the addition before it.
    for (Experiment fault : faults) {
      operations.forEach(operation -> out.accept(experiments.runPair(operation, fault)));
    }
    return "pairs without a loss: " + operations.size() * faults.size();
  }

  private String setThreshold(String followers) {
    deployment.operationsOfLeader().setPullThreshold(Instance.parseThreshold(followers));
    return "the threshold is " + followers;
  }

  /** Injects random faults, one at a time. The arguments are those of the command {@code break}. */
  public String breakAtRandom(List<String> arguments) {
    String minutes = arguments.isEmpty() ? "0" : arguments.get(0);
    boolean onlyInstances = arguments.size() > 1;
    if (!minutes.matches("[0-9]{1,4}(\\.[0-9]+)?")
        || (onlyInstances && !arguments.get(1).equals("instances"))) {
      throw new IllegalArgumentException("use break [MINUTES] [instances]");
    }
    deployment.requireService();
    out.accept("EXAMPLE_SEED=" + seed);
    experiments.writeOldData();
    long start = System.nanoTime();
    Traffic.Totals before = traffic.totals();
    Map<String, Integer> counts = new TreeMap<>();
    do {
      List<Experiment> choices = onlyInstances ? Experiment.OF_INSTANCES : Experiment.FAULTS;
      Experiment experiment = choices.get(random.nextInt(choices.size()));
      List<String> targets =
          experiment == Experiment.DATABASE ? deployment.databases() : deployment.instances();
      out.accept(run(experiment.id(), targets.get(random.nextInt(targets.size()))));
      counts.merge(experiment.id(), 1, Integer::sum);
      Waits.sleep(faultDuration.multipliedBy(50 + random.nextInt(100)).dividedBy(100));
    } while (Waits.secondsSince(start) < 60 * Double.parseDouble(minutes));
    return "faults: " + counts + "\n" + traffic.totals().since(before) + "\n" + audit();
  }

  /** Returns the verdict on new and old data, or throws if anything is lost or duplicated. */
  public String audit() {
    deployment.requireService();
    return experiments.audit();
  }

  @Override
  public void close() {
    room.close();
    checker.close();
    traffic.close();

    deployment.close();
  }
}

package io.ashlar.examples.tuning;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import jdk.jfr.Recording;

/**
 * Measures all steps. Each round runs every step once, so a change in the machine's speed affects
 * all steps equally. An extra first round records the profiles and warms up the JVM.
 */
final class Lab {
  /**
   * The size of the experiment.
   *
   * @param customers the number of customers whose pages are requested
   * @param settle the duration of the warm-up load before each measurement, which fills the pool
   *     and the cache
   */
  record Plan(int customers, int connections, int rounds, Duration settle, Duration time) {}

  private record Run(
      long requests, double seconds, double p99Millis, long roundTrips, List<String> gcLog) {
    double perSecond() {
      return requests / seconds;
    }
  }

  private final Database database;
  private final Load load;
  private final Plan plan;
  private final Path report;
  private final Map<Step, List<Run>> runs = new EnumMap<>(Step.class);
  private final StringBuilder plans = new StringBuilder();

  Lab(Database database, Load load, Plan plan, Path report) {
    this.database = database;
    this.load = load;
    this.plan = plan;
    this.report = report;
  }

  /** Writes the flame graphs and {@code results.md}, and returns the latter. */
  String run(Consumer<String> progress) throws IOException, SQLException {
    Files.createDirectories(report);
    List<Step> steps = new ArrayList<>(List.of(Step.values()));
    // Run the fast steps first, because they warm up the JIT compiler the most.
    steps.sort(Comparator.reverseOrder());
    try (GcLog gcLog = new GcLog(report.resolve("gc.log"))) {
      for (Step step : steps) {
        progress.accept("profiling step " + step.number);
        profile(step);
      }
      for (int round = 1; round <= plan.rounds(); round++) {
        progress.accept("measuring, round " + round + " of " + plan.rounds());
        for (Step step : steps) {
          runs.computeIfAbsent(step, any -> new ArrayList<>()).add(measure(step, gcLog));
        }
      }
    }
    String results = table() + plans + gcExcerpt(Step.NO_LOCK) + gcExcerpt(Step.LESS_GARBAGE);
    Files.writeString(report.resolve("results.md"), results);
    return results;
  }

  /** Runs the load, waits for the requests that it has abandoned, and returns its p99 in ms. */
  private double load(HistoryService service, Duration time) throws IOException {
    double p99Millis = load.run(service.url(), plan.customers(), plan.connections(), time);
    service.awaitIdle();
    return p99Millis;
  }

  private void profile(Step step) throws IOException, SQLException {
    try (HistoryService service = new HistoryService(step, database)) {
      if (!step.has(Step.JOIN)) {
        plans.insert(
            0,
            "\nEXPLAIN ANALYZE in step "
                + step.number
                + ":\n\n```text\n"
                + database.explain()
                + "\n```\n");
      } else {
        load(service, plan.time());
      }
      Recording recording = step.profile.start();
      load(service, plan.time());
      String title = "Step " + step.number + ", " + step.change + ": " + step.profile.meaning;
      Files.writeString(
          report.resolve("step-" + step.number + ".svg"), Profile.stop(recording).toSvg(title));
    }
  }

  /**
   * Measures from one idle moment to the next, and lets the service count the requests. A load
   * generator omits those in flight when it stops, which in the slowest step are much of the work.
   */
  private Run measure(Step step, GcLog gcLog) throws IOException, SQLException {
    try (HistoryService service = new HistoryService(step, database)) {
      load(service, plan.settle());
      long served = service.served();
      long roundTrips = database.roundTrips();
      int gcLines = gcLog.lines().size();
      long start = System.nanoTime();
      double p99Millis = load(service, plan.time());
      double seconds = (System.nanoTime() - start) / 1e9;
      return new Run(
          service.served() - served,
          seconds,
          p99Millis,
          database.roundTrips() - roundTrips,
          gcLog.lines().stream().skip(gcLines).toList());
    }
  }

  private List<Run> byThroughput(Step step) {
    return runs.getOrDefault(step, List.of()).stream()
        .sorted(Comparator.comparingDouble(Run::perSecond))
        .toList();
  }

  private Run median(Step step) {
    return byThroughput(step).get(plan.rounds() / 2);
  }

  private String table() {
    StringBuilder table =
        new StringBuilder(
            "| step | change | requests/s | slowest to fastest round | times step 0 | p99, ms | round trips per request |\n|--:|---|--:|--:|--:|--:|--:|\n");
    for (Step step : Step.values()) {
      Run result = median(step);
      table.append(
          String.format(
              Locale.ROOT,
              "| %d | %s | %,.0f | %,.0f to %,.0f | %,.1f | %s | %.1f |\n",
              step.number,
              step.change,
              result.perSecond(),
              byThroughput(step).get(0).perSecond(),
              byThroughput(step).get(plan.rounds() - 1).perSecond(),
              result.perSecond() / median(Step.BASELINE).perSecond(),
              p99(step),
              (double) result.roundTrips() / result.requests()));
    }
    Runtime runtime = Runtime.getRuntime();
    return table
        + "\nThe median of %d rounds; %d connections from %s; JDK %d; %d cores.\n"
            .formatted(
                plan.rounds(),
                plan.connections(),
                load,
                Runtime.version().feature(),
                runtime.availableProcessors());
  }

  /** Omits the two slow steps, in which the load ends before the slowest requests do. */
  private String p99(Step step) {
    return step.has(Step.JOIN) ? String.format(Locale.ROOT, "%,.0f", median(step).p99Millis()) : "";
  }

  private String gcExcerpt(Step step) {
    Run run = median(step);
    return String.format(
        Locale.ROOT,
        "\nThe GC log in step %d, with %,d KB of garbage per request:\n\n```text\n%s\n```\n",
        step.number,
        GcLog.freedBytes(run.gcLog()) / 1_000 / Math.max(1, run.requests()),
        String.join("\n", run.gcLog().stream().limit(3).toList()));
  }
}

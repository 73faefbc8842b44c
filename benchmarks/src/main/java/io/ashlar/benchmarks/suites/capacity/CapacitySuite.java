package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.benchmarks.harness.Case;
import io.ashlar.benchmarks.harness.Metric;
import io.ashlar.benchmarks.harness.Subject;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.jmh.Contender;
import io.ashlar.benchmarks.harness.jmh.CountCase;
import io.ashlar.benchmarks.harness.jmh.JmhCase;
import io.ashlar.benchmarks.harness.jmh.Versions;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * The cases for the capacity module. No other library does the same on the JVM, so the goals are
 * absolute.
 */
public final class CapacitySuite {
  private static final String NAME = "capacity";
  private static final String PEER = "ashlar";
  private static final Duration WARM_UP = Duration.ofSeconds(3);

  /** A quick run compares systems, and there is none to compare with. */
  private static final Set<String> NOT_IN_A_QUICK_RUN = Set.of();

  private final Subject ours;

  private CapacitySuite(Versions versions) {
    ours = Subject.ours("ashlar", "Ashlar", versions.of(NAME, PEER, "ashlar-capacity"));
  }

  /** Returns the suite, with the version on its class path. */
  public static Suite suite(Versions versions) {
    CapacitySuite suite = new CapacitySuite(versions);
    return new Suite(
        NAME,
        "capacity planning: estimates, queues and fits, with absolute goals",
        List.of(suite.fit(), suite.queueing(), suite.outputs(), suite.start()),
        "usl-fit",
        NOT_IN_A_QUICK_RUN);
  }

  private Case fit() {
    return new JmhCase(
        NAME,
        "usl-fit",
        "a load test of 32 points fitted by three laws, the best chosen, with bootstrap intervals;"
            + " 1 thread; floor 50 ms",
        CapacityBenchmark.class.getName() + ".fit",
        CapacityConformance.class.getName(),
        1,
        List.of(),
        WARM_UP,
        List.of(),
        List.of(contender(CapacityWork.class)));
  }

  private Case queueing() {
    return counted(
        "queueing",
        "the largest relative difference of Erlang's and queueing formulas from Octave's values, in"
            + " billionths; floor 1",
        QueueingError.class,
        Metric.lowerIsBetter(QueueingError.ERROR, "1e-9").withResolution(1e-6).asExact());
  }

  private Case outputs() {
    return counted(
        "outputs",
        "`run microblog` with text, workbook, report, Markdown, JSON and pictures, from the start of"
            + " its JVM to its end, default flags, the median of seven; floor 3 s",
        CommandOutputs.class,
        Metric.lowerIsBetter(CommandStart.TIME, "s"));
  }

  private Case start() {
    return counted(
        "start",
        "`run microblog --summary` from the start of its JVM to its end, default flags, the median"
            + " of seven; floor 0.6 s",
        CommandStart.class,
        Metric.lowerIsBetter(CommandStart.TIME, "s"));
  }

  private Case counted(
      String name, String title, Class<? extends Counting> counting, Metric metric) {
    return new CountCase(
        NAME,
        name,
        title,
        counting.getName(),
        CapacityConformance.class.getName(),
        "fork",
        List.of(),
        List.of(metric),
        List.of(contender(CapacityWork.class)));
  }

  private Contender contender(Class<?> adapter) {
    return new Contender(ours, adapter.getName(), PEER);
  }
}

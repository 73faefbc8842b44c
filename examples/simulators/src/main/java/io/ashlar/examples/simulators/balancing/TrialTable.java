package io.ashlar.examples.simulators.balancing;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Trials as lines of a table for a terminal. */
final class TrialTable {
  private final int nameWidth;

  /** Creates a table for some policies. */
  TrialTable(List<String> policies) {
    this.nameWidth = policies.stream().mapToInt(String::length).max().orElse(1);
  }

  String head() {
    return " ".repeat(nameWidth)
        + "  balancers    P50 ms    P99 ms  P99.9 ms  rejected   busy: least  most  fairness";
  }

  String row(Trial trial) {
    PolicyRun run = trial.run();
    return String.format(
        Locale.ROOT,
        "%-" + nameWidth + "s  %9d  %8s  %8s  %8s  %6.2f %%       %3.0f %%  %3.0f %%     %5.3f",
        trial.policy(),
        run.scenario().balancers(),
        millis(run.latency(0.5)),
        millis(run.latency(0.99)),
        millis(run.latency(0.999)),
        100 * run.failedShare(),
        100 * utilizations(run).min().orElseThrow(),
        100 * utilizations(run).max().orElseThrow(),
        run.fairness());
  }

  private static DoubleStream utilizations(PolicyRun run) {
    return IntStream.range(0, run.scenario().servers().size()).mapToDouble(run::utilization);
  }

  private static String millis(Duration latency) {
    double millis = latency.toNanos() / 1e6;
    return String.format(Locale.ROOT, millis < 10 ? "%.1f" : "%.0f", millis);
  }
}

package io.ashlar.capacity.cli;

import io.ashlar.capacity.reliability.Availability;
import io.ashlar.capacity.reliability.ErrorBudget;
import io.ashlar.capacity.text.NumberFormatter;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the downtime that an objective allows. */
@Command(
    name = "slo",
    mixinStandardHelpOptions = true,
    description = "Prints the downtime that an availability allows, and whether parts reach it.")
final class SloCommand implements Runnable {
  /** The share by which rounding errors may let the parts miss an objective that they meet. */
  private static final double NOISE = 1e-9;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "PERCENT", description = "The objective, such as 99.9.")
  private double objective;

  @Option(
      names = "--parts",
      split = ",",
      paramLabel = "PERCENT",
      description = "Availabilities of the parts that every request needs.")
  private List<Double> parts = new ArrayList<>();

  @Override
  public void run() {
    PrintWriter out = spec.commandLine().getOut();
    Availability promised = Availability.ofPercent(objective);
    Availability chain = Availability.series(parts.stream().map(Availability::ofPercent).toList());
    for (int days : new int[] {1, 7, 30, 365}) {
      ErrorBudget budget = new ErrorBudget(promised, Duration.ofDays(days));
      out.printf(
          Locale.ROOT,
          "%-9s %10s%n",
          days + (days == 1 ? " day" : " days"),
          NumberFormatter.seconds(budget.allowed().toNanos() / 1e9));
    }
    if (!parts.isEmpty()) {
      out.println(
          "In series, the parts ("
              + parts.stream()
                  .map(part -> NumberFormatter.percent(part) + " %")
                  .collect(Collectors.joining(", "))
              + ") reach "
              + chain
              + " together: "
              + (chain.unavailability() <= promised.unavailability() * (1 + NOISE)
                  ? "enough."
                  : "too little."));
    }
    out.flush();
  }
}

package io.ashlar.examples.simulators.balancing;

import io.ashlar.loadbalancer.hash.KeyOwner;
import io.ashlar.loadbalancer.hash.Placement;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * One row of the table: how evenly a kind of placement distributes keys among equal nodes. Each
 * statistic has one value for each trial, and the trials differ in the names of the nodes.
 *
 * @param name the name of the placement
 * @param deviation standard deviation of the shares over their mean
 * @param peak largest share over the mean
 * @param least smallest share over the mean
 * @param moved share of keys that get another owner when a node leaves
 * @param needlessly share of keys that move between two nodes that both remain
 */
record BalanceRow(
    String name,
    DoubleSummaryStatistics deviation,
    DoubleSummaryStatistics peak,
    DoubleSummaryStatistics least,
    DoubleSummaryStatistics moved,
    DoubleSummaryStatistics needlessly) {
  static final String HEAD =
      String.format(
          "%-27s %-21s  %5s   %5s   %10s   %10s%n%-27s %-21s  %5s   %5s   %10s   %10s",
          "",
          "stddev/mean",
          "peak",
          "least",
          "moved when",
          "of these", //
          "placement",
          "mean (range)",
          "/mean",
          "/mean",
          "one leaves",
          "needlessly");

  BalanceRow(String name) {
    this(
        name,
        new DoubleSummaryStatistics(),
        new DoubleSummaryStatistics(),
        new DoubleSummaryStatistics(),
        new DoubleSummaryStatistics(),
        new DoubleSummaryStatistics());
  }

  /** Measures a kind of placement over several trials. */
  static BalanceRow of(
      String name,
      int nodes,
      int trials,
      Function<List<KeyOwner<String>>, Placement<String>> placement) {

    BalanceRow row = new BalanceRow(name);
    for (int trial = 0; trial < trials; trial++) {
      List<KeyOwner<String>> all = nodes(nodes, trial);
      List<KeyOwner<String>> others = new ArrayList<>(all);
      others.remove(trial % nodes);
      Placement<String> before = placement.apply(all);
      KeyDistribution balance = RingAnalyzer.balance(before);
      KeyMovement migration = RingAnalyzer.migration(before, placement.apply(others));
      row.deviation.accept(balance.deviation());
      row.peak.accept(balance.peak());
      row.least.accept(balance.least());
      row.moved.accept(migration.moved());
      row.needlessly.accept(migration.movedNeedlessly());
    }
    return row;
  }

  /** Returns equal nodes, with different names in each trial. */
  static List<KeyOwner<String>> nodes(int count, int trial) {
    String prefix = trial == 0 ? "node-" : "trial-" + trial + "-node-";
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> new KeyOwner<>(prefix + i, 1, prefix + i))
        .toList();
  }

  @Override
  public String toString() {
    return String.format(
        Locale.ROOT,
        "%-27s %6.4f (%.3f-%.3f)  %5.2f   %5.2f   %8.2f %%   %8.2f %%",
        name,
        deviation.getAverage(),
        deviation.getMin(),
        deviation.getMax(),
        peak.getAverage(),
        least.getAverage(),
        100 * moved.getAverage(),
        100 * needlessly.getAverage());
  }
}

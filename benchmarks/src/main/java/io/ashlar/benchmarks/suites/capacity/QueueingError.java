package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.queueing.Erlang;
import io.ashlar.capacity.queueing.QueueModel;
import java.time.Duration;
import java.util.Map;

/**
 * The largest relative difference from values of Octave's package queueing 1.2.7. The module's
 * tests compare 340 of them. This class has one for each formula, at high load, where errors
 * accumulate.
 */
public final class QueueingError implements Counting {
  static final String ERROR = "error";
  private static final double BILLION = 1e9;

  /** The unit of time of the reference values. A long one keeps the digits below 1 ns. */
  private static final Duration UNIT = Duration.ofSeconds(1_000_000);

  private static final Duration SERVICE = UNIT.dividedBy(4);

  /** Creates a count. The child calls it by name. */
  public QueueingError() {}

  @Override
  public Map<String, Double> count(String adapter) {
    double[][] pairs = {
      {Erlang.blocking(150, 142.5), 0.035701631018375896},
      {Erlang.blocking(150, 148.5), 0.05664460625030598},
      {Erlang.waiting(150, 142.5), 0.42544207602602896},
      {Erlang.waiting(150, 148.5), 0.8572364316638736},
      {units(QueueModel.mmc(rate(594), SERVICE, 150).meanResponse()), 0.3928727386106455},
      {units(QueueModel.mmc(rate(3.96), SERVICE, 1).meanResponse()), 24.99999999999998},
      {QueueModel.mmck(rate(780), SERVICE, 150, 157).lossProbability(), 0.2329945609597283},
      {QueueModel.mmck(rate(600), SERVICE, 150, 157).lossProbability(), 0.043431241904667635},
      {units(QueueModel.mmck(rate(780), SERVICE, 150, 157).meanResponse()), 0.2570844420582175},
      {
        units(QueueModel.mg1(rate(0.95), UNIT, UNIT.multipliedBy(2)).meanResponse()),
        48.49999999999996
      },
    };
    double worst = 0;
    for (double[] pair : pairs) {
      worst = Math.max(worst, Math.abs(pair[0] / pair[1] - 1));
    }
    return Map.of(ERROR, worst * BILLION);
  }

  private static Rate rate(double perUnit) {
    return Rate.of(perUnit, UNIT);
  }

  private static double units(Duration time) {
    return (double) time.toNanos() / UNIT.toNanos();
  }
}

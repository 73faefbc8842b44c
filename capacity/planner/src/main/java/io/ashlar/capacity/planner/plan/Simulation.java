package io.ashlar.capacity.planner.plan;

import io.ashlar.capacity.internal.NumberFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * The result of a Monte Carlo simulation of a plan. Immutable.
 *
 * <p>Each trial samples every uncertain input once and computes all months with these values. Each
 * input has a random stream of its own, derived from the seed and its name. Changing one input
 * therefore leaves the samples of the others unchanged, and a comparison of two plans is not
 * blurred by sampling noise.
 */
public final class Simulation {
  /** The ranges of single months use the first trials only, which bounds their memory. */
  private static final int MAX_MONTHLY_TRIALS = 10_000;

  private final Plan plan;
  private final int trials;
  private final Map<String, SampleSummary> spreads = new HashMap<>();
  private final Map<String, SampleSummary> firstMonthSpreads = new HashMap<>();
  private final Map<String, List<SampleSummary>> forecasts = new HashMap<>();

  /** For each limit and month, the number of trials that reach the limit first in that month. */
  private final Map<String, int[]> firstReached = new HashMap<>();

  private Simulation(Plan plan) {
    this.plan = plan;
    this.trials = plan.isUncertain() ? plan.sampling().trials() : 1;
  }

  /**
   * Runs a simulation.
   *
   * @param forecastNames entries whose range is needed for each month
   * @throws IllegalArgumentException if the samples do not fit into the heap
   * @throws InputFileException if a formula is undefined in a trial
   */
  public static Simulation of(Plan plan, List<String> forecastNames) {
    Simulation simulation = new Simulation(plan);
    simulation.run(forecastNames);
    return simulation;
  }

  /** {@return the range of an entry} */
  public SampleSummary spread(String name) {
    SampleSummary spread = spreads.get(name);
    return spread == null ? SampleSummary.exactly(plan.value(name).quantity().value()) : spread;
  }

  /** {@return the range of one of the plan's {@linkplain Plan#rows rows}} */
  public SampleSummary spread(Value row) {
    String name = row.entry().name();
    return row.equals(plan.value(name))
        ? spread(name)
        : firstMonthSpreads.getOrDefault(name, SampleSummary.exactly(row.quantity().value()));
  }

  /** {@return the range in each month, for an entry that was passed to {@link #of}} */
  public List<SampleSummary> forecast(String name) {
    return Objects.requireNonNull(forecasts.get(name));
  }

  /** Returns, for each month, the probability that an entry has reached its limit by then. */
  public double[] reached(String name) {
    int[] counts = Objects.requireNonNull(firstReached.get(name));
    double[] probabilities = new double[counts.length];
    int sum = 0;
    for (int month = 0; month < counts.length; month++) {
      sum += counts[month];
      probabilities[month] = (double) sum / trials;
    }
    return probabilities;
  }

  private void run(List<String> forecastNames) {
    List<String> uncertain = plan.values().keySet().stream().filter(plan::isUncertain).toList();
    int monthlyTrials = Math.min(trials, MAX_MONTHLY_TRIALS);
    checkMemory(
        (long) uncertain.size() * trials
            + (long) forecastNames.size() * plan.months() * monthlyTrials);
    Map<String, String> limits = plan.heading().timeline().limits();
    Set<String> needed = new HashSet<>(forecastNames);
    needed.add(Costs.TOTAL);
    needed.addAll(limits.keySet());
    needed.addAll(limits.values());
    TrialEvaluator evaluator = new TrialEvaluator(plan, needed, trials);

    List<Recorder> recorders = new ArrayList<>();
    Map<String, double[]> samples = new HashMap<>();
    Map<String, double[]> firstMonthSamples = new HashMap<>();
    for (String name : uncertain) {
      double[] sample = new double[trials];
      samples.put(name, sample);
      recorders.add(monthRecorder(evaluator.column(name), plan.reportedMonth(name), sample));
      if (plan.isFinalAmount(plan.value(name))) {
        double[] first = new double[trials];
        firstMonthSamples.put(name, first);
        recorders.add(monthRecorder(evaluator.column(name), 0, first));
      }
    }
    Map<String, double[][]> monthlySamples = new HashMap<>();
    for (String name : forecastNames) {
      double[][] months = new double[plan.months()][monthlyTrials];
      monthlySamples.put(name, months);
      double[] column = evaluator.column(name);
      recorders.add((month, first, size) -> copy(column, months[month], first, size));
    }
    limits.forEach(
        (name, limit) -> recorders.add(limitRecorder(name, evaluator, evaluator.column(limit))));

    runBlocks(evaluator, recorders);

    samples.forEach((name, sample) -> spreads.put(name, summarize(name, sample)));
    firstMonthSamples.forEach(
        (name, sample) -> firstMonthSpreads.put(name, summarize(name, sample)));
    monthlySamples.forEach(
        (name, months) -> forecasts.put(name, Stream.of(months).map(SampleSummary::of).toList()));
  }

  /**
   * Collects results after each simulated month. Trials run in blocks, and an entry's <i>column</i>
   * holds its value for each trial of the current block.
   */
  private interface Recorder {
    void record(int month, int firstTrial, int size);
  }

  private void runBlocks(TrialEvaluator evaluator, List<Recorder> recorders) {
    Map<String, SplittableRandom> streams = new HashMap<>();
    for (int done = 0; done < trials; done += evaluator.blockSize()) {
      int first = done;
      int size = Math.min(evaluator.blockSize(), trials - done);
      evaluator
          .inputs()
          .forEach((name, column) ->
              rangeOf(name).sample(streams.computeIfAbsent(name, this::stream), column, size));
      evaluator.run(
          size, month -> recorders.forEach(recorder -> recorder.record(month, first, size)));
    }
  }

  private SplittableRandom stream(String name) {
    long seed = new SplittableRandom(plan.sampling().seed()).nextLong();
    for (int i = 0; i < name.length(); i++) {
      seed = new SplittableRandom(seed + name.charAt(i)).nextLong();
    }
    return new SplittableRandom(seed);
  }

  private Range rangeOf(String input) {
    return Objects.requireNonNull(plan.value(input).entry().range());
  }

  private static Recorder monthRecorder(double[] column, int wantedMonth, double[] sample) {
    return (month, first, size) -> {
      if (month == wantedMonth) {
        copy(column, sample, first, size);
      }
    };
  }

  private static void copy(double[] column, double[] sample, int first, int size) {
    if (first < sample.length) {
      System.arraycopy(column, 0, sample, first, Math.min(size, sample.length - first));
    }
  }

  private Recorder limitRecorder(String name, TrialEvaluator evaluator, double[] limits) {
    int[] counts = new int[plan.months()];
    firstReached.put(name, counts);
    double[] values = evaluator.column(name);
    boolean[] hasReached = new boolean[evaluator.blockSize()];
    return (month, first, size) -> {
      if (month == 0) {
        Arrays.fill(hasReached, false);
      }
      for (int i = 0; i < size; i++) {
        // The tolerance counts a value that misses its limit only by rounding error.
        if (!hasReached[i] && values[i] >= limits[i] * (1 - 1e-12)) {
          hasReached[i] = true;
          counts[month]++;
        }
      }
    };
  }

  /** Summarizes a sample. For an input, uses the exact percentiles of its range instead. */
  private SampleSummary summarize(String name, double[] sample) {
    SampleSummary sampled = SampleSummary.of(sample);
    Range range = plan.value(name).entry().range();
    if (range != null) {
      return new SampleSummary(
          range.percentile5(), range.median(), range.percentile95(), sampled.mean());
    }
    return sampled;
  }

  private void checkMemory(long values) {
    long available = Runtime.getRuntime().maxMemory() / 2;
    if (values * Double.BYTES > available) {
      throw new IllegalArgumentException(
          "trials=%s need %s, more than half of the heap; use fewer trials or a larger -Xmx"
              .formatted(trials, NumberFormatter.bytes((double) values * Double.BYTES, false)));
    }
  }
}

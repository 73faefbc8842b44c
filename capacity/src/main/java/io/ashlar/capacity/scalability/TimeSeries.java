package io.ashlar.capacity.scalability;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Aggregates the per-second samples of a test with a changing load into one measurement for each
 * load.
 *
 * <p>If the load rises in steps, the second half of each step counts: the first is warm-up. If it
 * rises steadily, all seconds count. Neighboring seconds are correlated, so they are averaged
 * rather than fitted as independent measurements.
 */
final class TimeSeries {
  private static final int MIN_STEP = 4;

  /** The seconds that a run, and a pause between two runs with the same load, last at least. */
  private static final int MIN_RUN = 10;

  private static final int MAX_SECONDS = 7 * 86_400;

  private final Table table;
  private final TreeMap<Long, Sample> samples = new TreeMap<>();

  private static final class Sample {
    private double load = Double.NaN;
    private double requests;
    private double failed;
    private int count = 1;

    /** The duration of the longest request of this second. */
    private double longestSeconds;
  }

  TimeSeries(Table table) {
    this.table = table;
  }

  /** Records the load of a second; the highest one counts. */
  void load(long second, double load) {
    Sample sample = at(second);
    sample.load = Double.isNaN(sample.load) ? load : Math.max(sample.load, load);
  }

  /** Adds requests that completed in a second. */
  void requests(long second, double count) {
    at(second).requests += count;
  }

  /** Records the duration of a request that was logged in a second. */
  void duration(long second, double seconds) {
    Sample sample = at(second);
    sample.longestSeconds = Math.max(sample.longestSeconds, seconds);
  }

  /** Adds requests that failed in a second. */
  void failed(long second, double count) {
    at(second).failed += count;
  }

  /** Ends a log of single requests: a second without any has none, and both ends are partial. */
  Table ofRequests() {
    if (samples.size() > 2) {
      long first = samples.firstKey();
      long last = samples.lastKey();
      if (last - first > MAX_SECONDS) {
        throw table.error("the samples span more than a week; keep one run in each file");
      }
      double load = 0;
      long known = first;
      long runStart = first;
      double busyUntil = first;
      for (long second = first; second <= last; second++) {
        Sample sample = at(second);
        if (!Double.isNaN(sample.load)) {
          runStart = second - known > MIN_RUN ? second : runStart;
          known = second;
        }
        load = Double.isNaN(sample.load) ? load : sample.load;
        if (known == second) {
          busyUntil = Math.max(busyUntil, second + sample.longestSeconds);
        }
        sample.load =
            known != second && isPause(second, load, busyUntil, known - runStart) ? 0 : load;
      }
      if (busyUntil - last > MIN_STEP) {
        table.note(
            "Slow requests at the end of the log may indicate a stall that the last measurement does not include.");
      }
      samples.remove(first);
      samples.remove(last);
    }
    return ofRates();
  }

  /**
   * Returns whether an empty second lies between two runs that were appended to one file. It is a
   * stall instead if a request spans it, whether the log has the start of each request or its end.
   * It is think time if the requests before it were too brief for a run.
   */
  private boolean isPause(long second, double load, double busyUntil, long runSeconds) {
    Long next = samples.higherKey(second);
    if (next == null) {
      return false;
    }
    double idleSeconds = next - at(next).longestSeconds - busyUntil;
    boolean loadChanges = Math.abs(at(next).load - load) > 0;
    if (idleSeconds <= (loadChanges ? 2 : MIN_RUN)) {
      return false;
    }
    boolean isPause = loadChanges || runSeconds >= MIN_RUN;
    table.note(
        isPause
            ? "A gap without requests was skipped as a pause between runs."
            : "Long gaps between brief bursts of requests were counted as think time.");
    return isPause;
  }

  /** Ends a series whose samples are rates already. */
  Table ofRates() {
    List<Sample> loaded =
        samples.values().stream()
            .dropWhile(sample -> sample.requests == 0)
            .filter(sample -> sample.load > 0)
            .toList();
    List<Sample> steady = new ArrayList<>();
    int inSteps = 0;
    int start = 0;
    for (int end = 1; end <= loaded.size(); end++) {
      if (end == loaded.size() || loaded.get(end).load != loaded.get(start).load) {
        if (end - start >= MIN_STEP) {
          // The last second may already belong to the next step.
          steady.addAll(loaded.subList((start + end) / 2, end - 1));
          inSteps += end - start;
        }
        start = end;
      }
    }
    boolean hasSteps = 2 * inSteps >= loaded.size();
    table.note(
        hasSteps
            ? "Each measurement is the mean over the second half of a step with constant load."
            : "The load changed continuously, so the system may not have been in a steady state.");
    Map<Double, Sample> sums = new LinkedHashMap<>();
    for (Sample sample : hasSteps ? steady : loaded) {
      sums.merge(sample.load, sample, TimeSeries::sum);
    }
    sums.forEach((load, sum) ->
        table.add(
            1, load, sum.requests / sum.count, sum.requests == 0 ? 0 : sum.failed / sum.requests));
    return table;
  }

  private static Sample sum(Sample left, Sample right) {
    left.requests += right.requests;
    left.failed += right.failed;
    left.count += right.count;
    return left;
  }

  private Sample at(long second) {
    if (samples.size() > MAX_SECONDS) {
      throw table.error("the samples span more than a week; keep one run in each file");
    }
    return samples.computeIfAbsent(second, key -> new Sample());
  }
}

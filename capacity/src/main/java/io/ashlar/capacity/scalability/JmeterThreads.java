package io.ashlar.capacity.scalability;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the number of active threads in each second of a JMeter log. Each worker counts only its
 * own threads, and sends its rows in batches, so the counts can be added only after all rows have
 * been read.
 */
final class JmeterThreads {
  /** A worker that has been idle for longer than this has stopped. */
  private static final int MAX_IDLE_SECONDS = 5;

  private final Map<Long, Map<String, Activity>> workersBySecond = new TreeMap<>();

  /** The requests that one worker began in one second. */
  private record Activity(double threads, double firstEnd, double lastEnd) {
    /**
     * JMeter counts the threads when a request ends, so the shortest request is the most accurate.
     */
    Activity merge(Activity other) {
      Activity shortest = other.firstEnd <= firstEnd ? other : this;
      return new Activity(shortest.threads, shortest.firstEnd, Math.max(lastEnd, other.lastEnd));
    }
  }

  void add(String worker, long second, double threads, double elapsedSeconds) {
    double end = second + elapsedSeconds;
    workersBySecond
        .computeIfAbsent(second, any -> new HashMap<>())
        .merge(worker, new Activity(threads, end, end), Activity::merge);
  }

  long workerCount() {
    return workersBySecond.values().stream()
        .flatMap(workers -> workers.keySet().stream())
        .distinct()
        .count();
  }

  void sumInto(TimeSeries series) {
    Map<String, Activity> active = new HashMap<>();
    workersBySecond.forEach((second, workers) -> {
      active.putAll(workers);
      active.values().removeIf(worker -> second - worker.lastEnd > MAX_IDLE_SECONDS);
      series.load(second, active.values().stream().mapToDouble(Activity::threads).sum());
    });
  }
}

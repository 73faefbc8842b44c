package io.ashlar.capacity.scalability;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the number of active threads in each second of a JMeter log. Each worker counts only its
 * own threads, and sends its rows in batches, so the counts can be added only after all rows have
 * been read.
 */
final class JmeterThreads {
  /** A worker that has been idle for longer than this has stopped. */
  private static final int MAX_IDLE_SECONDS = 5;

  /**
   * An open workload model starts a thread for each arrival, so only recent ones are remembered.
   */
  private static final int MAX_THREADS = 10_000;

  /** An address, or a host with its port, in front of the name of a thread. */
  private static final Pattern WORKER = Pattern.compile("[\\w.-]+:\\d+-|\\d+(\\.\\d+){3}-");

  /** The first thread of a group, after a host name or after a part of the group's own name. */
  private static final Pattern FIRST_THREAD = Pattern.compile("[\\w.-]+-(.* \\d+-1)");

  private final Table table;
  private final Map<Long, Map<String, Activity>> workersBySecond = new TreeMap<>();
  private final Map<String, String> firstThreads = new HashMap<>();
  private final Map<String, Parent> parentsByThread = new LinkedHashMap<>();

  /** The latest sample of a thread. */
  private record Parent(String label, boolean hasSubResults) {}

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

  JmeterThreads(Table table) {
    this.table = table;
  }

  /**
   * Returns whether the next row of a thread is a part of its previous sample. JMeter numbers
   * sub-results from zero, and the rows of other threads can come between them.
   */
  boolean isSubResult(String thread, String label) {
    Parent parent = parentsByThread.remove(thread);
    Parent next = new Parent(label, false);
    if (parent != null && label.startsWith(parent.label + "-")) {
      String number = label.substring(parent.label.length());
      if (parent.hasSubResults ? number.matches("[-\\d]+") : number.equals("-0")) {
        next = new Parent(parent.label, true);
      }
    }
    parentsByThread.put(thread, next);
    if (parentsByThread.size() > MAX_THREADS) {
      parentsByThread.remove(parentsByThread.keySet().iterator().next());
    }
    return next.hasSubResults;
  }

  void add(String thread, long second, double threads, double elapsedSeconds) {
    Matcher prefix = WORKER.matcher(thread);
    String worker = prefix.lookingAt() ? prefix.group() : "";
    if (worker.isEmpty()) {
      rejectUnnamedWorkers(thread, second);
    }
    double end = second + elapsedSeconds;
    workersBySecond
        .computeIfAbsent(second, any -> new HashMap<>())
        .merge(worker, new Activity(threads, end, end), Activity::merge);
  }

  /** One JVM never runs two threads with the same group number and thread number at once. */
  private void rejectUnnamedWorkers(String thread, long second) {
    Matcher name = FIRST_THREAD.matcher(thread);
    String other = name.matches() ? firstThreads.put(second + " " + name.group(1), thread) : null;
    if (other != null && !other.equals(thread)) {
      throw table.error(
          "the threads '%s' and '%s' ran on different workers, whose names cannot be told from those of thread groups; name each worker with its port, as in -R worker1:1099"
              .formatted(other, thread));
    }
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

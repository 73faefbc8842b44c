package io.ashlar.storage.lsm.background;

import io.ashlar.storage.log.Timing;
import io.ashlar.storage.log.timing.TimingCounter;
import io.ashlar.storage.lsm.compaction.CompactionPlan;
import io.ashlar.storage.lsm.compaction.CompactionReason;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Times the flushes and compactions of a store, and logs a debug line for each. Thread-safe. */
public final class WorkLog {
  private static final Logger LOG = LoggerFactory.getLogger(WorkLog.class);

  private final Object storeName;
  private final LongSupplier nanoTime;
  private final TimingCounter flushes = new TimingCounter();
  private final TimingCounter compactions = new TimingCounter();

  public WorkLog(Object storeName, LongSupplier nanoTime) {
    this.storeName = storeName;
    this.nanoTime = nanoTime;
  }

  /** Returns the current time, to pass as {@code beginNanos} when the work has ended. */
  long now() {
    return nanoTime.getAsLong();
  }

  public Timing flushTiming() {
    return flushes.get();
  }

  public Timing compactionTiming() {
    return compactions.get();
  }

  void flushed(int memTables, long memoryBytes, VersionEdit edit, long beginNanos) {
    long nanos = now() - beginNanos;
    flushes.add(nanos);
    if (LOG.isDebugEnabled()) {
      String input = count(memTables, "memtable") + " (" + size(memoryBytes) + ")";
      log(CompactionReason.FLUSH, "wrote " + input + " to " + outputOf(edit), nanos);
    }
  }

  void compacted(CompactionPlan plan, VersionEdit edit, long beginNanos) {
    long nanos = now() - beginNanos;
    compactions.add(nanos);
    if (LOG.isDebugEnabled()) {
      String input = inputOf(plan);
      String work =
          switch (plan.action()) {
            case MERGE -> "merged " + input + " into " + outputOf(edit);
            case TRIVIAL_MOVE -> "moved " + input + " to L" + plan.outputLevel();
            case DELETE_ONLY -> "dropped " + input;
          };
      log(plan.reason(), work, nanos);
    }
  }

  private void log(CompactionReason reason, String work, long nanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(nanos);
    LOG.debug("{}: {}: {} in {} ms", storeName, reason.label(), work, millis);
  }

  private static String inputOf(CompactionPlan plan) {
    Map<Integer, List<FileMetadata>> levels = new TreeMap<>();
    for (SortedRun run : plan.inputs()) {
      run.files().forEach(file -> add(levels, run.level(), file));
    }
    return describe(levels);
  }

  private static String outputOf(VersionEdit edit) {
    Map<Integer, List<FileMetadata>> levels = new TreeMap<>();
    edit.added().forEach(addition -> add(levels, addition.level(), addition.file()));
    return describe(levels);
  }

  private static void add(Map<Integer, List<FileMetadata>> levels, int level, FileMetadata file) {
    levels.computeIfAbsent(level, absent -> new ArrayList<>()).add(file);
  }

  /** Returns a string such as "L0 (4 tables, 3.9 MB) + L6 (1 table, 950 B)". */
  private static String describe(Map<Integer, List<FileMetadata>> levels) {
    StringJoiner text = new StringJoiner(" + ").setEmptyValue("no table");
    levels.forEach((level, files) -> {
      long bytes = files.stream().mapToLong(FileMetadata::sizeBytes).sum();
      text.add("L" + level + " (" + count(files.size(), "table") + ", " + size(bytes) + ")");
    });
    return text.toString();
  }

  private static String count(int number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  private static String size(long bytes) {
    if (bytes < 1_000) {
      return bytes + " B";
    }
    return bytes < 1_000_000
        ? String.format(Locale.ROOT, "%.1f kB", bytes / 1e3)
        : String.format(Locale.ROOT, "%.1f MB", bytes / 1e6);
  }
}

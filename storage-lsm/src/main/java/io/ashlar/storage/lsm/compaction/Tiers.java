package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges whole runs of adjacent age into one.
 *
 * <p>Below, N is the size of the store, M the size of a memtable, and T the number of runs merged
 * at once. Runs are worth merging if none of them makes up more than half of the result. Every byte
 * then moves into a run at least twice as large as its previous one, so it is written at most
 * log2(N/M) times, and log_T(N/M) times in the ideal case where T runs of one size are merged. The
 * number of runs that are not worth merging grows only with the logarithm of N/M, whatever their
 * sizes.
 */
final class Tiers {
  private final Version version;
  private final List<SortedRun> runs;
  private final Predicate<FileMetadata> busy;
  private final TreeShape shape;

  Tiers(Version version, Predicate<FileMetadata> busy, TreeShape shape) {
    this.version = version;
    this.runs = version.runs();
    this.busy = busy;
    this.shape = shape;
  }

  /** Returns the runs from newest to oldest. */
  List<SortedRun> runs() {
    return runs;
  }

  /**
   * Returns the total size of all newer runs relative to the oldest one, which is an upper bound
   * for its obsolete part.
   */
  double newerOverOldest() {
    long oldestBytes = Math.max(1, runs.getLast().bytes());
    return (double) version.bytes() / oldestBytes - 1;
  }

  /**
   * Merges the newest adjacent runs that are worth merging.
   *
   * @param count the minimum number of runs
   * @param end the index before which the runs must be
   */
  @Nullable CompactionPlan mergeSimilar(CompactionReason reason, int count, int end) {
    for (int from = 0; from + count <= end; from++) {
      long total = 0;
      long largest = 0;
      for (int i = from; i < end && isFree(i); i++) {
        total += runs.get(i).bytes();
        largest = Math.max(largest, runs.get(i).bytes());
        if (i - from + 1 >= count && 2 * largest <= total) {
          return merge(reason, from, i + 1);
        }
      }
    }
    return null;
  }

  /** Merges runs, or returns null if one of them is busy. */
  @Nullable CompactionPlan merge(CompactionReason reason, int from, int to) {
    for (int i = from; i < to; i++) {
      if (!isFree(i)) {
        return null;
      }
    }
    int level = outputLevel(to);
    return new CompactionPlan(
        reason,
        CompactionPlan.Action.MERGE,
        runs.subList(from, to),
        level,
        level == 0 ? CompactionPlan.UNLIMITED_FILE_BYTES : shape.fileBytesFor(version.bytes()));
  }

  private boolean isFree(int run) {
    return runs.get(run).files().stream().noneMatch(busy);
  }

  /**
   * Returns by how many bytes level 0 exceeds twice the base size. This is the {@linkplain
   * CompactionStrategy#debtBytes compaction debt}. A file produced by a merge counts as a few
   * flushes at most, so that the debt does not jump.
   */
  static long debtBytes(Version version, TreeShape shape) {
    long maxFileBytes = Math.max(1, shape.baseBytes() / shape.runs());
    long bytes =
        version.level(0).stream().mapToLong(file -> Math.min(maxFileBytes, file.sizeBytes())).sum();
    return Math.max(0, bytes - 2 * shape.baseBytes());
  }

  /**
   * Returns the level directly above the next older run. If that run is in level 0 or level 1, the
   * result is one file of level 0, whatever its size.
   */
  private int outputLevel(int to) {
    int next = to == runs.size() ? version.levels() : runs.get(to).level();
    return Math.max(0, next - 1);
  }
}

package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import java.util.List;
import java.util.Set;

/**
 * Compacts a whole store on a nearly full disk. A merge frees its inputs only when it is complete,
 * so each step takes just a few tables:
 *
 * <ol>
 *   <li>One table at a time is merged into the next level. If it overlaps too many tables there, as
 *       a table with scattered deletions does, only its first keys move down and the rest waits for
 *       the next step.
 *   <li>The tables of the bottommost level that no step has touched are rewritten, which drops
 *       their expired entries.
 * </ol>
 *
 * <p>This writes several times as much as a single merge. Later writes are ignored, so it always
 * terminates. Immutable.
 */
public final class StepwiseCompaction {
  /** The maximum number of tables in the lower level that one step rewrites. */
  private static final int MAX_LOWER_TABLES = 3;

  private final Set<FileMetadata> original;
  private final long lastSequence;
  private final long tableBytes;

  /** Begins the compaction of everything that a version contains. */
  public StepwiseCompaction(Version version, long tableBytes) {
    this.original = Set.copyOf(version.files());
    this.lastSequence = original.stream().mapToLong(FileMetadata::largestSequence).max().orElse(0);
    this.tableBytes = tableBytes;
  }

  /**
   * Returns the next step for the current version. It has no inputs once the compaction is
   * complete.
   */
  public CompactionPlan next(Version version) {
    int bottommost = version.bottommostLevel();
    for (int level = 0; level < bottommost; level++) {
      List<FileMetadata> due =
          version.level(level).stream()
              .filter(file -> file.smallestSequence() <= lastSequence)
              .toList();
      if (!due.isEmpty()) {
        // In level 0, only the oldest table may move below the others.
        return compactIntoLowerLevel(version, level, due.getLast());
      }
    }
    List<SortedRun> untouched =
        version.level(bottommost).stream()
            .filter(original::contains)
            .limit(1)
            .map(file -> SortedRun.of(bottommost, List.of(file)))
            .toList();
    return new CompactionPlan(
        CompactionReason.FULL_DISK, CompactionPlan.Action.MERGE, untouched, bottommost, tableBytes);
  }

  private CompactionPlan compactIntoLowerLevel(Version version, int level, FileMetadata file) {
    int lower = level + 1;
    while (lower < version.bottommostLevel() && version.overlapping(lower, file.keys()).isEmpty()) {
      lower++;
    }
    List<FileMetadata> overlap = version.overlapping(lower, file.keys());
    int count = Math.min(overlap.size(), MAX_LOWER_TABLES);
    List<SortedRun> inputs =
        List.of(SortedRun.of(level, List.of(file)), SortedRun.of(lower, overlap.subList(0, count)));
    byte[] cut = count < overlap.size() ? overlap.get(count).smallest() : null;
    return new CompactionPlan(
        CompactionReason.FULL_DISK, CompactionPlan.Action.MERGE, inputs, lower, tableBytes, cut);
  }
}

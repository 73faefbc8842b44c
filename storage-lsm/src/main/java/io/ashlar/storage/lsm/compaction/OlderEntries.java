package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Determines where older versions of a merge's keys may exist outside of the merge. Dropping a
 * tombstone above such a version would make the deleted key reappear.
 *
 * <p>Older versions may be in any run that is not newer than the newest merged one. This includes
 * deeper levels, unmerged older files of level 0, and the other files of a partially merged level.
 * The decision is based on the key ranges of files. It may report an older entry where there is
 * none, but never misses one.
 */
final class OlderEntries {
  private final KeyComparator order;
  private final List<SortedRun> runs;
  private final boolean everywhere;

  private OlderEntries(KeyComparator order, List<SortedRun> runs, boolean everywhere) {
    this.order = order;
    this.runs = runs;
    this.everywhere = everywhere;
  }

  /**
   * Returns the rule for a flush: older entries may exist anywhere, because older memtables may not
   * be in tables yet.
   */
  static OlderEntries everywhere(KeyComparator order) {
    return new OlderEntries(order, List.of(), /* everywhere= */ true);
  }

  /** Returns the rule for a merge of some files of a version. */
  static OlderEntries outside(CompactionPlan plan, Version version) {
    Set<FileMetadata> merged = new HashSet<>(plan.files());
    List<SortedRun> older = new ArrayList<>();
    boolean newer = true;
    for (SortedRun run : version.runs()) {
      newer = newer && run.files().stream().noneMatch(merged::contains);
      if (!newer) {
        List<FileMetadata> others =
            run.files().stream().filter(file -> !merged.contains(file)).toList();
        older.add(SortedRun.of(run.level(), others));
      }
    }
    return new OlderEntries(version.order(), older, /* everywhere= */ false);
  }

  /** Returns whether an older version of a key in a range may exist. */
  boolean mayLieIn(KeyRange range) {
    return everywhere || runs.stream().anyMatch(run -> run.mayHold(range, order));
  }
}

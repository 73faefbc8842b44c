package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Version;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The space that compactions could free. Dead data never comes back to life, so this estimate stays
 * valid in later versions for the tables that still exist.
 *
 * @param obsolete the tables of which certainly nothing is needed
 * @param partlyDead the other tables with dead data, by descending fraction
 * @param cluttered the tables of the bottommost level with many range tombstones that no snapshot
 *     needs any more. Those take little space, but stay on the heap
 */
public record Garbage(
    Set<FileMetadata> obsolete, List<DeadData> partlyDead, List<FileMetadata> cluttered) {
  public static final Garbage NONE = new Garbage(Set.of(), List.of(), List.of());

  /**
   * Picks a compaction for a cluttered table, or else for the table with the largest dead fraction,
   * if the store has too much dead data. Tables below the limit are left alone, which bounds the
   * bytes rewritten for each one freed.
   *
   * @param maxFraction the fraction of the store that may be dead
   * @param slackBytes the dead bytes that are tolerated in addition
   */
  public @Nullable CompactionPlan reclaim(
      Version version,
      CompactionStrategy strategy,
      Predicate<FileMetadata> busy,
      double maxFraction,
      long slackBytes) {
    Set<FileMetadata> current = new HashSet<>(version.files());
    for (FileMetadata file : cluttered) {
      if (current.contains(file) && !busy.test(file)) {
        return CompactionPlan.rewrite(
            CompactionReason.RANGE_TOMBSTONES, version.bottommostLevel(), List.of(file));
      }
    }
    List<DeadData> available =
        partlyDead.stream()
            .filter(dead -> current.contains(dead.file()) && !busy.test(dead.file()))
            .toList();
    double deadBytes = available.stream().mapToDouble(DeadData::bytes).sum();
    if (deadBytes <= maxFraction * version.bytes() + slackBytes) {
      return null;
    }
    for (DeadData dead : available) {
      if (dead.fraction() <= maxFraction) {
        break;
      }
      CompactionPlan plan = strategy.reclaim(version, dead, busy);
      if (plan != null) {
        return plan;
      }
    }
    return null;
  }
}

package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Version;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Collects runs of similar size until there are T of them, and merges them into one run of the next
 * size. This gives low write amplification, at the cost of higher read and space amplification. It
 * suits data that is written more often than read, or never overwritten.
 *
 * <p>Each byte is written once per size, that is log_T(N/M) times, where T is {@link
 * TreeShape#runs}, N the size of the store and M the size of a memtable. An overwritten key may be
 * in every run. Therefore, everything is merged once all other runs together are twice as large as
 * the oldest one, or once two thirds of the data are dead for any other reason. The strategy became
 * known through Cassandra (Size-Tiered Compaction, after Google's <i>Bigtable</i>, OSDI 2006).
 *
 * @param shape the target sizes; {@link TreeShape#ratio} is ignored
 */
public record SizeTiered(TreeShape shape) implements CompactionStrategy {
  /** The maximum total size of the newer runs, relative to the oldest one. */
  private static final int MAX_NEWER_RATIO = 2;

  @Override
  public @Nullable CompactionPlan pick(Version version, Predicate<FileMetadata> busy) {
    Tiers tiers = new Tiers(version, busy, shape);
    int runs = tiers.runs().size();
    if (runs < shape.runs()) {
      return null;
    }
    CompactionPlan everything =
        tiers.newerOverOldest() > MAX_NEWER_RATIO
            ? tiers.merge(CompactionReason.SIZE_RATIO, 0, runs)
            : null;
    return everything != null
        ? everything
        : tiers.mergeSimilar(CompactionReason.SIMILAR_RUNS, shape.runs(), runs);
  }

  @Override
  public double maxDeadFraction() {
    return MAX_NEWER_RATIO / (MAX_NEWER_RATIO + 1.0);
  }

  @Override
  public @Nullable CompactionPlan reclaim(
      Version version, DeadData dead, Predicate<FileMetadata> busy) {
    Tiers tiers = new Tiers(version, busy, shape);
    return tiers.merge(CompactionReason.DEAD_DATA, 0, tiers.runs().size());
  }

  @Override
  public long debtBytes(Version version) {
    return Tiers.debtBytes(version, shape);
  }
}

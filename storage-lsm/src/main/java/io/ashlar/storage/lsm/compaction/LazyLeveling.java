package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Version;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps tiers in the upper levels and a single run at the bottom. It writes almost as little as
 * {@link SizeTiered}, and comes close to {@link Leveled} in space and lookups.
 *
 * <p>The last level contains most of the data, so it determines most lookups and almost all space.
 * Merging as eagerly above it as leveling does causes many writes for little benefit. Dayan and
 * Idreos call such merging superfluous (<i>Dostoevsky</i>, SIGMOD 2018, section 3). Here the runs
 * above the last one accumulate in tiers. Once their total size reaches d = 0.3 of the last run,
 * everything is merged into it, which limits the obsolete data.
 *
 * <p><b>Cost.</b> Each byte is flushed once, merged about once per tier, and causes 1/d bytes of
 * the last run to be rewritten. That makes at least 1 + 1/d = 4.3 writes. Merging one more tier
 * speeds up lookups, and is skipped if everything will soon be merged anyway. A tier is merged one
 * run later than level 0 is with leveling, which saves more writes than it costs in lookups.
 *
 * <p><b>Small stores gain nothing.</b> If all data amounts to fewer than a hundred flushes,
 * leveling also has hardly any level above the last one, and merges as rarely: see {@link Leveled}.
 * For a few hundred flushes this style writes about 0.6 times as much as leveling, and for larger
 * stores even less.
 *
 * <p><b>If writers outpace merging,</b> the data accumulated in the meantime is merged down in one
 * step, here as with leveling. The larger this amount, the fewer writes per byte, and the more
 * obsolete data. Both styles then write the same amount. This style saves writes only if merging
 * can keep up.
 *
 * @param shape the target sizes; {@link TreeShape#ratio} is ignored
 */
public record LazyLeveling(TreeShape shape) implements CompactionStrategy {
  /** The maximum total size of the newer runs, relative to the last one. */
  private static final double MAX_DEAD = 0.3;

  @Override
  public @Nullable CompactionPlan pick(
      Version version, Predicate<FileMetadata> busy, long nowMillis) {
    Tiers tiers = new Tiers(version, busy, shape);
    int runs = tiers.runs().size();
    if (runs < 2) {
      return null;
    }
    CompactionPlan everything = tiers.mergeIntoOldest(MAX_DEAD);
    if (everything != null) {
      return everything;
    }
    double newer = tiers.newerOverOldest();
    CompactionPlan tier = tiers.mergeSimilar(shape.runs() + 1, runs - 1, Long.MAX_VALUE);
    if (tier == null || newer >= MAX_DEAD) {
      return tier; // Not all runs are free. The newer ones have to wait, but in fewer runs.
    }
    boolean isSoonMergedAnyway = newer + tiers.overOldest(tier.bytes()) >= MAX_DEAD;
    return isSoonMergedAnyway ? null : tier;
  }

  /**
   * Reduces the number of places to search. The last run is not merged: stores that need that
   * should use leveling.
   */
  @Override
  public @Nullable CompactionPlan pickIdle(Version version, Predicate<FileMetadata> busy) {
    Tiers tiers = new Tiers(version, busy, shape);
    return tiers.mergeSimilar(2, tiers.runs().size() - 1, Long.MAX_VALUE);
  }

  @Override
  public long debtBytes(Version version) {
    return Tiers.debtBytes(version, shape);
  }
}

package io.ashlar.storage.lsm.background;

import io.ashlar.storage.lsm.compaction.CompactionPlan;
import io.ashlar.storage.lsm.compaction.CompactionStrategy;
import io.ashlar.storage.lsm.compaction.Garbage;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.storage.lsm.state.SnapshotList;
import io.ashlar.storage.lsm.state.TableSet;
import io.ashlar.storage.lsm.state.Tree;
import io.ashlar.storage.lsm.table.SampledEntry;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Version;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the estimate of a store's dead data current, and decides when to free it. Data is dead if
 * it is overwritten, deleted or expired, and a {@linkplain GarbageSurvey survey} estimates its size
 * from samples. Thread-safe.
 *
 * <p>Obsolete tables go first, because dropping them costs nothing. Other dead data competes with
 * the compactions that keep the tree in shape. A busy store always has some of those to do, and a
 * mass deletion can take minutes to clean up, so neither may have priority. They take turns, with
 * about the same number of bytes for each.
 */
public final class Reclamation {
  /** An idle store tolerates only a third of the dead data that a busy one does. */
  private static final int IDLE_TOLERANCE_DIVISOR = 3;

  /**
   * The active memtable is flushed early once it hides more than a tenth of the data on disk, plus
   * the size of a full memtable.
   */
  private static final int EARLY_FLUSH_DIVISOR = 10;

  /**
   * A busy store tolerates additional dead data of a third of the base level's size. That is about
   * three flushes, so a small store is not rewritten after each one.
   */
  private static final int SLACK_DIVISOR = 3;

  private final Tree tree;
  private final SnapshotList snapshots;
  private final LongSupplier clockMillis;

  /** Held during a survey. */
  private final ReentrantLock surveying = new ReentrantLock();

  /**
   * The version that was surveyed last, or null if a survey is requested. It starts as the current
   * version, so opening a store does not trigger a survey.
   */
  private volatile @Nullable Version surveyed;

  /** Written by the survey in progress, and when the store closes. */
  private volatile Garbage garbage = Garbage.NONE;

  /** Whether the samples have been looked up since the store was opened, or need not be. */
  private volatile boolean hasLookedUpSamples;

  /**
   * The bytes that reclamation may still compact before the strategy gets its turn. Guarded by the
   * lock of {@link Maintenance}.
   */
  private long turnBytes;

  public Reclamation(Tree tree, SnapshotList snapshots, LongSupplier clockMillis) {
    this.tree = tree;
    this.snapshots = snapshots;
    this.clockMillis = clockMillis;
    surveyed = tree.version();
    hasLookedUpSamples = tree.version().files().isEmpty();
  }

  /** Requests a survey, because values expire and snapshots close even if no table changes. */
  public void requestSurvey() {
    surveyed = null;
  }

  /** Requests a survey, and counts as {@linkplain #isBehind behind} until one has ended. */
  public void discardEstimate() {
    garbage = Garbage.NONE;
    requestSurvey();
  }

  /** Returns a job that updates the estimate, or null if it is current or being updated. */
  Maintenance.@Nullable Job nextSurvey(Version version) {
    if (version.equals(surveyed)) {
      return null;
    }
    surveyed = version;
    return this::survey;
  }

  /** Updates the estimate, which may read some blocks. */
  void survey(BooleanSupplier cancelled) {
    surveying.lock();
    try {
      TableSet tables = tree.retainTables();
      try {
        surveyed = tables.version;
        garbage =
            new GarbageSurvey(tables, snapshots.sequences(), clockMillis.getAsLong())
                .run(cancelled);
        hasLookedUpSamples = true;
      } catch (OutOfMemoryError e) {
        garbage = Garbage.NONE; // Nothing else has changed, and the next survey tries again.
      } finally {
        tables.release();
      }
    } finally {
      surveying.unlock();
    }
  }

  /**
   * Estimates the dead bytes of a state that the caller has entered. If no survey has run since the
   * store was opened, this reads some blocks first. It never waits for a survey, which could be
   * blocked on a hanging disk.
   */
  public long deadBytes(ReadState state, long nowMillis) {
    if (!hasLookedUpSamples && surveying.tryLock()) {
      try {
        new GarbageSurvey(state.tables, new long[0], nowMillis).lookUpSamples();
        hasLookedUpSamples = true;
      } finally {
        surveying.unlock();
      }
    }
    return DeadBytes.estimate(state, nowMillis);
  }

  /** Picks the next compaction of a busy store: one that frees dead data, or the strategy's own. */
  @Nullable CompactionPlan pick(
      Version version, CompactionStrategy strategy, Predicate<FileMetadata> busy) {
    CompactionPlan drop =
        CompactionPlan.deleteOnly(version, busy.negate().and(garbage.obsolete()::contains));
    if (drop != null) {
      return drop;
    }
    CompactionPlan strategyPlan = strategy.pick(version, busy);
    if (strategyPlan == null || turnBytes > 0) {
      CompactionPlan reclaimPlan = reclaim(version, strategy, busy);
      if (reclaimPlan != null) {
        turnBytes -= reclaimPlan.bytes();
        return reclaimPlan;
      }
    }
    turnBytes = strategyPlan == null ? 0 : strategyPlan.bytes();
    return strategyPlan;
  }

  private @Nullable CompactionPlan reclaim(
      Version version, CompactionStrategy strategy, Predicate<FileMetadata> busy) {
    long slackBytes = strategy.shape().baseBytes() / SLACK_DIVISOR;
    return garbage.reclaim(version, strategy, busy, strategy.maxDeadFraction(), slackBytes);
  }

  /** Picks a compaction that is only worthwhile while the store is idle. */
  @Nullable CompactionPlan pickIdle(
      Version version, CompactionStrategy strategy, Predicate<FileMetadata> busy) {
    CompactionPlan reclaimPlan =
        garbage.reclaim(
            version,
            strategy,
            busy,
            strategy.maxDeadFraction() / IDLE_TOLERANCE_DIVISOR,
            /* slackBytes= */ 0);
    return reclaimPlan != null ? reclaimPlan : strategy.pickIdle(version, busy);
  }

  /** Returns whether the store has too much dead data, or no estimate. */
  @SuppressWarnings("ReferenceEquality") // The result of a survey may be just as empty.
  public boolean isBehind(CompactionStrategy strategy) {
    return garbage == Garbage.NONE
        || !garbage.obsolete().isEmpty()
        || reclaim(tree.version(), strategy, file -> false) != null;
  }

  /**
   * Returns whether the active memtable hides so much that it should be flushed early. Surveys see
   * only tables, and a few small writes may take days to fill the memtable.
   */
  public boolean needsFlush(long memTableBytes) {
    ReadState state = tree.enter();
    try {
      long hiddenBytes = 0;
      for (OpenTable table : state.tables.all()) {
        for (SampledEntry entry : table.reader.sample()) {
          if (state.active.hides(entry.key(), state.tables.version.order())) {
            hiddenBytes += table.file.sizeBytes() / table.reader.sample().size();
          }
        }
      }
      long tolerated = memTableBytes + state.tables.version.bytes() / EARLY_FLUSH_DIVISOR;
      return state.frozen.isEmpty() && hiddenBytes > tolerated;
    } finally {
      state.leave();
    }
  }
}

package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.Version;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which files to compact next. A strategy is a pure function of the file metadata in a
 * version: it reads no files, keeps no state, and always returns the same result for the same
 * arguments.
 *
 * <p>Each strategy makes a different trade-off. Let N be the size of the store, M the size of a
 * memtable, and T the size ratio of adjacent levels:
 *
 * <table>
 *   <caption>Cost of each strategy</caption>
 *   <tr><th></th><th>writes per byte</th><th>places to search for a key</th><th>space beyond
 *       N</th></tr>
 *   <tr><td>{@link Leveled}</td><td>up to T per level</td><td>one per level</td><td>1/T</td></tr>
 *   <tr><td>{@link SizeTiered}</td><td>one per level</td><td>up to T per level</td><td>up to
 *       T</td></tr>
 * </table>
 */
public interface CompactionStrategy {
  /** Returns the target sizes. */
  TreeShape shape();

  /**
   * Picks the compaction that is most needed to keep the tree in shape.
   *
   * @param version the current files
   * @param busy returns whether a file must not be used, because it is being compacted or is
   *     corrupted
   * @return a plan, or null if no compaction is needed or possible now
   */
  @Nullable CompactionPlan pick(Version version, Predicate<FileMetadata> busy);

  /** Returns the fraction of dead bytes above which a busy store calls {@link #reclaim}. */
  double maxDeadFraction();

  /**
   * Picks a compaction that frees the dead data of a table, or is a step toward that.
   *
   * @param version the current files, which include the table
   * @param dead the table, which is not busy, and its dead data
   * @param busy returns whether a file must not be used
   * @return a plan, or null if none is possible now
   */
  @Nullable CompactionPlan reclaim(Version version, DeadData dead, Predicate<FileMetadata> busy);

  /**
   * Picks a compaction that is worthwhile while the store is idle. Repeated calls eventually return
   * null.
   *
   * @param version the current files
   * @param busy returns whether a file must not be used
   * @return a plan, or null if no compaction is worth its writes
   */
  default @Nullable CompactionPlan pickIdle(Version version, Predicate<FileMetadata> busy) {
    return null;
  }

  /**
   * Returns how many bytes are waiting to be merged downwards beyond what the strategy allows. The
   * store uses it to throttle writers early. The debt never grows by more than a constant factor of
   * the bytes written, whatever happens to the levels. Writers that are throttled by it are
   * therefore never stopped abruptly.
   *
   * @param version the current files
   * @return the number of bytes, or 0 for a tree in shape
   */
  long debtBytes(Version version);
}

package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import io.ashlar.storage.lsm.version.VersionEdit;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A planned compaction: its input files and what to do with them.
 *
 * @param action what to do with the files
 * @param inputs the files by sorted run, newest run first
 * @param outputLevel the destination level, ignored if the files are dropped
 * @param targetFileBytes the size at which a new output file is begun
 * @param cut null, or the first key that does not move down. The entries from this key on are
 *     written back to the level of the first input, as one file
 */
@SuppressWarnings("ArrayRecordComponent") // Plans differ in their files.
public record CompactionPlan(
    Action action,
    List<SortedRun> inputs,
    int outputLevel,
    long targetFileBytes,
    byte @Nullable [] cut) {
  /** Creates a plan whose whole output goes to one level. */
  public CompactionPlan(
      Action action, List<SortedRun> inputs, int outputLevel, long targetFileBytes) {
    this(action, inputs, outputLevel, targetFileBytes, null);
  }

  /** What to do with the files of a plan. */
  public enum Action {
    /** Merge them into new files. */
    MERGE,

    /** Assign them to another level, without reading or writing any data. */
    MOVE,
    /** Remove them without reading them, because nothing in them is needed. */
    DROP
  }

  /** Returns a plan that removes those files of a version that match a condition, if any. */
  public static @Nullable CompactionPlan drop(Version version, Predicate<FileMetadata> isObsolete) {
    List<SortedRun> inputs =
        version.runs().stream()
            .map(run -> SortedRun.of(run.level(), run.files().stream().filter(isObsolete).toList()))
            .filter(run -> !run.files().isEmpty())
            .toList();
    return inputs.isEmpty() ? null : new CompactionPlan(Action.DROP, inputs, 0, 0);
  }

  /** Returns all files of the plan. */
  public List<FileMetadata> files() {
    return inputs.stream().flatMap(run -> run.files().stream()).toList();
  }

  /** Returns the total size of the plan's files. */
  public long bytes() {
    return inputs.stream().mapToLong(SortedRun::bytes).sum();
  }

  /**
   * Returns an edit that removes the plan's files and, if they are only moved, adds them to their
   * new level.
   *
   * @return an edit to which a merge adds its outputs
   */
  public VersionEdit.Builder edit() {
    VersionEdit.Builder edit = VersionEdit.builder();
    for (SortedRun run : inputs) {
      for (FileMetadata file : run.files()) {
        edit.removed(run.level(), file.number());
        if (action == Action.MOVE) {
          edit.added(outputLevel, file);
        }
      }
    }
    return edit;
  }
}

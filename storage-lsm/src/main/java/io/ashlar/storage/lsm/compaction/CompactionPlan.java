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
 * @param reason why the compaction is needed
 * @param action what to do with the files
 * @param inputs the files by sorted run, newest run first
 * @param outputLevel the destination level, ignored if the files are dropped
 * @param targetFileBytes the size at which a new output file is begun
 * @param cut null, or the first key that does not move down. The entries from this key on are
 *     written back to the level of the first input, as one file
 */
@SuppressWarnings("ArrayRecordComponent") // Plans differ in their files.
public record CompactionPlan(
    CompactionReason reason,
    Action action,
    List<SortedRun> inputs,
    int outputLevel,
    long targetFileBytes,
    byte @Nullable [] cut) {
  /** The target file size of an output that is never split into several files. */
  static final long UNLIMITED_FILE_BYTES = Long.MAX_VALUE;

  /** Creates a plan whose whole output goes to one level. */
  public CompactionPlan(
      CompactionReason reason,
      Action action,
      List<SortedRun> inputs,
      int outputLevel,
      long targetFileBytes) {
    this(reason, action, inputs, outputLevel, targetFileBytes, null);
  }

  /** What to do with the files of a plan. */
  public enum Action {
    /** Merge them into new files. */
    MERGE,

    /** Assign them to another level, without reading or writing any data. */
    TRIVIAL_MOVE,
    /** Remove them without reading them, because nothing in them is needed. */
    DELETE_ONLY
  }

  /** Returns a plan that removes those files of a version that match a condition, if any. */
  public static @Nullable CompactionPlan deleteOnly(
      Version version, Predicate<FileMetadata> isObsolete) {
    List<SortedRun> inputs =
        version.runs().stream()
            .map(run -> SortedRun.of(run.level(), run.files().stream().filter(isObsolete).toList()))
            .filter(run -> !run.files().isEmpty())
            .toList();
    return inputs.isEmpty()
        ? null
        : new CompactionPlan(
            CompactionReason.OBSOLETE_TABLES,
            Action.DELETE_ONLY,
            inputs,
            /* outputLevel= */ 0,
            /* targetFileBytes= */ 0);
  }

  /** Returns a plan that merges adjacent files into one file of the same level. */
  static CompactionPlan rewrite(CompactionReason reason, int level, List<FileMetadata> files) {
    List<SortedRun> inputs =
        level == 0 ? oneRunEach(0, files) : List.of(SortedRun.of(level, files));
    return new CompactionPlan(reason, Action.MERGE, inputs, level, UNLIMITED_FILE_BYTES);
  }

  /** Returns a plan that assigns files to a lower level, in which they overlap nothing. */
  static CompactionPlan trivialMove(
      CompactionReason reason, int level, List<FileMetadata> files, int outputLevel) {
    return new CompactionPlan(
        reason, Action.TRIVIAL_MOVE, oneRunEach(level, files), outputLevel, UNLIMITED_FILE_BYTES);
  }

  /** Returns each file as a sorted run of its own, as level 0 requires. */
  static List<SortedRun> oneRunEach(int level, List<FileMetadata> files) {
    return files.stream().map(file -> SortedRun.of(level, List.of(file))).toList();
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
        if (action == Action.TRIVIAL_MOVE) {
          edit.added(outputLevel, file);
        }
      }
    }
    return edit;
  }
}

package io.ashlar.storage.lsm.compaction;

import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import io.ashlar.storage.lsm.version.SortedRun;
import io.ashlar.storage.lsm.version.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one sorted run per level, with each level T times larger than the one above, where T is
 * {@link TreeShape#ratio}. This gives low read and space amplification, at the cost of higher write
 * amplification.
 *
 * <p><b>Level sizes are derived from the bottommost level.</b> The bottommost level contains nearly
 * all data. In the worst case, everything above it is a newer version of data below, which makes
 * the older version obsolete. Each level may therefore have 1/T of the size of the level below it,
 * starting from the actual size of the last one. This keeps obsolete data below 1/(T-1) of the live
 * data. With fixed sizes starting at the top, a bottommost level that has just been started may be
 * smaller than the one above it, and half of the store may be obsolete (Dong et al., <i>Optimizing
 * Space Amplification in RocksDB</i>, CIDR 2017).
 *
 * <p><b>A level must be worthwhile.</b> Merging into a level of N bytes in portions of n bytes
 * costs (N + n) / n writes per byte. An intermediate level makes the last step cheaper, but is a
 * step of its own. A level that holds little more than one such portion saves nothing. Therefore,
 * if 1/T of the level below is less than {@link TreeShape#baseBytes}, a level may have that size
 * instead, but no more than a third of the level below. If even that is too small, the level does
 * not exist. Small stores thus trade space for fewer writes, until they are idle.
 *
 * <p><b>Levels may be skipped.</b> If a portion would make a level exceed its size, most of the
 * data would soon have to move on. It is therefore merged into the next level immediately, together
 * with everything it overlaps on the way. The exception is a next level so large that rewriting it
 * in parts is cheaper. The merge also stays small if the keys are skewed. A time series, for
 * example, deletes its oldest keys and writes its newest, and the files between them need not be
 * rewritten.
 *
 * <p><b>Compaction in parts.</b> A level that is too large passes one file down, which is merged
 * with the files that it overlaps. The strategy picks the file that moves the most data for the
 * fewest writes, and adds its neighbors if they reduce the cost. A file without overlaps is only
 * moved in the metadata, which is called a trivial move. Keys written in ascending order therefore
 * reach the bottommost level without being rewritten.
 *
 * <p><b>Files grow with their level:</b> see {@link TreeShape#fileBytesFor}. Moved files keep their
 * size, so once a level has many, they are concatenated. That rewrites ascending keys about once.
 *
 * <p><b>Dead data.</b> The sizes of the levels say nothing about deletions and expired values: a
 * tombstone of a few bytes can hide gigabytes. The store estimates those separately, and calls
 * {@link #reclaim} while more than a third of its bytes are dead.
 *
 * <p><b>Small files stay in level 0.</b> Some programs write little and flush often, for example
 * because they are started every minute. As long as the files of level 0 together are smaller than
 * a usual flush, they are only merged with each other (an intra-L0 compaction), and only into files
 * at least twice as large. Moving them down would leave as many files as there were flushes, and
 * merging them down would rewrite a part of the store for a few entries. Small neighbors that are
 * in another level already are merged within it.
 *
 * <p><b>If the way down is blocked,</b> because files below are busy, or corrupted and permanently
 * excluded, files would pile up in level 0, and a lookup would have to search each of them. Once
 * there are twice as many as usual, they are merged above the blocked files, within level 0 if
 * necessary. From there, each part moves down as soon as it can.
 *
 * @param shape the target sizes
 */
public record Leveled(TreeShape shape) implements CompactionStrategy {
  /** The maximum size of a merge of one level into the next, in files of minimum size. */
  private static final int MAX_MERGE_FILES = 25;

  /**
   * An alternative maximum, in files of the output level's target size. The larger maximum applies.
   * Merges are limited because level 0 may have to wait for them.
   */
  private static final int MAX_MERGE_GROWN_FILES = 12;

  /**
   * When a level's target size is raised toward the base size, it is capped at this fraction of the
   * level below.
   */
  private static final double MAX_LEVEL_FRACTION = 1 / 3.0;

  /** A level is worthwhile if its target size is at least this fraction of the base size. */
  private static final double MIN_LEVEL_FRACTION = 1 / 3.0;

  /**
   * A file is concatenated with its neighbors if it has at most this fraction of its level's target
   * file size. That includes files that were moved down unchanged: at the default ratio of ten, the
   * level above makes files that are smaller by the square root of ten.
   */
  private static final double SMALL_FILE_FRACTION = 1 / 3.0;

  /** The fraction of a busy store's bytes that may be dead. */
  private static final double MAX_DEAD_FRACTION = 1 / 3.0;

  /** The base size of a level, as a multiple of the usual flush size. */
  private static final int BASE_FLUSHES = 10;

  @Override
  public @Nullable CompactionPlan pick(Version version, Predicate<FileMetadata> busy) {
    // Concatenation comes first, because a busy store always has other work.
    for (int level = 1; level < version.levels(); level++) {
      CompactionPlan plan = concatenate(version, level, busy);
      if (plan != null) {
        return plan;
      }
    }
    for (int level : overfullLevels(version, busy)) {
      boolean staysInLevel0 = level == 0 && version.bytes(0) < usualFlushBytes();
      CompactionReason reason =
          level == 0 ? CompactionReason.LEVEL0_FILES : CompactionReason.LEVEL_SIZE;
      CompactionPlan plan =
          staysInLevel0 ? mergeSmallFiles(version, 0, busy) : compact(reason, version, level, busy);
      if (plan != null) {
        return plan;
      }
    }
    for (int level = 1; level < version.levels(); level++) {
      CompactionPlan plan = mergeSmallFiles(version, level, busy);
      if (plan != null) {
        return plan;
      }
    }
    return null;
  }

  /** Returns the levels that have reached their limit, the most urgent one first. */
  private List<Integer> overfullLevels(Version version, Predicate<FileMetadata> busy) {
    double[] scores = scores(version, busy);
    return IntStream.range(0, scores.length)
        .filter(level -> scores[level] >= 1)
        .boxed()
        .sorted(Comparator.comparingDouble(level -> -scores[level]))
        .toList();
  }

  private long usualFlushBytes() {
    return Math.min(shape.fileBytes(), shape.baseBytes() / BASE_FLUSHES);
  }

  /**
   * Merges small adjacent files of a level into one file of the same level. No file may be larger
   * than the others together, so each merge at least doubles the size of the file that an entry is
   * in. Only a few files in a row can be left over: their number grows with the logarithm of their
   * size.
   */
  private @Nullable CompactionPlan mergeSmallFiles(
      Version version, int level, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(level);
    for (int from = 0; from + shape.runs() <= files.size(); from++) {
      int end = from;
      long largest = 0;
      long total = 0;
      for (int i = from; i < files.size() && !busy.test(files.get(i)); i++) {
        largest = Math.max(largest, files.get(i).sizeBytes());
        total += files.get(i).sizeBytes();
        if (total > usualFlushBytes()) {
          break;
        }
        if (i - from + 1 >= shape.runs() && 2 * largest <= total) {
          end = i + 1;
        }
      }
      if (end > from) {
        return CompactionPlan.rewrite(
            CompactionReason.SMALL_FILES, level, files.subList(from, end));
      }
    }
    return null;
  }

  /** If a level has many files, merges adjacent ones that are far below its target file size. */
  private @Nullable CompactionPlan concatenate(
      Version version, int level, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(level);
    if (files.size() <= TreeShape.FEW_FILES) {
      return null;
    }
    long fullBytes = shape.fileBytesFor(version.bytes(level));
    Predicate<FileMetadata> isSmall =
        file -> file.sizeBytes() <= fullBytes * SMALL_FILE_FRACTION && !busy.test(file);
    // Allow the output to exceed the target size. Otherwise a few small files could be left between
    // large ones, and would never be merged.
    long maxBytes = fullBytes + fullBytes / 2;
    int from = 0;
    while (from < files.size()) {
      int to = from;
      long total = 0;
      while (to < files.size() && isSmall.test(files.get(to)) && total <= maxBytes) {
        total += files.get(to).sizeBytes();
        to++;
      }
      if (total >= fullBytes || to - from >= TreeShape.FEW_FILES) {
        return CompactionPlan.rewrite(CompactionReason.FILE_COUNT, level, files.subList(from, to));
      }
      from = to + 1;
    }
    return null;
  }

  /**
   * Returns the ratio of each level's size to its limit, except for the bottommost level. A level
   * needs compaction if its score is at least 1.
   */
  private double[] scores(Version version, Predicate<FileMetadata> busy) {
    int bottommost = version.bottommostLevel();
    double[] scores = new double[bottommost];
    scores[0] = (double) version.level(0).size() / shape.runs();
    double[] targets = targetBytes(version);
    for (int level = bottommost - 1; level > 0; level--) {
      // Data that is already moving down does not count.
      long bytes =
          version.level(level).stream()
              .filter(file -> !busy.test(file))
              .mapToLong(FileMetadata::sizeBytes)
              .sum();
      scores[level] =
          !isWorthHaving(targets[level]) && bytes > 0 ? Double.MAX_VALUE : bytes / targets[level];
    }
    return scores;
  }

  /** Returns the size limit of each level except level 0, in bytes. */
  private double[] targetBytes(Version version) {
    double[] targets = new double[version.levels()];
    double target = largestLevelBytes(version);
    for (int level = version.bottommostLevel(); level > 0; level--) {
      targets[level] = target;
      target =
          Math.max(
              target / shape.ratio(),
              Math.min(target * MAX_LEVEL_FRACTION, (double) shape.baseBytes()));
    }
    return targets;
  }

  private boolean isWorthHaving(double targetBytes) {
    return targetBytes >= shape.baseBytes() * MIN_LEVEL_FRACTION;
  }

  /** Returns the size of the largest level except level 0. */
  private static long largestLevelBytes(Version version) {
    return IntStream.range(1, version.levels()).mapToLong(version::bytes).max().orElse(0);
  }

  /**
   * Returns the level into which level 0 is merged: the uppermost one that is worthwhile or has
   * files.
   */
  private int baseLevel(Version version, double[] targets) {
    int base = version.bottommostLevel();
    while (base > 1 && isWorthHaving(targets[base - 1])) {
      base--;
    }
    for (int level = 1; level < base; level++) {
      if (version.bytes(level) > 0) {
        return level;
      }
    }
    return base;
  }

  private @Nullable CompactionPlan compact(
      CompactionReason reason, Version version, int level, Predicate<FileMetadata> busy) {
    return level == 0
        ? compactLevel0(reason, version, busy)
        : compactLevel(reason, version, level, busy);
  }

  private @Nullable CompactionPlan compactLevel0(
      CompactionReason reason, Version version, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(0);
    if (files.stream().anyMatch(busy)) {
      return compactIntraL0(version, busy);
    }
    double[] targets = targetBytes(version);
    int base = baseLevel(version, targets);
    for (int level : new int[] {version.bottommostLevel(), base}) {
      List<FileMetadata> movable = triviallyMovable(version, level);
      if (!movable.isEmpty()) {
        return CompactionPlan.trivialMove(reason, 0, movable, level);
      }
    }
    List<FileMetadata> below = version.overlapping(base, KeyRange.of(files, version.order()));
    if (below.stream().anyMatch(busy)) {
      return compactIntraL0(version, busy);
    }
    List<SortedRun> inputs = new ArrayList<>(CompactionPlan.oneRunEach(0, files));
    inputs.add(SortedRun.of(base, below));
    int output = extendToLowerLevels(version, targets, inputs, busy);
    return new CompactionPlan(
        reason,
        CompactionPlan.Action.MERGE,
        inputs,
        output,
        shape.fileBytesFor(version.bytes(output)));
  }

  /**
   * Extends a merge to the levels below as long as its result exceeds the size limit of its output
   * level. Returns the final output level.
   */
  private int extendToLowerLevels(
      Version version, double[] targets, List<SortedRun> inputs, Predicate<FileMetadata> busy) {
    int output = inputs.getLast().level();
    double bytes = inputs.stream().mapToLong(SortedRun::bytes).sum();
    while (bytes > targets[output] && output < version.bottommostLevel()) {
      List<FileMetadata> files = inputs.stream().flatMap(run -> run.files().stream()).toList();
      KeyRange keys = KeyRange.of(files, version.order());
      SortedRun next = SortedRun.of(output + 1, version.overlapping(output + 1, keys));
      boolean isBetterDoneInParts = next.bytes() > bytes * shape.ratio() / 2;
      boolean isSkewed =
          next.bytes() < version.bytes(output + 1)
              || files.stream().anyMatch(file -> file.rangeTombstones() > 0);
      boolean isLarge = bytes + next.bytes() > MAX_MERGE_FILES * shape.fileBytes();
      if (isBetterDoneInParts || (isSkewed && isLarge) || next.files().stream().anyMatch(busy)) {
        break;
      }
      inputs.add(next);
      bytes += next.bytes();
      output++;
    }
    return output;
  }

  /**
   * Merges the newest files of level 0, if there are many, while the way down is blocked. The
   * output goes to an empty level above the blocked files if there is one.
   */
  private @Nullable CompactionPlan compactIntraL0(Version version, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(0);
    int freeFiles = 0;
    while (freeFiles < files.size() && !busy.test(files.get(freeFiles))) {
      freeFiles++;
    }
    int minFiles = 2 * shape.runs();
    if (freeFiles < minFiles) {
      return null;
    }
    Tiers tiers = new Tiers(version, busy, shape);
    CompactionPlan all = tiers.merge(CompactionReason.LEVEL0_BLOCKED, 0, freeFiles);
    boolean leavesLevel0 = all != null && all.outputLevel() > 0;
    return leavesLevel0
        ? all
        : tiers.mergeSimilar(CompactionReason.LEVEL0_BLOCKED, minFiles, freeFiles);
  }

  /**
   * Returns the files of level 0 that can be moved to a level, because they overlap nothing there
   * or on the way.
   */
  private static List<FileMetadata> triviallyMovable(Version version, int target) {
    List<FileMetadata> files = version.level(0);
    List<FileMetadata> movable = new ArrayList<>();
    for (int i = files.size() - 1; i >= 0; i--) {
      FileMetadata file = files.get(i);
      boolean isFree =
          !wouldKeepTombstones(version, file, target)
              && IntStream.rangeClosed(1, target)
                  .allMatch(level -> version.overlapping(level, file.keys()).isEmpty())
              && files.subList(i + 1, files.size()).stream()
                  .noneMatch(older -> older.keys().overlaps(file.keys(), version.order()));
      if (isFree) {
        movable.add(file);
      }
    }
    return movable;
  }

  /**
   * Returns whether a merge could drop tombstones that would remain in the bottommost level if the
   * file were only moved.
   */
  private static boolean wouldKeepTombstones(Version version, FileMetadata file, int outputLevel) {
    return file.tombstones() + file.rangeTombstones() > 0
        && outputLevel == version.bottommostLevel();
  }

  private @Nullable CompactionPlan compactLevel(
      CompactionReason reason, Version version, int level, Predicate<FileMetadata> busy) {
    FileMetadata best = null;
    double minCost = Double.MAX_VALUE;
    for (FileMetadata file : version.level(level)) {
      List<FileMetadata> below = version.overlapping(level + 1, file.keys());
      double cost = overlapRatio(file, below);
      if (cost < minCost && !busy.test(file) && below.stream().noneMatch(busy)) {
        best = file;
        minCost = cost;
      }
    }
    return best == null ? null : compactFile(reason, version, level, best, busy);
  }

  /** Returns the number of bytes rewritten for each byte that moves down. */
  private static double overlapRatio(FileMetadata file, List<FileMetadata> below) {
    long rewrittenBytes = below.stream().mapToLong(FileMetadata::sizeBytes).sum();
    return (double) rewrittenBytes / file.sizeBytes();
  }

  /**
   * Adds neighboring files as long as this reduces the writes per byte. Files below that extend
   * beyond the edges are rewritten only once for all of them.
   */
  private CompactionPlan compactFile(
      CompactionReason reason,
      Version version,
      int level,
      FileMetadata file,
      Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(level);
    int from = files.indexOf(file);
    int to = from + 1;
    CompactionPlan plan = intoNextLevel(reason, version, level, files.subList(from, to));
    while (to < files.size()
        && isCheaper(version, level, files.subList(from, to + 1), plan, busy)) {
      to++;
      plan = intoNextLevel(reason, version, level, files.subList(from, to));
    }
    while (from > 0 && isCheaper(version, level, files.subList(from - 1, to), plan, busy)) {
      from--;
      plan = intoNextLevel(reason, version, level, files.subList(from, to));
    }
    return plan;
  }

  private boolean isCheaper(
      Version version,
      int level,
      List<FileMetadata> candidateFiles,
      CompactionPlan plan,
      Predicate<FileMetadata> busy) {
    CompactionPlan larger = intoNextLevel(plan.reason(), version, level, candidateFiles);
    long maxBytes =
        Math.max(
            MAX_MERGE_FILES * shape.fileBytes(), MAX_MERGE_GROWN_FILES * larger.targetFileBytes());
    return larger.bytes() <= maxBytes
        && writeAmplification(larger) < writeAmplification(plan)
        && larger.files().stream().noneMatch(busy);
  }

  /** Returns the number of bytes merged for each byte of the upper run. */
  private static double writeAmplification(CompactionPlan plan) {
    return (double) plan.bytes() / plan.inputs().get(0).bytes();
  }

  /** Moves adjacent files of a level to the next one. */
  private CompactionPlan intoNextLevel(
      CompactionReason reason, Version version, int level, List<FileMetadata> files) {
    List<FileMetadata> below = version.overlapping(level + 1, KeyRange.of(files, version.order()));
    if (below.isEmpty()
        && files.stream().noneMatch(f -> wouldKeepTombstones(version, f, level + 1))) {
      return CompactionPlan.trivialMove(reason, level, files, level + 1);
    }
    return new CompactionPlan(
        reason,
        CompactionPlan.Action.MERGE,
        List.of(SortedRun.of(level, files), SortedRun.of(level + 1, below)),
        level + 1,
        shape.fileBytesFor(version.bytes(level + 1)));
  }

  @Override
  public double maxDeadFraction() {
    return MAX_DEAD_FRACTION;
  }

  /**
   * Plans one step toward dropping a dead entry. If a write in a higher level hides the entry,
   * moves that write one level down. Otherwise compacts the entry's own table. Each step moves data
   * down or drops the entry, so the process terminates.
   */
  @Override
  public @Nullable CompactionPlan reclaim(
      Version version, DeadData dead, Predicate<FileMetadata> busy) {
    KeyRange key = KeyRange.closed(dead.key(), dead.key());
    int level = levelOf(version, dead.file());
    if (dead.cause() == DeadData.Cause.HIDDEN) {
      for (int newer = level - 1; newer >= 0; newer--) {
        if (mayHaveWriteSince(version.overlapping(newer, key), dead.hiddenAt())) {
          return compactKey(version, newer, key, busy);
        }
      }
    }
    boolean mustMoveDown =
        dead.cause() == DeadData.Cause.TOMBSTONE && level < version.bottommostLevel();
    if (level == 0 || mustMoveDown) {
      return compactKey(version, level, key, busy);
    }
    return CompactionPlan.rewrite(CompactionReason.DEAD_DATA, level, List.of(dead.file()));
  }

  private static int levelOf(Version version, FileMetadata file) {
    int level = 0;
    while (!version.overlapping(level, file.keys()).contains(file)) {
      level++;
    }
    return level;
  }

  private static boolean mayHaveWriteSince(List<FileMetadata> files, long sequence) {
    return files.stream().anyMatch(file -> file.largestSequence() >= sequence);
  }

  /** Moves the files of a level that may contain a key one level down. */
  private @Nullable CompactionPlan compactKey(
      Version version, int level, KeyRange key, Predicate<FileMetadata> busy) {
    if (level == 0) {
      return compactLevel0(CompactionReason.DEAD_DATA, version, busy);
    }
    CompactionPlan plan =
        compactFile(
            CompactionReason.DEAD_DATA,
            version,
            level,
            version.overlapping(level, key).get(0),
            busy);
    return plan.files().stream().anyMatch(busy) ? null : plan;
  }

  /** Merges downward until the upper levels together have at most 1/T of the last level's size. */
  @Override
  public @Nullable CompactionPlan pickIdle(Version version, Predicate<FileMetadata> busy) {
    int bottommost = version.bottommostLevel();
    long above = version.bytes() - version.bytes(bottommost);
    if (above * shape.ratio() <= version.bytes(bottommost)) {
      return null;
    }
    for (int level = 0; level < bottommost; level++) {
      CompactionPlan plan =
          version.bytes(level) > 0 ? compact(CompactionReason.IDLE, version, level, busy) : null;
      if (plan != null) {
        return plan;
      }
    }
    return null;
  }

  @Override
  public long debtBytes(Version version) {
    long largest = largestLevelBytes(version);
    long allowed = largest / (shape.ratio() - 1) + 2 * shape.baseBytes();
    return Math.max(0, version.bytes() - largest - allowed);
  }
}

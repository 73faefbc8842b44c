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
 * Keeps one sorted run per level, with each level T times larger than the one above: low read and
 * space amplification, at the cost of higher write amplification.
 *
 * <p><b>Level sizes are derived from the last level.</b> The last level contains nearly all data.
 * In the worst case, everything above it is a newer version of data below, which makes the older
 * version obsolete. Each level may therefore have 1/T of the size of the level below it, starting
 * from the actual size of the last one. This keeps obsolete data below 1/(T-1) of the live data.
 * With fixed sizes starting at the top, a last level that has just been started may be smaller than
 * the one above it, and half of the store may be obsolete (Dong et al., <i>Optimizing Space
 * Amplification in RocksDB</i>, CIDR 2017).
 *
 * <p><b>A level must be worthwhile.</b> Merging into a level of N bytes in portions of n bytes
 * costs (N + n) / n writes per byte. An intermediate level makes the last step cheaper, but is a
 * step of its own. A level that holds little more than one portion saves nothing. Therefore, if 1/T
 * of the level below is less than {@link TreeShape#baseBytes}, a level may have that size instead,
 * but no more than a third of the level below. If even that is too small, the level does not exist.
 * Small stores thus trade space for fewer writes, until they are idle.
 *
 * <p><b>Levels may be skipped.</b> If a portion would make a level exceed its size, most of the
 * data would soon have to move on. It is therefore merged into the next level immediately, together
 * with everything it overlaps on the way. The exception is a next level so large that rewriting it
 * in parts is cheaper. The merge also stays small if the keys are skewed. A time series, for
 * example, deletes its oldest keys and writes its newest, and the files between them need no copy.
 *
 * <p><b>Compaction in parts.</b> A level that is too large passes one file down, which is merged
 * with the files that it overlaps. The strategy picks the file that moves the most data for the
 * fewest writes, and adds its neighbors if they reduce the cost. A file without overlaps is only
 * moved in the metadata. Keys written in ascending order therefore reach the last level without
 * being rewritten.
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
 * a usual flush, they are only merged with each other, and only into files at least twice as large.
 * Moving them down would leave as many files as there were flushes, and merging them down would
 * rewrite a part of the store for a few entries. Small neighbors that are in another level already
 * are merged within it.
 *
 * <p><b>If the way down is blocked,</b> because files below are busy, or corrupted and permanently
 * excluded, files would pile up in level 0, and a lookup would have to search each of them. Once
 * there are twice as many as usual, they are merged above the blocked files. From there, each part
 * moves down as soon as it can.
 *
 * @param shape the target sizes
 */
public record Leveled(TreeShape shape) implements CompactionStrategy {
  /** The maximum size of a merge of one level into the next, in files of minimum size. */
  private static final int LARGEST_MERGE_FILES = 25;

  /** The same in files that have grown, if that is more. Level 0 may have to wait for the merge. */
  private static final int LARGEST_MERGE_GROWN_FILES = 12;

  /**
   * The maximum size of the smallest levels relative to the level below, and the minimum worthwhile
   * size relative to the base size.
   */
  private static final double THIRD = 1 / 3.0;

  /** The base size of a level, in usual flushes. */
  private static final int BASE_FLUSHES = 10;

  @Override
  public @Nullable CompactionPlan pick(Version version, Predicate<FileMetadata> busy) {
    for (int level = 1; level < version.levels(); level++) {
      // This comes first, because a busy store always has other work.
      CompactionPlan concatenation = concatenate(version, level, busy);
      if (concatenation != null) {
        return concatenation;
      }
    }
    double[] scores = scores(version, busy);
    List<Integer> mostUrgentFirst =
        IntStream.range(0, scores.length)
            .filter(level -> scores[level] >= 1)
            .boxed()
            .sorted(Comparator.comparingDouble(level -> -scores[level]))
            .toList();
    for (int level : mostUrgentFirst) {
      boolean isSmall = level == 0 && version.bytes(0) < usualFlushBytes();
      CompactionPlan plan = isSmall ? join(version, 0, busy) : compact(version, level, busy);
      if (plan != null) {
        return plan;
      }
    }
    CompactionPlan joined = null;
    for (int level = 1; joined == null && level < version.levels(); level++) {
      joined = join(version, level, busy);
    }
    return joined;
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
  private @Nullable CompactionPlan join(Version version, int level, Predicate<FileMetadata> busy) {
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
        return within(level, files.subList(from, end));
      }
    }
    return null;
  }

  /** Merges adjacent files that are far too small for a level with many files into one. */
  private @Nullable CompactionPlan concatenate(
      Version version, int level, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(level);
    if (files.size() <= TreeShape.FEW_FILES) {
      return null;
    }
    long fullBytes = shape.fileBytesFor(version.bytes(level));
    Predicate<FileMetadata> isSmall =
        file -> file.sizeBytes() <= fullBytes / shape.runs() && !busy.test(file);
    for (int from = 0, to = 0; from < files.size(); from = ++to) {
      long total = 0;
      // Goes beyond the full size, because a few files left between large ones would stay there.
      for (; to < files.size() && isSmall.test(files.get(to)) && total / 3 <= fullBytes / 2; to++) {
        total += files.get(to).sizeBytes();
      }
      if (total >= fullBytes || to - from >= TreeShape.FEW_FILES) {
        return within(level, files.subList(from, to));
      }
    }
    return null;
  }

  /** Merges adjacent files into one file of the same level. */
  static CompactionPlan within(int level, List<FileMetadata> files) {
    List<SortedRun> inputs =
        level > 0
            ? List.of(SortedRun.of(level, files))
            : files.stream().map(file -> SortedRun.of(0, List.of(file))).toList();
    return new CompactionPlan(CompactionPlan.Action.MERGE, inputs, level, Long.MAX_VALUE);
  }

  /**
   * Returns the ratio of each level's size to its limit, except for the last level. A level needs
   * compaction from 1 on.
   */
  private double[] scores(Version version, Predicate<FileMetadata> busy) {
    int last = version.levels() - 1;
    double[] scores = new double[last];
    scores[0] = (double) version.level(0).size() / shape.runs();
    double[] targets = targets(version);
    for (int level = last - 1; level > 0; level--) {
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
  private double[] targets(Version version) {
    double[] targets = new double[version.levels()];
    double target = largest(version);
    for (int level = version.levels() - 1; level > 0; level--) {
      targets[level] = target;
      target =
          Math.max(target / shape.ratio(), Math.min(target * THIRD, (double) shape.baseBytes()));
    }
    return targets;
  }

  private boolean isWorthHaving(double targetBytes) {
    return targetBytes >= shape.baseBytes() * THIRD;
  }

  /** Returns the size of the largest level except level 0. */
  private static long largest(Version version) {
    return IntStream.range(1, version.levels()).mapToLong(version::bytes).max().orElse(0);
  }

  /**
   * Returns the level into which level 0 is merged: the uppermost one that is worthwhile or has
   * files.
   */
  private int base(Version version, double[] targets) {
    int base = version.levels() - 1;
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
      Version version, int level, Predicate<FileMetadata> busy) {
    return level == 0 ? compactLevel0(version, busy) : compactLevel(version, level, busy);
  }

  private @Nullable CompactionPlan compactLevel0(Version version, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(0);
    if (files.stream().anyMatch(busy)) {
      return gather(version, busy);
    }
    double[] targets = targets(version);
    int base = base(version, targets);
    for (int level : new int[] {version.levels() - 1, base}) {
      List<FileMetadata> movable = movable(version, level);
      if (!movable.isEmpty()) {
        return move(0, movable, level);
      }
    }
    List<FileMetadata> below = version.overlapping(base, KeyRange.of(files, version.order()));
    if (below.stream().anyMatch(busy)) {
      return gather(version, busy);
    }
    List<SortedRun> inputs = new ArrayList<>();
    files.forEach(file -> inputs.add(SortedRun.of(0, List.of(file))));
    inputs.add(SortedRun.of(base, below));
    int output = passOn(version, targets, inputs, busy);
    return new CompactionPlan(
        CompactionPlan.Action.MERGE, inputs, output, shape.fileBytesFor(version.bytes(output)));
  }

  /**
   * Extends a merge to the levels below as long as its result exceeds the size limit of its output
   * level. Returns the final output level.
   */
  private int passOn(
      Version version, double[] targets, List<SortedRun> inputs, Predicate<FileMetadata> busy) {
    int output = inputs.get(inputs.size() - 1).level();
    double bytes = inputs.stream().mapToLong(SortedRun::bytes).sum();
    while (bytes > targets[output] && output < version.levels() - 1) {
      List<FileMetadata> files = inputs.stream().flatMap(run -> run.files().stream()).toList();
      KeyRange keys = KeyRange.of(files, version.order());
      SortedRun next = SortedRun.of(output + 1, version.overlapping(output + 1, keys));
      boolean isBetterDoneInParts = next.bytes() > bytes * shape.ratio() / 2;
      boolean isSkewed =
          next.bytes() < version.bytes(output + 1)
              || files.stream().anyMatch(file -> file.rangeTombstones() > 0);
      boolean isLarge = bytes + next.bytes() > LARGEST_MERGE_FILES * shape.fileBytes();
      if (isBetterDoneInParts || (isSkewed && isLarge) || next.files().stream().anyMatch(busy)) {
        break;
      }
      inputs.add(next);
      bytes += next.bytes();
      output++;
    }
    return output;
  }

  /** Merges the newest files of level 0, if there are many, above those that are not free. */
  private @Nullable CompactionPlan gather(Version version, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(0);
    int free = 0;
    while (free < files.size() && !busy.test(files.get(free))) {
      free++;
    }
    if (free < 2 * shape.runs()) {
      return null;
    }
    Tiers tiers = new Tiers(version, busy, shape);
    CompactionPlan all = tiers.merge(0, free);
    boolean leavesLevel0 = all != null && all.outputLevel() > 0;
    return leavesLevel0 ? all : tiers.mergeSimilar(2 * shape.runs(), free);
  }

  /**
   * Returns the files of level 0 that can be moved to a level, because they overlap nothing there
   * or on the way.
   */
  private static List<FileMetadata> movable(Version version, int target) {
    List<FileMetadata> files = version.level(0);
    List<FileMetadata> movable = new ArrayList<>();
    for (int i = files.size() - 1; i >= 0; i--) {
      FileMetadata file = files.get(i);
      boolean isFree =
          !isWorthReading(version, file, target)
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
   * Returns whether a merge could drop tombstones that would remain in the last level if the file
   * were only moved.
   */
  private static boolean isWorthReading(Version version, FileMetadata file, int outputLevel) {
    return file.tombstones() + file.rangeTombstones() > 0 && outputLevel == version.levels() - 1;
  }

  private CompactionPlan move(int level, List<FileMetadata> files, int outputLevel) {
    List<SortedRun> inputs =
        files.stream().map(file -> SortedRun.of(level, List.of(file))).toList();
    return new CompactionPlan(CompactionPlan.Action.MOVE, inputs, outputLevel, shape.fileBytes());
  }

  private @Nullable CompactionPlan compactLevel(
      Version version, int level, Predicate<FileMetadata> busy) {
    FileMetadata best = null;
    double leastCost = Double.MAX_VALUE;
    for (FileMetadata file : version.level(level)) {
      List<FileMetadata> below = version.overlapping(level + 1, file.keys());
      // The bytes that are rewritten for each byte that moves down.
      double cost = (double) SortedRun.of(level + 1, below).bytes() / file.sizeBytes();
      if (cost < leastCost && !busy.test(file) && below.stream().noneMatch(busy)) {
        best = file;
        leastCost = cost;
      }
    }
    return best == null ? null : compactFile(version, level, best, busy);
  }

  /**
   * Adds neighboring files as long as this reduces the writes per byte. Files below that extend
   * beyond the edges are rewritten only once for all of them.
   */
  private CompactionPlan compactFile(
      Version version, int level, FileMetadata file, Predicate<FileMetadata> busy) {
    List<FileMetadata> files = version.level(level);
    int from = files.indexOf(file);
    int to = from + 1;
    CompactionPlan plan = down(version, level, files.subList(from, to));
    while (to < files.size() && isBetter(version, level, files.subList(from, to + 1), plan, busy)) {
      to++;
      plan = down(version, level, files.subList(from, to));
    }
    while (from > 0 && isBetter(version, level, files.subList(from - 1, to), plan, busy)) {
      from--;
      plan = down(version, level, files.subList(from, to));
    }
    return plan;
  }

  private boolean isBetter(
      Version version,
      int level,
      List<FileMetadata> more,
      CompactionPlan plan,
      Predicate<FileMetadata> busy) {
    CompactionPlan larger = down(version, level, more);
    return larger.bytes()
            <= Math.max(
                LARGEST_MERGE_FILES * shape.fileBytes(),
                LARGEST_MERGE_GROWN_FILES * larger.targetFileBytes())
        && bytesMerged(larger) < bytesMerged(plan)
        && larger.files().stream().noneMatch(busy);
  }

  /** Returns the number of bytes merged for each byte of the upper run. */
  private static double bytesMerged(CompactionPlan plan) {
    return (double) plan.bytes() / plan.inputs().get(0).bytes();
  }

  /** Moves adjacent files of a level to the next one. */
  private CompactionPlan down(Version version, int level, List<FileMetadata> files) {
    List<FileMetadata> below = version.overlapping(level + 1, KeyRange.of(files, version.order()));
    if (below.isEmpty() && files.stream().noneMatch(f -> isWorthReading(version, f, level + 1))) {
      return move(level, files, level + 1);
    }
    return new CompactionPlan(
        CompactionPlan.Action.MERGE,
        List.of(SortedRun.of(level, files), SortedRun.of(level + 1, below)),
        level + 1,
        shape.fileBytesFor(version.bytes(level + 1)));
  }

  @Override
  public double maxDeadFraction() {
    return THIRD;
  }

  /**
   * Moves the write that hides the dead entry one level down. If the entry needs no newer table,
   * its own is merged instead. Each step moves data down or drops the entry, so the steps come to
   * an end.
   */
  @Override
  public @Nullable CompactionPlan reclaim(
      Version version, DeadData dead, Predicate<FileMetadata> busy) {
    KeyRange key = KeyRange.closed(dead.key(), dead.key());
    int level = 0;
    int newerLevel = -1;
    for (; !version.overlapping(level, key).contains(dead.file()); level++) {
      if (dead.cause() == DeadData.Cause.HIDDEN
          && version.overlapping(level, key).stream()
              .anyMatch(file -> file.largestSequence() >= dead.hiddenAt())) {
        newerLevel = level;
      }
    }
    if (newerLevel >= 0) {
      return pushDown(version, newerLevel, key, busy);
    }
    boolean mustSink = dead.cause() == DeadData.Cause.TOMBSTONE && level < version.levels() - 1;
    return level == 0 || mustSink
        ? pushDown(version, level, key, busy)
        : within(level, List.of(dead.file()));
  }

  private @Nullable CompactionPlan pushDown(
      Version version, int level, KeyRange key, Predicate<FileMetadata> busy) {
    if (level == 0) {
      return compactLevel0(version, busy);
    }
    CompactionPlan plan = compactFile(version, level, version.overlapping(level, key).get(0), busy);
    return plan.files().stream().anyMatch(busy) ? null : plan;
  }

  /** Merges downwards until the upper levels have at most a T-th of the size of the last one. */
  @Override
  public @Nullable CompactionPlan pickIdle(Version version, Predicate<FileMetadata> busy) {
    int last = version.levels() - 1;
    long above = version.bytes() - version.bytes(last);
    boolean isWasteful = above * shape.ratio() > version.bytes(last);
    CompactionPlan plan = null;
    for (int level = 0; isWasteful && plan == null && level < last; level++) {
      plan = version.bytes(level) > 0 ? compact(version, level, busy) : null;
    }
    return plan;
  }

  @Override
  public long debtBytes(Version version) {
    long largest = largest(version);
    long allowed = largest / (shape.ratio() - 1) + 2 * shape.baseBytes();
    return Math.max(0, version.bytes() - largest - allowed);
  }
}

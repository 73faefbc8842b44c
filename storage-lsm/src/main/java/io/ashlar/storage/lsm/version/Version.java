package io.ashlar.storage.lsm.version;

import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The files of the store at one moment, by level. Immutable, so any number of threads can read it
 * while the store changes.
 *
 * <p><b>Invariants.</b> For each key, the entries in a level are newer than those in any deeper
 * level. Level 0 receives flushed memtables as they are: its files may overlap, and are sorted from
 * newest to oldest. Every other level is one sorted run: its files are disjoint by user key and
 * sorted, so at most one of them contains a given key. All versions of a key in a run are in the
 * same file. If they were spread over two files, compacting only the file with the newer version
 * would move it below the older one, which would then reappear.
 *
 * <p>A strategy that keeps several runs of similar size uses one level for each. {@link #runs()}
 * treats both cases alike.
 */
public final class Version {
  /**
   * The number of levels in a store. A strategy that needs more runs keeps the newest ones in level
   * 0.
   */
  static final int LEVELS = 7;

  /** Newest first. Files of the same flush are disjoint, so their relative order is irrelevant. */
  private static final Comparator<FileMetadata> NEWEST_FIRST =
      Comparator.comparingLong(FileMetadata::largestSequence)
          .thenComparingLong(FileMetadata::number)
          .reversed();

  private final KeyComparator order;
  private final List<List<FileMetadata>> levels;
  private final long[] bytes;

  /** The key ranges of each level's files. Empty for level 0. */
  private final LevelBounds[] bounds;

  private Version(KeyComparator order, List<List<FileMetadata>> levels) {
    this.order = order;
    this.levels = levels;
    bytes = levels.stream().mapToLong(Version::size).toArray();
    bounds = new LevelBounds[levels.size()];
    for (int level = 0; level < bounds.length; level++) {
      bounds[level] = new LevelBounds(order, level == 0 ? List.of() : levels.get(level));
    }
  }

  private static long size(List<FileMetadata> files) {
    return files.stream().mapToLong(FileMetadata::sizeBytes).sum();
  }

  /**
   * {@return a version without files}
   *
   * @param levels the number of levels, from 2 to 127
   * @param order the store's comparator
   */
  public static Version empty(int levels, KeyComparator order) {
    if (levels < 2 || levels > Byte.MAX_VALUE) {
      throw new IllegalArgumentException("levels=" + levels + ", must be from 2 to 127");
    }
    return new Version(order, Collections.nCopies(levels, List.of()));
  }

  /** Returns the number of levels, including empty ones. */
  public int levels() {
    return levels.size();
  }

  /** Returns the last level, which has the oldest data and most of the bytes. */
  public int bottommostLevel() {
    return levels.size() - 1;
  }

  /** Returns the store's comparator. */
  public KeyComparator order() {
    return order;
  }

  /**
   * Returns the files of a level. Those of level 0 are sorted from newest to oldest, those of other
   * levels by key.
   *
   * @param level from 0 to {@link #levels()} - 1
   * @return its files, unmodifiable
   */
  public List<FileMetadata> level(int level) {
    return levels.get(level);
  }

  /**
   * Returns the size of a level.
   *
   * @param level from 0 to {@link #levels()} - 1
   * @return the total size of its files in bytes
   */
  public long bytes(int level) {
    return bytes[level];
  }

  /** Returns the total size of all files in bytes. */
  public long bytes() {
    long sum = 0;
    for (long level : bytes) {
      sum += level;
    }
    return sum;
  }

  /** Returns all files, level by level. */
  public List<FileMetadata> files() {
    return levels.stream().flatMap(List::stream).toList();
  }

  /**
   * Returns the sorted runs from newest to oldest: each file of level 0, then each other non-empty
   * level.
   */
  public List<SortedRun> runs() {
    List<SortedRun> runs = new ArrayList<>();
    for (FileMetadata file : levels.get(0)) {
      runs.add(SortedRun.of(0, List.of(file)));
    }
    for (int level = 1; level < levels.size(); level++) {
      if (!levels.get(level).isEmpty()) {
        runs.add(new SortedRun(level, levels.get(level), bytes[level]));
      }
    }
    return runs;
  }

  /**
   * Finds the only file of a level that may contain a key. Allocates nothing.
   *
   * @param level from 1 to {@link #levels()} - 1
   * @param key the array that contains the key
   * @param offset the index of its first byte
   * @param length its length in bytes
   * @param head {@link KeyComparator#head} of the key
   * @return the file's index in {@link #level}, or -1 if there is none
   */
  public int find(int level, byte[] key, int offset, int length, long head) {
    return bounds[level].find(key, offset, length, head);
  }

  /**
   * Returns the files of a level that may contain a key in a range.
   *
   * @param level from 0 to {@link #levels()} - 1
   * @param range the keys
   * @return the files in the level's order
   */
  public List<FileMetadata> overlapping(int level, KeyRange range) {
    List<FileMetadata> files = levels.get(level);
    if (level == 0) {
      return files.stream().filter(file -> file.keys().overlaps(range, order)).toList();
    }
    byte[] smallest = range.smallest();
    long head = order.head(smallest, 0, smallest.length);
    int from = bounds[level].firstNotBefore(smallest, 0, smallest.length, head);
    int to = from;
    while (to < files.size() && !range.isBefore(files.get(to).keys(), order)) {
      to++;
    }
    return files.subList(from, to);
  }

  /**
   * Returns the version that results from an edit.
   *
   * @param edit the files to add and remove
   * @return the next version. This version does not change
   * @throws IllegalStateException if a file to remove does not exist, or a file to add would
   *     violate the invariants
   */
  public Version apply(VersionEdit edit) {
    List<List<FileMetadata>> next = new ArrayList<>(levels);
    for (int level = 0; level < next.size(); level++) {
      next.set(level, apply(edit, level));
    }
    return new Version(order, List.copyOf(next));
  }

  private List<FileMetadata> apply(VersionEdit edit, int level) {
    Set<Long> removed = new HashSet<>();
    for (VersionEdit.Removal removal : edit.removed()) {
      if (removal.level() == level) {
        removed.add(removal.number());
      }
    }
    List<FileMetadata> files = new ArrayList<>(levels.get(level));
    files.removeIf(file -> removed.remove(file.number()));
    if (!removed.isEmpty()) {
      throw new IllegalStateException("files " + removed + " are not in level " + level);
    }
    boolean grows = false;
    for (VersionEdit.Addition addition : edit.added()) {
      if (addition.level() == level) {
        files.add(addition.file());
        grows = true;
      }
    }
    if (!grows) {
      return files.size() == levels.get(level).size() ? levels.get(level) : List.copyOf(files);
    }
    if (level == 0) {
      files.sort(NEWEST_FIRST);
    } else {
      files.sort((a, b) -> compare(a.smallest(), b.smallest()));
      checkDisjoint(level, files);
    }
    return List.copyOf(files);
  }

  /**
   * Checks the invariants, for tests and for a store that has just been opened.
   *
   * @throws IllegalStateException if a level is not sorted, or a file number occurs twice
   */
  public void check() {
    Set<Long> numbers = new HashSet<>();
    for (FileMetadata file : files()) {
      if (!numbers.add(file.number())) {
        throw new IllegalStateException("file " + file.number() + " is a duplicate");
      }
      if (compare(file.smallest(), file.largest()) > 0) {
        throw new IllegalStateException("file " + file.number() + " ends before it begins");
      }
    }
    for (int level = 1; level < levels.size(); level++) {
      checkDisjoint(level, levels.get(level));
    }
  }

  private void checkDisjoint(int level, List<FileMetadata> files) {
    for (int i = 1; i < files.size(); i++) {
      if (!files.get(i - 1).keys().isBefore(files.get(i).keys(), order)) {
        throw new IllegalStateException(
            "files %d and %d of level %d overlap"
                .formatted(files.get(i - 1).number(), files.get(i).number(), level));
      }
    }
  }

  private int compare(byte[] a, byte[] b) {
    return order.compare(a, 0, a.length, b, 0, b.length);
  }
}

package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.RangeTombstones;
import io.ashlar.storage.lsm.version.Version;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** The open tables of one version of the tree. Immutable. */
public final class TableSet {
  public final Version version;

  /** By level, each in the order of {@link Version#level}. */
  private final OpenTable[][] levels;

  /** The non-empty levels except level 0, from newest to oldest. */
  public final int[] sortedRuns;

  /** The range tombstones of all tables of a level, for each level except 0. */
  private final RangeTombstones[] deletions;

  private final Function<FileMetadata, OpenTable> open;
  private final Consumer<List<OpenTable>> whenUnused;

  /** The number of read states that use this set. */
  private final AtomicInteger uses = new AtomicInteger();

  /**
   * Creates the set of a version's tables.
   *
   * @param version the version
   * @param open returns the open table of a file
   * @param whenUnused receives the tables that no set uses any more once this one is released
   */
  TableSet(
      Version version,
      Function<FileMetadata, OpenTable> open,
      Consumer<List<OpenTable>> whenUnused) {
    this.version = version;
    this.open = open;
    this.whenUnused = whenUnused;
    levels = new OpenTable[version.levels()][];
    for (int level = 0; level < levels.length; level++) {
      levels[level] = version.level(level).stream().map(open).toArray(OpenTable[]::new);
    }
    sortedRuns =
        IntStream.range(1, levels.length).filter(level -> levels[level].length > 0).toArray();
    deletions = new RangeTombstones[levels.length];
    for (int level = 1; level < levels.length; level++) {
      deletions[level] =
          RangeTombstones.of(
              version.order(),
              Arrays.stream(levels[level])
                  .flatMap(table -> table.reader.rangeTombstones().stream())
                  .toList());
    }
    all().forEach(OpenTable::retain);
  }

  /**
   * Returns the tables of a level. Those of level 0 are sorted from newest to oldest and may
   * overlap. Those of other levels are sorted by key and disjoint.
   */
  public OpenTable[] level(int level) {
    return levels[level];
  }

  /** Returns the range tombstones of a level other than 0. */
  public RangeTombstones rangeTombstones(int level) {
    return deletions[level];
  }

  /** Returns the reader of one of the set's files. */
  public TableReader open(FileMetadata file) {
    return open.apply(file).reader;
  }

  /** Returns all tables. */
  public List<OpenTable> all() {
    return Arrays.stream(levels).flatMap(Arrays::stream).toList();
  }

  void retain() {
    uses.getAndIncrement();
  }

  public void release() {
    if (uses.decrementAndGet() == 0) {
      List<OpenTable> unused = all().stream().filter(OpenTable::release).toList();
      if (!unused.isEmpty()) {
        whenUnused.accept(unused);
      }
    }
  }
}

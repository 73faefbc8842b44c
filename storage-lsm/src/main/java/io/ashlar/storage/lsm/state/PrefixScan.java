package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.entry.Cursor;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.table.TableReader;
import io.ashlar.storage.lsm.version.FileMetadata;
import io.ashlar.storage.lsm.version.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Restricts a scan to the keys of one prefix, and tells which memtables and tables it needs. Used
 * by one thread at a time.
 *
 * <p><b>Filters never change the result.</b> Keys of other prefixes can lie between those of the
 * scan's prefix. For example, if the prefix is a key without its last byte, "ab1" lies between "aa"
 * and "ac". The scan sees only some entries of such keys, namely those in the runs that it needs
 * anyway. It might see an old value and miss its deletion. Therefore:
 *
 * <ul>
 *   <li>The iterator passes over every key that this class does not {@linkplain #includes include},
 *       whether or not a filter has excluded anything.
 *   <li>A {@link DeadRun} looks for such keys in all runs before it tells other iterators to skip a
 *       range.
 * </ul>
 */
public final class PrefixScan {
  private final PrefixRule rule;
  private final KeyComparator order;
  private final FilterStats filters;
  private final byte[] prefix;
  private final long hash;
  private final byte @Nullable [] lower;
  private final byte @Nullable [] upper;

  /**
   * Creates the restriction of one scan.
   *
   * @param lower the scan's inclusive lower bound, or null
   * @param upper its exclusive upper bound, or null
   */
  public PrefixScan(
      PrefixRule rule,
      KeyComparator order,
      FilterStats filters,
      byte[] prefix,
      byte @Nullable [] lower,
      byte @Nullable [] upper) {
    this.rule = rule;
    this.order = order;
    this.filters = filters;
    this.prefix = prefix;
    this.lower = lower;
    this.upper = upper;
    hash = KeyHash.of(prefix, 0, prefix.length);
  }

  /** Returns whether the key of a cursor's entry has the prefix. */
  public boolean includes(Cursor entry) {
    byte[] key = entry.key();
    int offset = entry.keyOffset();
    return rule.prefixLength(key, offset, entry.keyLength()) == prefix.length
        && Arrays.equals(key, offset, offset + prefix.length, prefix, 0, prefix.length);
  }

  /**
   * Returns whether a memtable may contain the prefix. The caller must choose the scan's sequence
   * number first, so that the filter includes all visible writes.
   */
  boolean needs(MemorySource memTable) {
    return memTable.entries.mayContain(hash);
  }

  /**
   * Checks a table's key range and then its filter, and returns whether the scan must read the
   * table. If the filter excludes the table, counts that in the filter statistics.
   */
  boolean probe(OpenTable table) {
    KeyRange bounds = boundsWithin(table.file, table.file);
    return table.file.keys().overlaps(bounds, order) && probeFilter(table.reader, bounds);
  }

  /**
   * Probes the tables of a non-empty level below level 0 like {@link #probe}, and returns the files
   * that the scan must read.
   */
  List<FileMetadata> probeLevel(TableSet tables, int level) {
    List<FileMetadata> files = tables.version.level(level);
    KeyRange bounds = boundsWithin(files.getFirst(), files.getLast());
    List<FileMetadata> needed = new ArrayList<>();
    for (FileMetadata file : tables.version.overlapping(level, bounds)) {
      if (probeFilter(tables.open(file), bounds)) {
        needed.add(file);
      }
    }
    return needed;
  }

  /** Returns the scan's bounds. A missing bound is replaced with that end of the sorted run. */
  private KeyRange boundsWithin(FileMetadata first, FileMetadata last) {
    byte[] smallest = lower == null ? first.keys().smallest() : lower;
    return upper == null
        ? KeyRange.closed(smallest, last.keys().largest())
        : new KeyRange(smallest, upper, /* largestExcluded= */ true);
  }

  private boolean probeFilter(TableReader table, KeyRange bounds) {
    if (table.mayContainPrefix(hash, bounds.smallest(), bounds.largest())) {
      return true;
    }
    filters.count(/* addedNegatives= */ 1, /* addedFalsePositives= */ 0);
    return false;
  }
}

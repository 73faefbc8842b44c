package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.DeletionSurvey;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.PageBuilder;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.btree.cow.TreeEditor;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The uncommitted changes of a transaction. They exist only here, so a rollback needs no undo log.
 * Deleting a range removes the buffered entries in it, so an entry within a deleted range was
 * written later, and takes precedence. Not thread-safe.
 */
final class WriteSet {
  private final NavigableMap<byte[], Cell> entries = new TreeMap<>(Keys.ORDER);

  /** The newest entries. They move to {@link #entries} when a range of them is needed. */
  private final RecentWrites recent = new RecentWrites();

  final RangeSet deleted = new RangeSet();

  /**
   * Ranges in which a cursor has found only deleted entries. Later cursors jump over them, so that
   * repeatedly removing the first entry does not take quadratic time.
   */
  final RangeSet vacant = new RangeSet();

  private final DeletionSurvey survey = new DeletionSurvey();
  private List<RangeCounter> counters = List.of();

  /** The size of the entries. It includes recent ones that have been overwritten. */
  private long entryBytes;

  private long changes;

  void put(Cell entry) {
    if (!entry.isDeletion()) {
      vacant.remove(entry.key());
    }
    recent.add(entry);
    entryBytes += bytes(entry);
    changes++;
    for (int i = 0; i < counters.size(); i++) {
      counters.get(i).onWritten(entry);
    }
  }

  void delete(KeyRange range) {
    if (!range.isEmpty()) {
      Collection<Cell> covered = within(range);
      entryBytes -= covered.stream().mapToLong(WriteSet::bytes).sum();
      covered.clear();
      deleted.add(range);
      changes++;
      counters.forEach(counter -> counter.onDeleted(range));
    }
  }

  /** Returns the number of writes so far. */
  long changes() {
    return changes;
  }

  /** Returns a counter that follows all further writes. */
  RangeCounter newCounter(PageTree snapshot, @Nullable ReadSet reads) {
    RangeCounter counter = new RangeCounter(this, snapshot, reads);
    counters = Stream.concat(counters.stream(), Stream.of(counter)).toList();
    return counter;
  }

  /** Returns the entries by key. The result is valid until the next write. */
  NavigableMap<byte[], Cell> entries() {
    if (!recent.cells().isEmpty()) {
      for (Cell entry : recent.cells()) {
        Cell replaced = entries.put(entry.key(), entry);
        entryBytes -= replaced == null ? 0 : bytes(replaced);
      }
      recent.clear();
    }
    return entries;
  }

  /** Returns the entries in the order of their keys. The result is valid until the next call. */
  Collection<Cell> inOrder() {
    if (!entries.isEmpty()) {
      return entries().values();
    }
    recent.sort();
    return recent.cells();
  }

  /** Returns the write that determines a key, which may be a deletion, or null if there is none. */
  @Nullable Cell find(byte[] key) {
    Cell entry = recent.find(key);
    if (entry == null) {
      entry = entries.get(key);
    }
    return entry == null && deleted.find(key) != null ? Cell.of(key, null) : entry;
  }

  private static long bytes(Cell entry) {
    return (long) RangeSet.ELEMENT_BYTES + entry.key().length + Math.max(0, entry.length());
  }

  Collection<Cell> within(KeyRange range) {
    return entries().subMap(range.from(), range.to()).values();
  }

  /** Returns the first entry of a range that is not a deletion, or null. */
  @Nullable Cell firstPut(KeyRange range) {
    for (Cell entry : within(range)) {
      if (!entry.isDeletion()) {
        return entry;
      }
    }
    return null;
  }

  /**
   * Returns whether a range has an entry that is not a deletion. Unlike {@link #firstPut}, this
   * sorts the entries instead of building their search tree, which suits a transaction's end.
   */
  boolean finallyPutsInto(KeyRange range) {
    if (!(inOrder() instanceof List<Cell> sorted)) {
      return firstPut(range) != null;
    }
    int found =
        Collections.binarySearch(
            sorted, Cell.of(range.from(), null), Comparator.comparing(Cell::key, Keys.ORDER));
    return sorted.subList(found < 0 ? ~found : found, sorted.size()).stream()
        .takeWhile(entry -> range.contains(entry.key()))
        .anyMatch(entry -> !entry.isDeletion());
  }

  /** Returns the size on the heap, which exceeds the size in the log. */
  long bytes() {
    return entryBytes + deleted.bytes();
  }

  /** Returns whether the writes are too large even without those that were overwritten. */
  boolean exceeds(long maxBytes) {
    if (bytes() > maxBytes) {
      entries();
    }
    return bytes() > maxBytes;
  }

  boolean isEmpty() {
    return bytes() == 0;
  }

  boolean onlyDeletes() {
    for (Cell entry : inOrder()) {
      if (!entry.isDeletion()) {
        return false;
      }
    }
    return true;
  }

  /** Reads in advance what {@link #applyTo} needs to know about the deleted ranges. */
  void surveyDeletions(PageTree snapshot) {
    deleted.ranges().forEach(range -> survey.add(snapshot, range));
  }

  /** Returns the root of a tree with these changes. */
  Page applyTo(PageBuilder builder, Page root) {
    List<Cell> edits = List.copyOf(inOrder());
    Page overwritten =
        edits.size() == 1 && deleted.bytes() == 0
            ? TreeEditor.overwrite(builder, root, edits.get(0))
            : null;
    return overwritten != null
        ? overwritten
        : TreeEditor.apply(builder, root, List.copyOf(deleted.ranges()), survey, edits);
  }
}

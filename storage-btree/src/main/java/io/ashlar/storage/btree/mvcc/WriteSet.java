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
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The uncommitted changes of a transaction. They exist only here, so a rollback needs no undo log.
 * Deleting a range removes the buffered entries in it, so an entry within a deleted range was
 * written later, and takes precedence. Not thread-safe.
 */
final class WriteSet {
  final NavigableMap<byte[], Cell> entries = new TreeMap<>(Keys.ORDER);
  final RangeSet deleted = new RangeSet();

  /**
   * Ranges in which a cursor has found only deleted entries. Later cursors jump over them, so that
   * repeatedly removing the first entry does not take quadratic time.
   */
  final RangeSet vacant = new RangeSet();

  private final DeletionSurvey survey = new DeletionSurvey();
  private long entryBytes;

  void put(Cell entry) {
    if (!entry.isDeletion()) {
      vacant.remove(entry.key());
    }
    Cell replaced = entries.put(entry.key(), entry);
    entryBytes += bytes(entry) - (replaced == null ? 0 : bytes(replaced));
  }

  void delete(KeyRange range) {
    if (!range.isEmpty()) {
      Collection<Cell> covered = within(range);
      entryBytes -= covered.stream().mapToLong(WriteSet::bytes).sum();
      covered.clear();
      deleted.add(range);
    }
  }

  private static long bytes(Cell entry) {
    return (long) RangeSet.ELEMENT_BYTES + entry.key().length + Math.max(0, entry.length());
  }

  Collection<Cell> within(KeyRange range) {
    return entries.subMap(range.from(), range.to()).values();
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

  /** Returns the size on the heap, which exceeds the size in the log. */
  long bytes() {
    return entryBytes + deleted.bytes();
  }

  boolean isEmpty() {
    return bytes() == 0;
  }

  boolean onlyDeletes() {
    for (Cell entry : entries.values()) {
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
    Page overwritten =
        entries.size() == 1 && deleted.bytes() == 0
            ? TreeEditor.overwrite(builder, root, entries.firstEntry().getValue())
            : null;
    return overwritten != null
        ? overwritten
        : TreeEditor.apply(
            builder, root, List.copyOf(deleted.ranges()), survey, List.copyOf(entries.values()));
  }
}

package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.Keys;
import io.ashlar.storage.btree.cow.PageBuilder;
import io.ashlar.storage.btree.cow.TreeEditor;
import io.ashlar.storage.btree.page.Cell;
import io.ashlar.storage.btree.page.Page;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The uncommitted changes of a transaction. They exist only here, so a rollback needs no undo log.
 * The entries are newer than the deleted ranges. Not thread-safe.
 */
final class WriteSet {
  final NavigableMap<byte[], Cell> entries = new TreeMap<>(Keys.ORDER);
  final RangeSet deleted = new RangeSet();
  private long entryBytes;

  void put(Cell entry) {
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

  /** Returns the size on the heap, which exceeds the size in the log. */
  long bytes() {
    return entryBytes + deleted.bytes();
  }

  boolean isEmpty() {
    return bytes() == 0;
  }

  boolean onlyDeletes() {
    return entries.values().stream().allMatch(Cell::isDeletion);
  }

  /** Returns the root of a tree with these changes. */
  Page applyTo(PageBuilder builder, Page root) {
    return TreeEditor.apply(
        builder, root, List.copyOf(deleted.ranges()), List.copyOf(entries.values()));
  }
}

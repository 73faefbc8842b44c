package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.KeyHash;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.entry.RangeTombstone;
import io.ashlar.storage.lsm.entry.Trailer;
import io.ashlar.storage.lsm.memtable.MemTable;
import io.ashlar.storage.lsm.memtable.MemTableAllocator;
import io.ashlar.storage.lsm.memtable.SortedBatch;
import io.ashlar.storage.lsm.spi.KeyComparator;
import java.util.Arrays;

/** Creates memtables and inserts the changes of batches into them. */
public final class MemTables {
  private final KeyComparator order;
  private final PrefixRule prefixRule;
  private final MemTableAllocator allocator;

  public MemTables(KeyComparator order, PrefixRule prefixRule, MemTableAllocator allocator) {
    this.order = order;
    this.prefixRule = prefixRule;
    this.allocator = allocator;
  }

  /** Creates an empty memtable, with memory recycled from flushed ones. */
  public MemTable create() {
    return new MemTable(order, allocator);
  }

  /**
   * Inserts a batch's changes into a memtable. Safe for any number of threads, each with its own
   * reader.
   */
  public void add(BatchReader batch, MemTable table) {
    while (batch.next()) {
      if (batch.kind() == Trailer.DELETE_RANGE) {
        if (deletesSomething(batch)) {
          table.deleteRange(rangeTombstone(batch));
        }
      } else {
        addPrefix(batch, table);
        table.add(
            trailer(batch),
            batch.bytes(),
            batch.keyOffset(),
            batch.keyLength(),
            batch.valueOffset(),
            batch.valueLength());
      }
    }
  }

  private void addPrefix(BatchReader change, MemTable table) {
    int length = prefixRule.prefixLength(change.bytes(), change.keyOffset(), change.keyLength());
    if (length >= 0) {
      table.addPrefix(KeyHash.of(change.bytes(), change.keyOffset(), length));
    }
  }

  /** Sorts a batch that is too large for the active memtable. */
  public SortedBatch sort(BatchReader batch, int length) {
    SortedBatch.Builder sorted = SortedBatch.builder(order, batch.bytes(), 0, length);
    while (batch.next()) {
      if (batch.kind() == Trailer.DELETE_RANGE) {
        if (deletesSomething(batch)) {
          sorted.deleteRange(rangeTombstone(batch));
        }
      } else {
        sorted.add(
            trailer(batch),
            batch.keyOffset(),
            batch.keyLength(),
            batch.valueOffset(),
            batch.valueLength());
      }
    }
    return sorted.build();
  }

  private static long trailer(BatchReader batch) {
    return Trailer.of(batch.sequence(), batch.kind());
  }

  private boolean deletesSomething(BatchReader range) {
    return order.compare(
            range.bytes(),
            range.keyOffset(),
            range.keyLength(),
            range.bytes(),
            range.valueOffset(),
            range.valueLength())
        < 0;
  }

  private static RangeTombstone rangeTombstone(BatchReader batch) {
    int from = batch.keyOffset();
    int to = batch.valueOffset();
    return new RangeTombstone(
        Arrays.copyOfRange(batch.bytes(), from, from + batch.keyLength()),
        Arrays.copyOfRange(batch.bytes(), to, to + batch.valueLength()),
        batch.sequence());
  }
}

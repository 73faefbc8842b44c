package io.ashlar.kv.replica;

import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cells in hash tables, one for each partition. A partition is sorted when its first page is read,
 * which happens only while a node copies, so that the usual accesses need no order.
 */
public final class MemoryCells implements CellStore {
  private final List<CellTable> partitions = new ArrayList<>();

  /** The keys of the partition whose pages are being read, as they were at the first page. */
  private byte[][] sorted = {};

  private int sortedPartition = -1;

  public MemoryCells(int partitions) {
    for (int i = 0; i < partitions; i++) {
      this.partitions.add(new CellTable());
    }
  }

  int partitions() {
    return partitions.size();
  }

  private CellTable partitionOf(byte[] key) {
    return partitions.get(KeyLayout.partition(key));
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    return partitionOf(key).get(key);
  }

  @Override
  public void expect(byte[] key, Prefetcher prefetcher) {
    prefetcher.add(partitionOf(key), key);
  }

  @Override
  public void put(byte[] key, byte[] cell, boolean sync) {
    partitionOf(key).put(key, cell);
  }

  @Override
  public boolean isKept(byte[] key) {
    return true;
  }

  @Override
  public void whenKept(byte[] key, Response response) {
    response.written(null);
  }

  @Override
  public Page page(int partition, byte[] after, int maxBytes) {
    if (after.length == 0 || partition != sortedPartition) {
      sort(partition);
    }
    int found = Arrays.binarySearch(sorted, after, Arrays::compareUnsigned);
    List<Page.Entry> entries = new ArrayList<>();
    int size = 0;
    for (int i = found < 0 ? -found - 1 : found + 1; i < sorted.length; i++) {
      byte[] key = sorted[i];
      byte[] cell = get(key);
      if (cell != null) {
        entries.add(new Page.Entry(key, cell));
        size += key.length + cell.length;
      }
      if (size >= maxBytes) {
        return new Page(entries, key);
      }
    }
    return new Page(entries, Page.END);
  }

  private void sort(int partition) {
    sortedPartition = partition;
    sorted = partitions.get(partition).keys();
    Arrays.sort(sorted, Arrays::compareUnsigned);
  }
}

package io.ashlar.storage.log.scan;

import io.ashlar.storage.log.Entries;
import io.ashlar.storage.log.SortedEntries;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;

/** The entries of a range, which can be scanned any number of times and in either order. */
public final class RangeEntries<K, V> implements SortedEntries<K, V> {
  private final Function<ScanOrder, Iterator<Map.Entry<K, V>>> beginScan;

  /** Creates the entries from a function that begins a new scan of the range. */
  public RangeEntries(Function<ScanOrder, Iterator<Map.Entry<K, V>>> beginScan) {
    this.beginScan = beginScan;
  }

  @Override
  public Iterator<Map.Entry<K, V>> iterator() {
    return beginScan.apply(ScanOrder.ASCENDING);
  }

  @Override
  public Entries<K, V> descending() {
    return () -> beginScan.apply(ScanOrder.DESCENDING);
  }
}

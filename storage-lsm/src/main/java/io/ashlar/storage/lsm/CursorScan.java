package io.ashlar.storage.lsm;

import io.ashlar.storage.log.scan.OpenScan;
import io.ashlar.storage.log.scan.ScanOrder;
import java.util.Map;
import java.util.function.Consumer;

/** A pass over a range of a {@link TypedStore}, with a cursor that it owns. */
final class CursorScan<K, V> implements OpenScan<K, V> {
  private final TypedCursor<K, V> cursor;
  private final ScanOrder order;
  private boolean hasBegun;

  CursorScan(TypedCursor<K, V> cursor, ScanOrder order) {
    this.cursor = cursor;
    this.order = order;
  }

  @Override
  public boolean tryAdvance(Consumer<? super Map.Entry<K, V>> action) {
    if (!hasBegun) {
      hasBegun = true;
      begin();
    } else if (cursor.isValid()) {
      step();
    }
    if (!cursor.isValid()) {
      return false;
    }
    action.accept(Map.entry(cursor.key(), cursor.value()));
    return true;
  }

  private void begin() {
    if (order == ScanOrder.ASCENDING) {
      cursor.seekToFirst();
    } else {
      cursor.seekToLast();
    }
  }

  private void step() {
    if (order == ScanOrder.ASCENDING) {
      cursor.next();
    } else {
      cursor.prev();
    }
  }

  @Override
  public void close() {
    cursor.close();
  }
}

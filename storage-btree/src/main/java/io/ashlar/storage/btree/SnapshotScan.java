package io.ashlar.storage.btree;

import io.ashlar.storage.log.scan.OpenScan;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;

/** A pass over a range of a {@link Tree}, in a snapshot that it owns. */
record SnapshotScan<K, V>(Snapshot snapshot, Iterator<Map.Entry<K, V>> entries)
    implements OpenScan<K, V> {
  @Override
  public boolean tryAdvance(Consumer<? super Map.Entry<K, V>> action) {
    if (!entries.hasNext()) {
      return false;
    }
    action.accept(entries.next());
    return true;
  }

  @Override
  public void close() {
    snapshot.close();
  }
}

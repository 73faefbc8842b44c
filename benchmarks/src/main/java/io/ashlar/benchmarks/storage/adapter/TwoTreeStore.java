package io.ashlar.benchmarks.storage.adapter;

import static io.ashlar.storage.log.StorageCodec.bytes;
import static io.ashlar.storage.log.StorageCodec.longs;
import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Tree;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Ashlar's B+tree store in the layout of an ordinary SQLite table: one tree has the values in the
 * order of their insertion, and another one maps each key to the id of its value.
 */
final class TwoTreeStore implements MeasuredStore {
  private final BTreeStore store;
  private final Tree<Long, byte[]> rows;
  private final Tree<byte[], Long> index;
  private final AtomicLong lastId = new AtomicLong();

  TwoTreeStore(Path folder, boolean sync, long memoryBytes) {
    store = AshlarBTreeStore.open(folder, sync, memoryBytes);
    rows = store.tree("rows", longs(), bytes());
    index = store.tree("index", bytes(), longs());
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    store.useTransaction(tx -> {
      for (int i = 0; i < keys.length; i++) {
        Long id = index.in(tx).update(keys[i], old -> old != null ? old : lastId.incrementAndGet());
        rows.in(tx).put(requireNonNull(id), values[i]);
      }
    });
  }

  @Override
  public Reader reader() {
    Snapshot snapshot = store.snapshot();
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return row(requireNonNull(index.at(snapshot).get(key)));
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        return index.at(snapshot).entries(from, null).stream()
            .limit(count)
            .map(entry -> row(entry.getValue()))
            .toList()
            .get(count - 1);
      }

      private byte[] row(long id) {
        return requireNonNull(rows.at(snapshot).get(id));
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }

  @Override
  public void close() {
    store.close();
  }
}

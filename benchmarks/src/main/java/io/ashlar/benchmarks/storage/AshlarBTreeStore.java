package io.ashlar.benchmarks.storage;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.log.Durability;
import java.nio.file.Path;

/** Ashlar's B+tree store, with serializable transactions. */
final class AshlarBTreeStore implements MeasuredStore {
  private static final String TREE = "entries";

  private final BTreeStore store;

  AshlarBTreeStore(Path folder, boolean sync, long memoryBytes) {
    Durability durability = sync ? Durability.SYNC : Durability.OS_BUFFERED;
    store =
        BTreeStore.open(
            folder, BTreeOptions.builder().memoryBytes(memoryBytes).durability(durability).build());
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    store.useTransaction(transaction -> {
      Tree<byte[], byte[]> tree = transaction.tree(TREE);
      for (int i = 0; i < keys.length; i++) {
        tree.put(keys[i], values[i]);
      }
    });
  }

  @Override
  public Reader reader() {
    Snapshot snapshot = store.snapshot();
    TreeReader<byte[], byte[]> tree = snapshot.tree(TREE);
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return requireNonNull(tree.get(key));
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        byte[] key = new byte[KEY_BYTES];
        byte[] value = new byte[VALUE_BYTES];
        Cursor<byte[], byte[]> cursor = tree.cursor(from, null);
        cursor.seekToFirst();
        for (int i = 0; i < count; i++, cursor.next()) {
          cursor.key(key);
          cursor.value(value);
        }
        return value;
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

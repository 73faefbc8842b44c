package io.ashlar.benchmarks.suites.btreestore;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.log.Durability;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Our store, with serializable transactions. */
public final class AshlarTree implements Store {
  private @Nullable BTreeStore store;

  @Override
  public void open(Path folder, boolean sync, long cacheBytes) {
    Durability durability = sync ? Durability.SYNC : Durability.OS_BUFFERED;
    store =
        BTreeStore.open(
            folder, BTreeOptions.builder().memoryBytes(cacheBytes).durability(durability).build());
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    requireNonNull(store)
        .update(tx -> {
          Tree<byte[], byte[]> tree = tx.tree("entries");
          for (int i = 0; i < keys.length; i++) {
            tree.put(keys[i], values[i]);
          }
        });
  }

  @Override
  public Reader reader() {
    Snapshot snapshot = requireNonNull(store).snapshot();
    TreeReader<byte[], byte[]> tree = snapshot.tree("entries");
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return requireNonNull(tree.get(key));
      }

      @Override
      public int scan(byte[] from, int limit) {
        Cursor<byte[], byte[]> cursor = tree.cursor(from, null);
        byte[] key = new byte[KEY_BYTES];
        byte[] value = new byte[VALUE_BYTES];
        int count = 0;
        for (cursor.seekToFirst(); count < limit && cursor.isValid(); cursor.next(), count++) {
          cursor.key(key);
          cursor.value(value);
        }
        return count;
      }

      @Override
      public void close() {
        snapshot.close();
      }
    };
  }

  @Override
  public void close() {
    requireNonNull(store).close();
  }
}

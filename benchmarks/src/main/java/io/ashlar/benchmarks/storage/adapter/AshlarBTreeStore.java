package io.ashlar.benchmarks.storage.adapter;

import static io.ashlar.benchmarks.storage.adapter.TransactionalStore.plus;
import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Cursor;
import io.ashlar.storage.btree.Isolation;
import io.ashlar.storage.btree.Snapshot;
import io.ashlar.storage.btree.Transaction;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.btree.TreeReader;
import io.ashlar.storage.btree.TreeWriter;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import java.nio.file.Path;

/** Ashlar's B+tree store, with serializable transactions. */
final class AshlarBTreeStore implements TransactionalStore, TreeStore, BulkStore {
  private final BTreeStore store;
  private final Tree<byte[], byte[]> entries;

  AshlarBTreeStore(Path folder, boolean sync, long memoryBytes) {
    store = open(folder, sync, memoryBytes);
    entries = store.tree("entries", StorageCodec.bytes(), StorageCodec.bytes());
  }

  static BTreeStore open(Path folder, boolean sync, long memoryBytes) {
    Durability durability = sync ? Durability.SYNC : Durability.OS_BUFFERED;
    return BTreeStore.open(
        folder, BTreeOptions.builder().memoryBytes(memoryBytes).durability(durability).build());
  }

  @Override
  public void put(byte[] key, byte[] value) {
    entries.put(key, value);
  }

  @Override
  public byte[] iterate(byte[] from, int count) {
    return entries.entries(from, null).stream()
        .skip(count - 1L)
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    store.useTransaction(transaction -> {
      TreeWriter<byte[], byte[]> tree = entries.in(transaction);
      for (int i = 0; i < keys.length; i++) {
        tree.put(keys[i], values[i]);
      }
    });
  }

  @Override
  public Reader reader() {
    Snapshot snapshot = store.snapshot();
    TreeReader<byte[], byte[]> tree = entries.at(snapshot);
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
  public boolean contains(byte[] key) {
    return entries.containsKey(key);
  }

  @Override
  public byte[] get(byte[] key) {
    return requireNonNull(entries.get(key));
  }

  @Override
  public Writer begin() {
    Transaction transaction = store.begin(Isolation.SERIALIZABLE);
    TreeWriter<byte[], byte[]> tree = entries.in(transaction);
    return new Writer() {
      @Override
      public byte[] get(byte[] key) {
        return requireNonNull(tree.get(key));
      }

      @Override
      public void put(byte[] key, byte[] value) {
        tree.put(key, value);
      }

      @Override
      public long size() {
        return tree.size();
      }

      @Override
      public long scan() {
        byte[] key = new byte[KEY_BYTES];
        byte[] value = new byte[VALUE_BYTES];
        long count = 0;
        Cursor<byte[], byte[]> cursor = tree.cursor(null, null);
        for (cursor.seekToFirst(); cursor.isValid(); cursor.next(), count++) {
          cursor.key(key);
          cursor.value(value);
        }
        return count;
      }

      @Override
      public void commit() {
        transaction.commit();
      }

      @Override
      public void close() {
        transaction.close();
      }
    };
  }

  @Override
  public void transfer(byte[] from, byte[] to, long amount) {
    store.useTransaction(tx -> {
      entries.in(tx).update(from, balance -> plus(requireNonNull(balance), -amount));
      entries.in(tx).update(to, balance -> plus(requireNonNull(balance), amount));
    });
  }

  @Override
  public byte[] take(byte[] key) {
    return store.inTransaction(tx -> {
      byte[] value = requireNonNull(entries.in(tx).get(key));
      entries.in(tx).delete(key);
      return value;
    });
  }

  @Override
  public void clear() {
    entries.clear();
  }

  @Override
  public void backup(Path folder) {
    store.backup(folder);
  }

  @Override
  public void close() {
    store.close();
  }
}

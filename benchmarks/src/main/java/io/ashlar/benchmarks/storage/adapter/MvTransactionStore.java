package io.ashlar.benchmarks.storage.adapter;

import static io.ashlar.benchmarks.storage.adapter.TransactionalStore.plus;
import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.tx.Transaction;
import org.h2.mvstore.tx.TransactionMap;
import org.h2.mvstore.tx.TransactionStore;
import org.h2.mvstore.type.ByteArrayDataType;

/** {@linkplain MvStores MVStore} with its {@code TransactionStore}, which makes commits atomic. */
final class MvTransactionStore implements TransactionalStore {
  private final MVStore store;
  private final TransactionStore transactions;

  /** Opening a map by its name costs more than binding an open one to another transaction. */
  private final TransactionMap<byte[], byte[]> entries;

  MvTransactionStore(Path folder, long memoryBytes) {
    store = MvStores.open(folder, memoryBytes);
    transactions = new TransactionStore(store);
    transactions.init();
    Transaction tx = transactions.begin();
    entries = tx.openMap("entries", MvStores.KEYS, ByteArrayDataType.INSTANCE);
    tx.commit();
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    Transaction tx = transactions.begin();
    TransactionMap<byte[], byte[]> map = entries.getInstance(tx);
    for (int i = 0; i < keys.length; i++) {
      map.put(keys[i], values[i]);
    }
    tx.commit();
  }

  @Override
  public Reader reader() {
    Transaction tx = transactions.begin();
    TransactionMap<byte[], byte[]> map = entries.getInstance(tx);
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return requireNonNull(map.get(key));
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        Iterator<Map.Entry<byte[], byte[]>> range = map.entryIterator(from, null);
        for (int i = 1; i < count; i++) {
          range.next();
        }
        return range.next().getValue();
      }

      @Override
      public void close() {
        tx.commit();
      }
    };
  }

  @Override
  public void transfer(byte[] from, byte[] to, long amount) {
    Transaction tx = transactions.begin();
    TransactionMap<byte[], byte[]> map = entries.getInstance(tx);
    map.put(from, plus(requireNonNull(map.get(from)), -amount));
    map.put(to, plus(requireNonNull(map.get(to)), amount));
    tx.commit();
  }

  @Override
  public byte[] take(byte[] key) {
    Transaction tx = transactions.begin();
    byte[] value = requireNonNull(entries.getInstance(tx).remove(key));
    tx.commit();
    return value;
  }

  @Override
  public void close() {
    transactions.close();
    store.close();
  }
}

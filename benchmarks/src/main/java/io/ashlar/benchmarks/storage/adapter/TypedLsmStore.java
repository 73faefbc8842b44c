package io.ashlar.benchmarks.storage.adapter;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.storage.lsm.WriteBatch;
import java.nio.file.Path;

/** A typed view of Ashlar's LSM store. */
final class TypedLsmStore implements MapLikeStore {
  private final LsmStore store;
  private final TypedStore<byte[], byte[]> entries;

  TypedLsmStore(Path folder, boolean sync, long memoryBytes) {
    store = AshlarLsmStore.open(folder, sync, memoryBytes);
    entries = store.typed("entries", StorageCodec.bytes(), StorageCodec.bytes());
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
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < keys.length; i++) {
      batch.put(entries, keys[i], values[i]);
    }
    store.write(batch);
  }

  @Override
  public Reader reader() {
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return requireNonNull(entries.get(key));
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        return iterate(from, count);
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void settle() throws InterruptedException {
    AshlarLsmStore.settle(store);
  }

  @Override
  public void close() {
    store.close();
  }
}

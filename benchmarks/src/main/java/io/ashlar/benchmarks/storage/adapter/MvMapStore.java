package io.ashlar.benchmarks.storage.adapter;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import org.h2.mvstore.Cursor;
import org.h2.mvstore.MVMap;
import org.h2.mvstore.MVStore;
import org.h2.mvstore.type.ByteArrayDataType;

/**
 * A plain map of {@linkplain MvStores MVStore}, which is its fastest form. It has no transactions,
 * so a commit is not atomic.
 */
final class MvMapStore implements MapLikeStore {
  private final MVStore store;
  private final MVMap<byte[], byte[]> entries;

  MvMapStore(Path folder, long memoryBytes) {
    store = MvStores.open(folder, memoryBytes);
    entries =
        store.openMap(
            "entries",
            new MVMap.Builder<byte[], byte[]>()
                .keyType(MvStores.KEYS)
                .valueType(ByteArrayDataType.INSTANCE));
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    for (int i = 0; i < keys.length; i++) {
      put(keys[i], values[i]);
    }
  }

  @Override
  public void put(byte[] key, byte[] value) {
    entries.put(key, value);
  }

  @Override
  public byte[] iterate(byte[] from, int count) {
    Cursor<byte[], byte[]> cursor = entries.cursor(from);
    for (int i = 0; i < count; i++) {
      cursor.next();
    }
    return cursor.getValue();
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
  public void close() {
    store.close();
  }
}

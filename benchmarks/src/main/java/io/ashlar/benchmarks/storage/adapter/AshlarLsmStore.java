package io.ashlar.benchmarks.storage.adapter;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.log.Durability;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.io.Reader;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Ashlar's LSM store. LZ4 and Bloom filters are its defaults. */
final class AshlarLsmStore implements VersionedStore {
  private static final MergeOperator SUM =
      new MergeOperator() {
        @Override
        public String name() {
          return "sum";
        }

        @Override
        public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
          return older == null ? newer : VersionedStore.sum(older, newer);
        }
      };

  private final LsmStore store;
  private @Nullable Snapshot snapshot;

  AshlarLsmStore(Path folder, boolean sync, long memoryBytes) {
    store = open(folder, sync, memoryBytes);
  }

  static LsmStore open(Path folder, boolean sync, long memoryBytes) {
    WriteOptions writes =
        WriteOptions.ofDefaults().with(sync ? Durability.SYNC : Durability.OS_BUFFERED);
    return LsmStore.open(
        folder,
        LsmOptions.builder()
            .memoryBytes(memoryBytes)
            .writeOptions(writes)
            .mergeOperator(SUM)
            .build());
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    if (keys.length == 1) {
      store.put(keys[0], values[0]);
      return;
    }
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < keys.length; i++) {
      batch.put(keys[i], values[i]);
    }
    store.write(batch);
  }

  @Override
  public void put(byte[] key, byte[] value) {
    store.put(key, value);
  }

  @Override
  public void delete(byte[] key) {
    store.delete(key);
  }

  @Override
  public void deleteRange(byte[] from, byte[] to) {
    store.deleteRange(from, to);
  }

  @Override
  public byte[] get(byte[] key) {
    return requireNonNull(store.get(key));
  }

  @Override
  public void scan(byte[] from, int count, BiConsumer<byte[], byte[]> entries) {
    try (LsmIterator iterator = store.iterator()) {
      iterator.seek(from);
      for (int i = 0; i < count && iterator.isValid(); i++, iterator.next()) {
        entries.accept(iterator.key(), iterator.value());
      }
    }
  }

  @Override
  public int scanBackward(byte[] to) {
    int count = 0;
    try (LsmIterator iterator = store.iterator(ReadOptions.ofDefaults().to(to))) {
      for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
        count += iterator.key().length + iterator.value().length > 0 ? 1 : 0;
      }
    }
    return count;
  }

  @Override
  public void takeSnapshot() {
    snapshot = store.snapshot();
  }

  @Override
  public int scanSnapshot(byte[] to) {
    int count = 0;
    try (LsmIterator iterator =
        requireNonNull(snapshot).iterator(ReadOptions.ofDefaults().to(to))) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        count += iterator.key().length + iterator.value().length > 0 ? 1 : 0;
      }
    }
    return count;
  }

  @Override
  public void merge(byte[] key, byte[] amount) {
    store.merge(key, amount);
  }

  @Override
  public void update(byte[] key, byte[] amount) {
    store.update(key, counter -> VersionedStore.sum(requireNonNull(counter), amount));
  }

  @Override
  public Reader reader() {
    return new Reader() {
      private final byte[] value = new byte[VALUE_BYTES];

      // Opened by the first scan, because a get does not need it.
      private @Nullable LsmIterator iterator;

      @Override
      public byte[] get(byte[] key) {
        store.get(key, value);
        return value;
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        if (iterator == null) {
          iterator = store.iterator();
        }
        byte[] key = new byte[KEY_BYTES];
        iterator.seek(from);
        for (int i = 0; i < count; i++, iterator.next()) {
          iterator.key(key);
          iterator.value(value);
        }
        return value;
      }

      @Override
      public void close() {
        if (iterator != null) {
          iterator.close();
        }
      }
    };
  }

  @Override
  public void settle() throws InterruptedException {
    settle(store);
  }

  static void settle(LsmStore store) throws InterruptedException {
    store.flush();
    while (store.stats().backgroundTasks() > 0) {
      Thread.sleep(5);
    }
  }

  @Override
  public void close() {
    store.close();
  }
}

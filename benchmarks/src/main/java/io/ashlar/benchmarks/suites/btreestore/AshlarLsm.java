package io.ashlar.benchmarks.suites.btreestore;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Our LSM store. A scan reuses its arrays, and a reader takes no snapshot. */
public final class AshlarLsm implements Store {
  private @Nullable LsmStore store;

  @Override
  public void open(Path folder, boolean sync, long cacheBytes) {
    WriteOptions writes = sync ? WriteOptions.sync() : WriteOptions.ofDefaults();
    store =
        LsmStore.open(
            folder, LsmOptions.builder().memoryBytes(cacheBytes).writeOptions(writes).build());
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    if (keys.length == 1) {
      requireNonNull(store).put(keys[0], values[0]);
      return;
    }
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < keys.length; i++) {
      batch.put(keys[i], values[i]);
    }
    requireNonNull(store).write(batch);
  }

  @Override
  public void settle() {
    requireNonNull(store).compactMajor();
  }

  @Override
  public Reader reader() {
    LsmStore open = requireNonNull(store);
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return requireNonNull(open.get(key));
      }

      @Override
      public int scan(byte[] from, int limit) {
        byte[] key = new byte[KEY_BYTES];
        byte[] value = new byte[VALUE_BYTES];
        int count = 0;
        try (LsmIterator entries = open.iterator()) {
          for (entries.seek(from); count < limit && entries.isValid(); entries.next(), count++) {
            entries.key(key);
            entries.value(value);
          }
        }
        return count;
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public void close() {
    requireNonNull(store).close();
  }
}

package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Our store. One number limits its memory, so this is the peers' cache size plus that of the
 * memtables.
 */
public final class AshlarStore implements MeasuredStore {
  private final WriteBatch batch = new WriteBatch();
  private @Nullable LsmStore opened; // set once, before threads share the adapter

  /** Creates an adapter whose leveled store is not open yet. */
  public AshlarStore() {}

  @Override
  public void open(Path folder, Settings settings) {
    LsmOptionsBuilder options =
        LsmOptions.builder()
            .memTableBytes(settings.tableBytes())
            .tableBytes(settings.tableBytes())
            .baseLevelBytes(BASE_LEVEL_TABLES * settings.tableBytes())
            .filterBitsPerKey(FILTER_BITS)
            .memoryBytes(MEMORY_BYTES)
            .writeOptions(settings.sync() ? WriteOptions.sync() : WriteOptions.ofDefaults());
    if (settings.ownOrder()) {
      options.comparator(new NewestFirst.OfAshlar());
    }
    opened = LsmStore.open(folder, options.build());
  }

  /** Returns the store itself. */
  LsmStore store() {
    return Objects.requireNonNull(opened, "not open");
  }

  @Override
  public void put(byte[] key, byte[] value) {
    store().put(key, value);
  }

  @Override
  public void putAll(byte[][] keys, byte[][] values) {
    batch.clear();
    for (int i = 0; i < keys.length; i++) {
      batch.put(keys[i], values[i]);
    }
    store().write(batch);
  }

  @Override
  public void delete(byte[] key) {
    store().delete(key);
  }

  @Override
  public int get(byte[] key, byte[] target) {
    return store().get(key, target);
  }

  @Override
  public int getAll(List<byte[]> keys) {
    int present = 0;
    for (byte[] value : store().multiGet(keys)) {
      present += value == null ? 0 : 1;
    }
    return present;
  }

  @Override
  public Walk walk() {
    return new Steps(store().iterator());
  }

  @Override
  public void settle() {
    store().flush();
    while (store().stats().backgroundTasks() > 0) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  @Override
  public double tableBytesWritten() {
    return store().stats().tableBytesWritten();
  }

  @Override
  public double tableBytes() {
    return store().stats().tableBytes();
  }

  @Override
  public void compactAll() {
    store().compactMajor();
  }

  @Override
  public void close() {
    store().close();
  }

  private record Steps(LsmIterator iterator) implements Walk {
    @Override
    public int copy(byte[] from, int limit, Reader reader) {
      int count = 0;
      for (iterator.seek(from); count < limit && iterator.isValid(); iterator.next()) {
        reader.read(iterator.key(), iterator.value());
        count++;
      }
      return count;
    }

    @Override
    public int copyInto(byte[] from, int limit, byte[] key, byte[] value) {
      int count = 0;
      for (iterator.seek(from); count < limit && iterator.isValid(); iterator.next()) {
        iterator.key(key);
        iterator.value(value);
        count++;
      }
      return count;
    }

    @Override
    public void close() {
      iterator.close();
    }
  }
}

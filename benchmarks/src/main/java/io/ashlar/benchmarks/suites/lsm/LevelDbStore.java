package io.ashlar.benchmarks.suites.lsm;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.iq80.leveldb.CompressionType;
import org.iq80.leveldb.DB;
import org.iq80.leveldb.DBIterator;
import org.iq80.leveldb.Options;
import org.iq80.leveldb.WriteBatch;
import org.iq80.leveldb.WriteOptions;
import org.iq80.leveldb.impl.Iq80DBFactory;
import org.jspecify.annotations.Nullable;

/**
 * The Java port of LevelDB from 2011. It has neither filters nor LZ4, and does not report when
 * compactions have finished. Each of its levels is ten times as large as the previous one, as in
 * our store.
 */
public final class LevelDbStore implements StoreSubject {
  private WriteOptions writing = new WriteOptions();
  private @Nullable DB opened; // set once, before threads share the adapter

  @Override
  public void open(Path folder, Settings settings) {
    writing = new WriteOptions().sync(settings.sync());
    Options options =
        new Options()
            .createIfMissing(true)
            .writeBufferSize((int) settings.tableBytes())
            .cacheSize(CACHE_BYTES)
            .compressionType(CompressionType.SNAPPY);
    if (settings.ownOrder()) {
      options.comparator(new NewestFirst.OfLevelDb());
    }
    try {
      opened = Iq80DBFactory.factory.open(folder.toFile(), options);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private DB store() {
    return Objects.requireNonNull(opened, "not open");
  }

  @Override
  public void put(byte[] key, byte[] value) {
    store().put(key, value, writing);
  }

  @Override
  public void putAll(byte[][] keys, byte[][] values) {
    try (WriteBatch batch = store().createWriteBatch()) {
      for (int i = 0; i < keys.length; i++) {
        batch.put(keys[i], values[i]);
      }
      store().write(batch, writing);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void delete(byte[] key) {
    store().delete(key, writing);
  }

  @Override
  public int get(byte[] key, byte[] target) {
    byte[] value = store().get(key);
    if (value == null) {
      return -1;
    }
    System.arraycopy(value, 0, target, 0, value.length);
    return value.length;
  }

  @Override
  public int getAll(List<byte[]> keys) {
    int present = 0;
    for (byte[] key : keys) {
      present += store().get(key) == null ? 0 : 1;
    }
    return present;
  }

  @Override
  public Walk walk() {
    return new Steps(store().iterator());
  }

  /**
   * Does nothing: the store compacts in the background, and does not report when it has finished.
   */
  @Override
  public void settle() {}

  @Override
  public void close() {
    try {
      store().close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private record Steps(DBIterator iterator) implements Walk {
    @Override
    public int copy(byte[] from, int limit, Reader reader) {
      int count = 0;
      for (iterator.seek(from); count < limit && iterator.hasNext(); count++) {
        Map.Entry<byte[], byte[]> entry = iterator.next();
        reader.read(entry.getKey(), entry.getValue());
      }
      return count;
    }

    @Override
    public int copyInto(byte[] from, int limit, byte[] key, byte[] value) {
      return copy(
          from,
          limit,
          (nextKey, nextValue) -> {
            System.arraycopy(nextKey, 0, key, 0, nextKey.length);
            System.arraycopy(nextValue, 0, value, 0, nextValue.length);
          });
    }

    @Override
    public void close() {
      try {
        iterator.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}

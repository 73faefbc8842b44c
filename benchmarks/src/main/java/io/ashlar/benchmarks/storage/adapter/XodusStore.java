package io.ashlar.benchmarks.storage.adapter;

import static io.ashlar.benchmarks.storage.adapter.TransactionalStore.plus;
import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.Arrays;
import jetbrains.exodus.ArrayByteIterable;
import jetbrains.exodus.ByteIterable;
import jetbrains.exodus.env.Cursor;
import jetbrains.exodus.env.Environment;
import jetbrains.exodus.env.EnvironmentConfig;
import jetbrains.exodus.env.Environments;
import jetbrains.exodus.env.Store;
import jetbrains.exodus.env.StoreConfig;
import jetbrains.exodus.env.Transaction;

/**
 * JetBrains Xodus, a transactional store in pure Java that appends its trees to a log. It cannot
 * copy an entry into an existing array. Key prefixing selects its Patricia trie, which reads and
 * writes these entries faster than its B+tree does.
 */
final class XodusStore implements TransactionalStore, MapLikeStore {
  private final Environment environment;
  private final Store entries;

  XodusStore(Path folder, boolean sync, long memoryBytes) {
    EnvironmentConfig settings =
        new EnvironmentConfig().setLogDurableWrite(sync).setMemoryUsage(memoryBytes);
    environment = Environments.newInstance(folder.toFile(), settings);
    entries =
        environment.computeInTransaction(tx ->
            environment.openStore("entries", StoreConfig.WITHOUT_DUPLICATES_WITH_PREFIXING, tx));
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    environment.executeInTransaction(tx -> {
      for (int i = 0; i < keys.length; i++) {
        write(tx, keys[i], values[i]);
      }
    });
  }

  @Override
  public void put(byte[] key, byte[] value) {
    environment.executeInTransaction(tx -> write(tx, key, value));
  }

  @Override
  public byte[] iterate(byte[] from, int count) {
    return environment.computeInReadonlyTransaction(tx -> readRange(tx, from, count));
  }

  @Override
  public Reader reader() {
    Transaction tx = environment.beginReadonlyTransaction();
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return read(tx, key);
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        return readRange(tx, from, count);
      }

      @Override
      public void close() {
        tx.abort();
      }
    };
  }

  @Override
  public void transfer(byte[] from, byte[] to, long amount) {
    environment.executeInTransaction(tx -> {
      write(tx, from, plus(read(tx, from), -amount));
      write(tx, to, plus(read(tx, to), amount));
    });
  }

  @Override
  public byte[] take(byte[] key) {
    return environment.computeInTransaction(tx -> {
      byte[] value = read(tx, key);
      entries.delete(tx, new ArrayByteIterable(key));
      return value;
    });
  }

  private void write(Transaction tx, byte[] key, byte[] value) {
    entries.put(tx, new ArrayByteIterable(key), new ArrayByteIterable(value));
  }

  private byte[] read(Transaction tx, byte[] key) {
    return bytesOf(requireNonNull(entries.get(tx, new ArrayByteIterable(key))));
  }

  private byte[] readRange(Transaction tx, byte[] from, int count) {
    try (Cursor cursor = entries.openCursor(tx)) {
      byte[] value = bytesOf(requireNonNull(cursor.getSearchKeyRange(new ArrayByteIterable(from))));
      for (int i = 1; i < count && cursor.getNext(); i++) {
        bytesOf(cursor.getKey());
        value = bytesOf(cursor.getValue());
      }
      return value;
    }
  }

  /** The array of a {@code ByteIterable} may be longer than its content. */
  private static byte[] bytesOf(ByteIterable content) {
    byte[] bytes = content.getBytesUnsafe();
    return bytes.length == content.getLength() ? bytes : Arrays.copyOf(bytes, content.getLength());
  }

  @Override
  public void close() {
    environment.close();
  }
}

package io.ashlar.benchmarks.suites.btreestore;

import java.nio.file.Path;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** Our store behind one read-write lock, as if it kept no old versions for its readers. */
public final class LockedTree implements Store {
  private final Store tree = new AshlarTree();
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  @Override
  public void open(Path folder, boolean sync, long cacheBytes) {
    tree.open(folder, sync, cacheBytes);
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    lock.writeLock().lock();
    try {
      tree.commit(keys, values);
    } finally {
      lock.writeLock().unlock();
    }
  }

  @Override
  @SuppressWarnings("LockNotBeforeTry") // The reader holds the lock until it is closed.
  public Reader reader() {
    lock.readLock().lock();
    Reader reader = tree.reader();
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        return reader.get(key);
      }

      @Override
      public int scan(byte[] from, int limit) {
        return reader.scan(from, limit);
      }

      @Override
      public void close() {
        reader.close();
        lock.readLock().unlock();
      }
    };
  }

  @Override
  public void close() {
    tree.close();
  }
}

package io.ashlar.benchmarks.storage.adapter;

import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** A store behind one read-write lock, as if it kept no old versions for its readers. */
final class LockedStore implements MeasuredStore {
  private final MeasuredStore store;
  private final ReadWriteLock lock = new ReentrantReadWriteLock();

  LockedStore(MeasuredStore store) {
    this.store = store;
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) throws Exception {
    lock.writeLock().lock();
    try {
      store.commit(keys, values);
    } finally {
      lock.writeLock().unlock();
    }
  }

  @Override
  @SuppressWarnings("LockNotBeforeTry") // The reader holds the lock until it is closed.
  public Reader reader() throws Exception {
    lock.readLock().lock();
    Reader reader = store.reader();
    return new Reader() {
      @Override
      public byte[] get(byte[] key) throws Exception {
        return reader.get(key);
      }

      @Override
      public byte[] scan(byte[] from, int count) throws Exception {
        return reader.scan(from, count);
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
    store.close();
  }
}

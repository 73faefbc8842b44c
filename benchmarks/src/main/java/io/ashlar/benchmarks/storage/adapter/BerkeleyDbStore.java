package io.ashlar.benchmarks.storage.adapter;

import static io.ashlar.benchmarks.storage.adapter.TransactionalStore.plus;

import com.sleepycat.je.Cursor;
import com.sleepycat.je.CursorConfig;
import com.sleepycat.je.Database;
import com.sleepycat.je.DatabaseConfig;
import com.sleepycat.je.DatabaseEntry;
import com.sleepycat.je.Durability;
import com.sleepycat.je.Environment;
import com.sleepycat.je.EnvironmentConfig;
import com.sleepycat.je.Get;
import com.sleepycat.je.LockMode;
import com.sleepycat.je.Transaction;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * Berkeley DB Java Edition, a transactional B+tree in pure Java, with key prefixing. It has no
 * snapshots, so a reader sees the latest committed entries, and locks only the one that it reads.
 * It cannot copy an entry into an existing array.
 */
final class BerkeleyDbStore implements TransactionalStore {
  /** A sticky cursor copies itself for each move, to keep its position if the move fails. */
  private static final CursorConfig NON_STICKY = new CursorConfig().setNonSticky(true);

  private final Environment environment;
  private final Database entries;

  BerkeleyDbStore(Path folder, boolean sync, long memoryBytes) {
    EnvironmentConfig settings =
        new EnvironmentConfig()
            .setAllowCreate(true)
            .setTransactional(true)
            .setLockTimeout(1, TimeUnit.MINUTES) // A writer may wait for another one's fsync.
            .setConfigParam(EnvironmentConfig.FREE_DISK, "0"); // By default, 5 GB must stay free.
    settings.setCacheSize(memoryBytes);
    settings.setDurability(sync ? Durability.COMMIT_SYNC : Durability.COMMIT_WRITE_NO_SYNC);
    environment = new Environment(folder.toFile(), settings);
    entries =
        environment.openDatabase(
            null,
            "entries",
            new DatabaseConfig().setAllowCreate(true).setTransactional(true).setKeyPrefixing(true));
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    Transaction transaction = environment.beginTransaction(null, null);
    for (int i = 0; i < keys.length; i++) {
      entries.put(transaction, new DatabaseEntry(keys[i]), new DatabaseEntry(values[i]));
    }
    transaction.commit();
  }

  @Override
  public Reader reader() {
    Cursor cursor = entries.openCursor(null, NON_STICKY);
    DatabaseEntry key = new DatabaseEntry();
    DatabaseEntry value = new DatabaseEntry();
    return new Reader() {
      @Override
      public byte[] get(byte[] wanted) {
        key.setData(wanted);
        cursor.get(key, value, Get.SEARCH, null);
        return value.getData();
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        key.setData(from);
        cursor.get(key, value, Get.SEARCH_GTE, null);
        for (int i = 1; i < count; i++) {
          cursor.get(key, value, Get.NEXT, null);
        }
        return value.getData();
      }

      @Override
      public void close() {
        cursor.close();
      }
    };
  }

  @Override
  public void transfer(byte[] from, byte[] to, long amount) {
    Transaction transaction = environment.beginTransaction(null, null);
    try (Cursor cursor = entries.openCursor(transaction, NON_STICKY)) {
      cursor.putCurrent(new DatabaseEntry(plus(seekForUpdate(cursor, from), -amount)));
      cursor.putCurrent(new DatabaseEntry(plus(seekForUpdate(cursor, to), amount)));
    }
    transaction.commit();
  }

  @Override
  public byte[] take(byte[] key) {
    Transaction transaction = environment.beginTransaction(null, null);
    byte[] value;
    try (Cursor cursor = entries.openCursor(transaction, NON_STICKY)) {
      value = seekForUpdate(cursor, key);
      cursor.delete();
    }
    transaction.commit();
    return value;
  }

  /**
   * Positions the cursor at a key with a write lock and returns its value, so that the following
   * write needs neither a second search nor a second lock.
   */
  private static byte[] seekForUpdate(Cursor cursor, byte[] key) {
    DatabaseEntry value = new DatabaseEntry();
    cursor.getSearchKey(new DatabaseEntry(key), value, LockMode.RMW);
    return value.getData();
  }

  @Override
  public void close() {
    entries.close();
    environment.close();
  }
}

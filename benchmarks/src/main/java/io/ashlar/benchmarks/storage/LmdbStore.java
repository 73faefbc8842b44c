package io.ashlar.benchmarks.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** LMDB. It has no limit on its memory, because it uses the operating system's page cache. */
final class LmdbStore implements TransactionalStore {
  private final Env<ByteBuffer> environment;
  private final Dbi<ByteBuffer> entries;

  // Only used inside a write transaction, of which LMDB allows one at a time.
  private final ByteBuffer newKey = ByteBuffer.allocateDirect(KEY_BYTES);
  private final ByteBuffer newValue = ByteBuffer.allocateDirect(LARGE_VALUE_BYTES);

  @SuppressWarnings("deprecation") // The overloads that take the flags as arguments.
  LmdbStore(Path folder, boolean sync) {
    EnvFlags[] flags =
        sync
            ? new EnvFlags[] {EnvFlags.MDB_NOTLS}
            : new EnvFlags[] {EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOSYNC};
    environment =
        Env.create(ByteBufferProxy.PROXY_OPTIMAL)
            .setMapSize(4L << 30)
            .setMaxDbs(1)
            .open(folder.toFile(), flags);
    entries = environment.openDbi("entries", DbiFlags.MDB_CREATE);
  }

  @Override
  public void commit(byte[][] keys, byte[][] values) {
    try (Txn<ByteBuffer> transaction = environment.txnWrite()) {
      for (int i = 0; i < keys.length; i++) {
        entries.put(
            transaction,
            newKey.clear().put(keys[i]).flip(),
            newValue.clear().put(values[i]).flip());
      }
      transaction.commit();
    }
  }

  @Override
  public Reader reader() {
    Txn<ByteBuffer> transaction = environment.txnRead();
    Cursor<ByteBuffer> cursor = entries.openCursor(transaction);
    ByteBuffer target = ByteBuffer.allocateDirect(KEY_BYTES);
    byte[] value = new byte[VALUE_BYTES];
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        entries.get(transaction, target.clear().put(key).flip()).get(value);
        return value;
      }

      @Override
      public byte[] scan(byte[] from, int count) {
        byte[] key = new byte[KEY_BYTES];
        cursor.get(target.clear().put(from).flip(), GetOp.MDB_SET_RANGE);
        for (int i = 0; i < count; i++, cursor.next()) {
          cursor.key().get(key);
          cursor.val().get(value);
        }
        return value;
      }

      @Override
      public void close() {
        cursor.close();
        transaction.close();
      }
    };
  }

  @Override
  public void transfer(byte[] from, byte[] to, long amount) {
    try (Txn<ByteBuffer> transaction = environment.txnWrite()) {
      add(transaction, from, -amount);
      add(transaction, to, amount);
      transaction.commit();
    }
  }

  private void add(Txn<ByteBuffer> transaction, byte[] account, long amount) {
    long balance = entries.get(transaction, newKey.clear().put(account).flip()).getLong();
    entries.put(transaction, newKey, newValue.clear().putLong(balance + amount).flip());
  }

  @Override
  public byte[] take(byte[] key) {
    try (Txn<ByteBuffer> transaction = environment.txnWrite()) {
      ByteBuffer stored = entries.get(transaction, newKey.clear().put(key).flip());
      byte[] value = new byte[stored.remaining()];
      stored.get(value);
      entries.delete(transaction, newKey);
      transaction.commit();
      return value;
    }
  }

  @Override
  public void close() {
    environment.close();
  }
}

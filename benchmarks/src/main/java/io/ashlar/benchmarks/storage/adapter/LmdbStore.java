package io.ashlar.benchmarks.storage.adapter;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.CopyFlags;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** LMDB. It has no limit on its memory, because it uses the operating system's page cache. */
final class LmdbStore implements TransactionalStore, TreeStore, BulkStore {
  private final Env<ByteBuffer> environment;
  private final Dbi<ByteBuffer> entries;

  // Only used inside a write transaction, of which LMDB allows one at a time, or by one thread.
  private final ByteBuffer newKey = ByteBuffer.allocateDirect(KEY_BYTES);
  private final ByteBuffer newValue = ByteBuffer.allocateDirect(FILE_BYTES);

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
  public void put(byte[] key, byte[] value) {
    entries.put(newKey.clear().put(key).flip(), newValue.clear().put(value).flip());
  }

  @Override
  public byte[] iterate(byte[] from, int count) {
    try (Txn<ByteBuffer> transaction = environment.txnRead();
        Cursor<ByteBuffer> cursor = entries.openCursor(transaction)) {
      cursor.get(newKey.clear().put(from).flip(), GetOp.MDB_SET_RANGE);
      Map.Entry<byte[], byte[]> entry = Map.entry(copy(cursor.key()), copy(cursor.val()));
      for (int i = 1; i < count; i++) {
        cursor.next();
        entry = Map.entry(copy(cursor.key()), copy(cursor.val()));
      }
      return entry.getValue();
    }
  }

  private static byte[] copy(ByteBuffer stored) {
    byte[] bytes = new byte[stored.remaining()];
    stored.get(bytes);
    return bytes;
  }

  @Override
  public boolean contains(byte[] key) {
    try (Txn<ByteBuffer> transaction = environment.txnRead()) {
      return entries.get(transaction, newKey.clear().put(key).flip()) != null;
    }
  }

  @Override
  public byte[] get(byte[] key) {
    try (Txn<ByteBuffer> transaction = environment.txnRead()) {
      return copy(entries.get(transaction, newKey.clear().put(key).flip()));
    }
  }

  @Override
  public Writer begin() {
    Txn<ByteBuffer> transaction = environment.txnWrite();
    return new Writer() {
      @Override
      public byte[] get(byte[] key) {
        return copy(entries.get(transaction, newKey.clear().put(key).flip()));
      }

      @Override
      public void put(byte[] key, byte[] value) {
        entries.put(
            transaction, newKey.clear().put(key).flip(), newValue.clear().put(value).flip());
      }

      @Override
      public long size() {
        return entries.stat(transaction).entries;
      }

      @Override
      public long scan() {
        byte[] key = new byte[KEY_BYTES];
        byte[] value = new byte[VALUE_BYTES];
        long count = 0;
        try (Cursor<ByteBuffer> cursor = entries.openCursor(transaction)) {
          for (boolean isValid = cursor.first(); isValid; isValid = cursor.next(), count++) {
            cursor.key().get(key);
            cursor.val().get(value, 0, cursor.val().remaining());
          }
        }
        return count;
      }

      @Override
      public void commit() {
        transaction.commit();
      }

      @Override
      public void close() {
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
      byte[] value = copy(entries.get(transaction, newKey.clear().put(key).flip()));
      entries.delete(transaction, newKey);
      transaction.commit();
      return value;
    }
  }

  @Override
  public void clear() {
    try (Txn<ByteBuffer> transaction = environment.txnWrite()) {
      entries.drop(transaction);
      transaction.commit();
    }
  }

  @Override
  public void backup(Path folder) throws IOException {
    environment.copy(folder, CopyFlags.MDB_CP_COMPACT);
    try (FileChannel copy =
        FileChannel.open(folder.resolve("data.mdb"), StandardOpenOption.WRITE)) {
      copy.force(true);
    }
  }

  @Override
  public void close() {
    environment.close();
  }
}

package io.ashlar.benchmarks.suites.btreestore;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/** LMDB, whose cache is the operating system's. It reuses its buffers, arrays and cursor. */
public final class Lmdb implements Store {
  private static final ThreadLocal<ByteBuffer> KEYS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(KEY_BYTES));
  private static final ThreadLocal<ByteBuffer> VALUES =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(VALUE_BYTES));

  private @Nullable Env<ByteBuffer> environment;
  private @Nullable Dbi<ByteBuffer> entries;

  @Override
  public void open(Path folder, boolean sync, long cacheBytes) {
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
    try (Txn<ByteBuffer> tx = requireNonNull(environment).txnWrite()) {
      for (int i = 0; i < keys.length; i++) {
        requireNonNull(entries)
            .put(
                tx,
                KEYS.get().clear().put(keys[i]).flip(),
                VALUES.get().clear().put(values[i]).flip());
      }
      tx.commit();
    }
  }

  @Override
  public Reader reader() {
    Txn<ByteBuffer> tx = requireNonNull(environment).txnRead();
    Dbi<ByteBuffer> database = requireNonNull(entries);
    Cursor<ByteBuffer> cursor = database.openCursor(tx);
    ByteBuffer target = KEYS.get();
    byte[] keyCopy = new byte[KEY_BYTES];
    byte[] valueCopy = new byte[VALUE_BYTES];
    return new Reader() {
      @Override
      public byte[] get(byte[] key) {
        database.get(tx, target.clear().put(key).flip()).get(valueCopy);
        return valueCopy;
      }

      @Override
      public int scan(byte[] from, int limit) {
        int count = 0;
        boolean found = cursor.get(target.clear().put(from).flip(), GetOp.MDB_SET_RANGE);
        while (found) {
          cursor.key().get(keyCopy);
          cursor.val().get(valueCopy);
          found = ++count < limit && cursor.next();
        }
        return count;
      }

      @Override
      public void close() {
        cursor.close();
        tx.close();
      }
    };
  }

  @Override
  public void close() {
    requireNonNull(environment).close();
  }
}

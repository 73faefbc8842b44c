package io.ashlar.benchmarks.suites.lsm;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.ByteBufferProxy;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlags;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * LMDB, a B+tree in mapped memory that is written in C. A scan reads its pages in place and has
 * nothing to merge, so it is the harder peer for scans. An iterator reads its buffers without a
 * copy, and only the arrays that the caller wants are filled. Keys have the order of their bytes.
 *
 * <p>Only iterators are as fast as they can be. The other methods fill and check the store.
 */
public final class LmdbStore implements StoreSubject {
  /** Address space, not memory: the file grows as needed. */
  private static final long MAP_BYTES = 4L << 30;

  private @Nullable Env<ByteBuffer> environment; // set once, before any other call
  private @Nullable Dbi<ByteBuffer> entries; // set once, before any other call

  /** Creates a store that is not open yet. */
  public LmdbStore() {}

  @Override
  public void open(Path folder, Settings settings) {
    if (settings.ownOrder()) {
      throw new UnsupportedOperationException("keys have the order of their bytes");
    }
    EnvFlags[] flags =
        settings.sync()
            ? new EnvFlags[] {EnvFlags.MDB_NOTLS}
            : new EnvFlags[] {EnvFlags.MDB_NOTLS, EnvFlags.MDB_NOSYNC};
    Env<ByteBuffer> opened =
        Env.create(ByteBufferProxy.PROXY_OPTIMAL)
            .setMapSize(MAP_BYTES)
            .setMaxDbs(1)
            .open(folder.toFile(), flags);
    environment = opened;
    entries = opened.openDbi("entries", DbiFlags.MDB_CREATE);
  }

  private Env<ByteBuffer> environment() {
    return Objects.requireNonNull(environment, "not open");
  }

  private Dbi<ByteBuffer> entries() {
    return Objects.requireNonNull(entries, "not open");
  }

  private static ByteBuffer direct(byte[] bytes) {
    return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
  }

  @Override
  public void put(byte[] key, byte[] value) {
    putAll(new byte[][] {key}, new byte[][] {value});
  }

  @Override
  public void putAll(byte[][] keys, byte[][] values) {
    ByteBuffer key = ByteBuffer.allocateDirect(Entries.KEY_BYTES);
    ByteBuffer value = ByteBuffer.allocateDirect(Entries.VALUE_BYTES);
    try (Txn<ByteBuffer> writing = environment().txnWrite()) {
      for (int i = 0; i < keys.length; i++) {
        entries()
            .put(writing, key.clear().put(keys[i]).flip(), value.clear().put(values[i]).flip());
      }
      writing.commit();
    }
  }

  @Override
  public void delete(byte[] key) {
    entries().delete(direct(key));
  }

  @Override
  public int get(byte[] key, byte[] target) {
    try (Txn<ByteBuffer> reading = environment().txnRead()) {
      ByteBuffer value = entries().get(reading, direct(key));
      if (value == null) {
        return -1;
      }
      int length = value.remaining();
      value.get(target, 0, length);
      return length;
    }
  }

  @Override
  public int getAll(List<byte[]> keys) {
    int present = 0;
    try (Txn<ByteBuffer> reading = environment().txnRead()) {
      for (byte[] key : keys) {
        present += entries().get(reading, direct(key)) == null ? 0 : 1;
      }
    }
    return present;
  }

  @Override
  public Walk walk() {
    Txn<ByteBuffer> reading = environment().txnRead();
    return new Steps(
        reading, entries().openCursor(reading), ByteBuffer.allocateDirect(Entries.KEY_BYTES));
  }

  /** Does nothing: there is no background work. */
  @Override
  public void settle() {}

  @Override
  public void close() {
    environment().close();
  }

  private record Steps(Txn<ByteBuffer> reading, Cursor<ByteBuffer> cursor, ByteBuffer from)
      implements Walk {
    @Override
    public int copy(byte[] from, int limit, Reader reader) {
      int count = 0;
      for (boolean isThere = seek(from); isThere && count < limit; isThere = cursor.next()) {
        reader.read(copy(cursor.key()), copy(cursor.val()));
        count++;
      }
      return count;
    }

    private boolean seek(byte[] key) {
      return cursor.get(from.clear().put(key).flip(), GetOp.MDB_SET_RANGE);
    }

    private static byte[] copy(ByteBuffer bytes) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      return copy;
    }

    @Override
    public int copyInto(byte[] from, int limit, byte[] key, byte[] value) {
      int count = 0;
      for (boolean isThere = seek(from); isThere && count < limit; isThere = cursor.next()) {
        ByteBuffer nextKey = cursor.key();
        nextKey.get(key, 0, nextKey.remaining());
        ByteBuffer nextValue = cursor.val();
        nextValue.get(value, 0, nextValue.remaining());
        count++;
      }
      return count;
    }

    @Override
    public void close() {
      cursor.close();
      reading.close();
    }
  }
}

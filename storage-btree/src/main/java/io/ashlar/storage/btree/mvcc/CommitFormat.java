package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.page.Cell;
import java.nio.ByteBuffer;

/** The log record of a commit, which {@code docs/formats/btree.md} specifies. */
record CommitFormat(long storeId, long version, WriteSet writes) {
  /** The store id, the version, and the number of deleted ranges. */
  private static final int HEADER_BYTES = 20;

  /** Writes the record to a buffer with room for its {@link #length}. */
  void encode(ByteBuffer record) {
    record.putLong(storeId).putLong(version).putInt(writes.deleted.ranges().size());
    for (KeyRange range : writes.deleted.ranges()) {
      putKey(record, range.from());
      putKey(record, range.to());
    }
    for (Cell entry : writes.inOrder()) {
      putKey(record, entry.key());
      // A deletion has a negative length and no value.
      record.putInt(entry.length()).put(entry.source(), 0, Math.max(0, entry.length()));
    }
  }

  int length() {
    int length = HEADER_BYTES;
    for (KeyRange range : writes.deleted.ranges()) {
      length += 2 * Character.BYTES + range.from().length + range.to().length;
    }
    for (Cell entry : writes.inOrder()) {
      length += Character.BYTES + entry.key().length + Integer.BYTES + Math.max(0, entry.length());
    }
    return length;
  }

  private static void putKey(ByteBuffer record, byte[] key) {
    record.putChar((char) key.length).put(key);
  }

  static CommitFormat decode(ByteBuffer record) {
    CommitFormat commit = new CommitFormat(record.getLong(), record.getLong(), new WriteSet());
    for (int ranges = record.getInt(); ranges > 0; ranges--) {
      commit.writes.delete(
          new KeyRange(take(record, record.getChar()), take(record, record.getChar())));
    }
    while (record.hasRemaining()) {
      byte[] key = take(record, record.getChar());
      int length = record.getInt();
      commit.writes.put(Cell.of(key, length < 0 ? null : take(record, length)));
    }
    return commit;
  }

  private static byte[] take(ByteBuffer record, int length) {
    byte[] bytes = new byte[length];
    record.get(bytes);
    return bytes;
  }
}

package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.page.Cell;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The log record of a commit, which {@code docs/formats/btree.md} specifies. */
record CommitFormat(long storeId, long version, WriteSet writes) {
  private static final int HEADER_BYTES = 20;

  byte[] encode() {
    ByteBuffer record = ByteBuffer.allocate(HEADER_BYTES + (int) writes.bytes());
    record.putLong(storeId).putLong(version).putInt(writes.deleted.ranges().size());
    for (KeyRange range : writes.deleted.ranges()) {
      putKey(record, range.from());
      putKey(record, range.to());
    }
    for (Cell entry : writes.entries.values()) {
      putKey(record, entry.key());
      record.putInt(entry.length()).put(entry.source(), 0, Math.max(0, entry.length()));
    }
    return Arrays.copyOf(record.array(), record.position());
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

package io.ashlar.raft.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.core.Entry;
import io.ashlar.raft.wire.EntryFormat;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The records in the write-ahead log of a member. All numbers are big-endian. Specified in {@code
 * docs/formats/raft.md}.
 */
final class RecordFormat {
  /** The version of the records, which each segment states in its first one. */
  static final int VERSION = 1;

  static final byte MEMBER = 1;
  static final byte VOTE = 2;
  static final byte ENTRIES = 3;
  static final byte SNAPSHOT = 4;

  /** The size of a record of entries without the entries: kind and first index. */
  private static final int ENTRIES_HEADER = 1 + Long.BYTES;

  private static final int VOTE_SIZE = 1 + Long.BYTES + Integer.BYTES;
  private static final int BASE_SIZE = 1 + Long.BYTES + Long.BYTES + 1;

  private RecordFormat() {}

  /** Returns the size of a record with the given bytes of entries. */
  static int size(ByteBuffer entries) {
    return ENTRIES_HEADER + entries.remaining();
  }

  /** Writes consecutive entries, at least one, to the beginning of a buffer. */
  static void encode(long firstIndex, ByteBuffer entries, byte[] buffer) {
    ByteBuffer.wrap(buffer).put(ENTRIES).putLong(firstIndex).put(entries);
  }

  static List<Entry> entries(byte[] bytes, int offset, int length) {
    ByteBuffer record = body(bytes, offset, length, ENTRIES_HEADER + 1);
    try {
      return EntryFormat.decode(record, record.getLong());
    } catch (CodecException e) {
      throw new CorruptionException("a record of entries is corrupt: " + e.getMessage(), e);
    }
  }

  static byte[] encode(Vote vote) {
    return ByteBuffer.allocate(VOTE_SIZE)
        .put(VOTE)
        .putLong(vote.term())
        .putInt(vote.member())
        .array();
  }

  static Vote vote(byte[] bytes, int offset, int length) {
    ByteBuffer record = body(bytes, offset, length, VOTE_SIZE);
    return new Vote(record.getLong(), record.getInt());
  }

  static byte[] encode(Base base) {
    return ByteBuffer.allocate(BASE_SIZE)
        .put(SNAPSHOT)
        .putLong(base.index())
        .putLong(base.term())
        .put((byte) (base.isWholeLog() ? 1 : 0))
        .array();
  }

  static Base base(byte[] bytes, int offset, int length) {
    ByteBuffer record = body(bytes, offset, length, BASE_SIZE);
    return new Base(record.getLong(), record.getLong(), record.get() != 0);
  }

  static byte[] encode(MemberRecord member) {
    int size = 2 + Long.BYTES + 1 + text(member.cluster()) + text(member.name()) + 2 + 2;
    for (Map.Entry<String, String> other : member.members().entrySet()) {
      size += text(other.getKey()) + text(other.getValue());
    }
    for (String other : member.identities().keySet()) {
      size += text(other) + Long.BYTES;
    }
    ByteBuffer record = ByteBuffer.allocate(size);
    record.put(MEMBER).put((byte) VERSION).putLong(member.identity());
    record.put((byte) (member.enrolled() ? 1 : 0));
    put(record, member.cluster());
    put(record, member.name());
    record.putShort((short) member.members().size());
    member
        .members()
        .forEach((name, address) -> {
          put(record, name);
          put(record, address);
        });
    record.putShort((short) member.identities().size());
    member
        .identities()
        .forEach((name, identity) -> {
          put(record, name);
          record.putLong(identity);
        });
    return record.array();
  }

  static MemberRecord member(byte[] bytes, int offset, int length) {
    ByteBuffer record = body(bytes, offset, length, 2);
    int version = record.get();
    if (version != VERSION) {
      throw new StorageException(
          "the log was written in version " + version + " of its format, this is " + VERSION, null);
    }
    try {
      long identity = record.getLong();
      boolean enrolled = record.get() != 0;
      String cluster = text(record);
      String name = text(record);
      SortedMap<String, String> members = new TreeMap<>();
      for (int count = record.getShort(); count > 0; count--) {
        members.put(text(record), text(record));
      }
      SortedMap<String, Long> identities = new TreeMap<>();
      for (int count = record.getShort(); count > 0; count--) {
        identities.put(text(record), record.getLong());
      }
      return new MemberRecord(cluster, name, identity, enrolled, members, identities);
    } catch (BufferUnderflowException e) {
      throw new CorruptionException("a member's record of " + length + " bytes is too short", e);
    }
  }

  private static ByteBuffer body(byte[] bytes, int offset, int length, int atLeast) {
    if (length < atLeast) {
      throw new CorruptionException(
          "a record of kind " + bytes[offset] + " has " + length + " bytes, needs " + atLeast);
    }
    return ByteBuffer.wrap(bytes, offset + 1, length - 1);
  }

  private static int text(String text) {
    return Short.BYTES + text.getBytes(UTF_8).length;
  }

  private static void put(ByteBuffer record, String text) {
    byte[] bytes = text.getBytes(UTF_8);
    record.putShort((short) bytes.length).put(bytes);
  }

  private static String text(ByteBuffer record) {
    int length = record.getShort();
    if (length < 0 || length > record.remaining()) {
      throw new BufferUnderflowException();
    }
    byte[] bytes = new byte[length];
    record.get(bytes);
    return new String(bytes, UTF_8);
  }

  /**
   * A term and the vote in it.
   *
   * @param term the newest term that the member has seen
   * @param member the number of the member that got the vote, or 0
   */
  record Vote(long term, int member) {}

  /**
   * A snapshot that replaces the beginning of the log.
   *
   * @param index the last entry that the snapshot covers, 0 without a snapshot
   * @param term the term of that entry
   * @param isWholeLog whether the entries stored before this record are not valid, not even those
   *     after the snapshot
   */
  record Base(long index, long term, boolean isWholeLog) {}
}

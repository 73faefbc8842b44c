package io.ashlar.raft.storage;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.wire.EntryFormat;
import io.ashlar.raft.wire.Fields;
import io.ashlar.raft.wire.ObservedProgress;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The records in the write-ahead log of a member. All numbers are big-endian. Specified in {@code
 * docs/formats/raft.md}.
 */
final class RecordFormat {
  /** The version of the records, which each segment states in its first one. */
  static final int VERSION = 2;

  static final byte MEMBER = 1;
  static final byte VOTE = 2;
  static final byte ENTRIES = 3;
  static final byte SNAPSHOT = 4;

  /** The size of a record of entries without the entries: kind and first index. */
  private static final int ENTRIES_HEADER = 1 + Long.BYTES;

  /** The size of the kind and the version, with which a member record begins. */
  private static final int MEMBER_HEADER = 2;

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

  /** Returns the entries in a record of any kind. */
  static List<Entry> entriesIn(byte[] record) {
    return record[0] == ENTRIES ? entries(record, 0, record.length) : List.of();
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
    ByteOutput out = new ByteOutput(256);
    out.writeByte(MEMBER);
    out.writeByte(VERSION);
    out.writeText(member.cluster());
    out.writeText(member.name());
    out.writeInt(member.id());
    out.writeLong(member.run());
    Fields.writeAll(out, member.nonces(), out::writeLong);
    Fields.writeAll(
        out,
        member.observations().entrySet(),
        other -> {
          out.writeText(other.getKey());
          other.getValue().write(out);
        });
    return out.toByteArray();
  }

  static MemberRecord member(byte[] bytes, int offset, int length) {
    ByteBuffer record = body(bytes, offset, length, MEMBER_HEADER);
    int version = record.get();
    if (version != VERSION) {
      throw new StorageException(
          "the log was written in version "
              + version
              + " of its format, but this release supports version "
              + VERSION,
          null);
    }
    try {
      ByteInput in = new ByteInput(bytes, offset + MEMBER_HEADER, length - MEMBER_HEADER);
      String cluster = Fields.text(in);
      String name = Fields.text(in);
      int id = in.readInt();
      long run = in.readLong();
      List<Long> nonces = Fields.readAll(in, in::readLong);
      SortedMap<String, ObservedProgress> observations = new TreeMap<>();
      for (long left = in.readVarint(); left > 0; left--) {
        observations.put(Fields.text(in), ObservedProgress.read(in));
      }
      return new MemberRecord(cluster, name, id, run, nonces, observations);
    } catch (CodecException e) {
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

  /**
   * A term and the vote in it.
   *
   * @param term the newest term that the member has seen
   * @param member the id of the member that got the vote, or {@code NO_MEMBER}
   */
  record Vote(long term, int member) {}

  /**
   * A snapshot that replaces the beginning of the log.
   *
   * @param index the last entry that the snapshot covers, 0 without a snapshot
   * @param term the term of that entry
   * @param isWholeLog whether the snapshot replaces all entries stored before this record,
   *     including those after the snapshot's index
   */
  record Base(long index, long term, boolean isWholeLog) {}
}

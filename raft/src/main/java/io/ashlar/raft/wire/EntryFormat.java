package io.ashlar.raft.wire;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.raft.protocol.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of consecutive entries, which messages and the log on disk share. Only the first
 * index is stored, apart from these bytes. Specified in {@code docs/formats/raft.md}.
 */
public final class EntryFormat {
  /** The size of an entry without its command: term, type and length. */
  private static final int HEADER_SIZE = Long.BYTES + Integer.BYTES;

  private static final int LENGTH_BITS = 24;
  private static final Entry.Type[] TYPES = Entry.Type.values();

  private EntryFormat() {}

  /** Returns the number of bytes that {@link #encode} writes. */
  public static int size(Entry entry) {
    return Math.addExact(HEADER_SIZE, entry.command().length);
  }

  static void encode(Entry entry, ByteBuffer out) {
    byte[] command = entry.command();
    out.putLong(entry.term())
        .putInt(Fields.number(entry.type()) << LENGTH_BITS | command.length)
        .put(command);
  }

  /**
   * Reads entries up to the limit of a buffer.
   *
   * @param in the entries
   * @param firstIndex the index of the first entry
   * @return the entries, with copies of their commands
   * @throws CodecException if an entry is incomplete
   */
  public static List<Entry> decode(ByteBuffer in, long firstIndex) {
    List<Entry> entries = new ArrayList<>();
    while (in.hasRemaining()) {
      Fields.need(in, HEADER_SIZE);
      long term = in.getLong();
      int header = in.getInt();
      Entry.Type type = Fields.constant(TYPES, header >>> LENGTH_BITS);
      int length = header & ((1 << LENGTH_BITS) - 1);
      if (length > in.remaining()) {
        throw new CodecException(
            "a command has " + length + " bytes, but only " + in.remaining() + " are left");
      }
      byte[] command = new byte[length];
      in.get(command);
      entries.add(new Entry(firstIndex + entries.size(), term, type, command));
    }
    return entries;
  }
}

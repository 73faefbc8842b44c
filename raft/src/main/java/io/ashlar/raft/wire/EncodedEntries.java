package io.ashlar.raft.wire;

import io.ashlar.raft.protocol.Entry;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Consecutive entries in the encoding of {@link EntryFormat}.
 *
 * <p>A leader writes new entries to its log and sends them to all followers. It encodes them once
 * for all of that. A request may cover a different range of entries than a log record, so each
 * copies only the bytes that it needs.
 *
 * <p>Immutable: the disk thread and the event loop use the same object.
 */
public final class EncodedEntries {
  private final List<Entry> entries;
  private final byte[] bytes;

  /** Where each entry begins, and where the last one ends. */
  private final int[] offsets;

  private EncodedEntries(List<Entry> entries, byte[] bytes, int[] offsets) {
    this.entries = entries;
    this.bytes = bytes;
    this.offsets = offsets;
  }

  /**
   * Encodes entries.
   *
   * @param entries consecutive entries; the list never changes afterwards
   * @return the entries and their bytes
   */
  public static EncodedEntries of(List<Entry> entries) {
    int[] offsets = new int[entries.size() + 1];
    for (int i = 0; i < entries.size(); i++) {
      offsets[i + 1] = Math.addExact(offsets[i], EntryFormat.size(entries.get(i)));
    }
    ByteBuffer bytes = ByteBuffer.allocate(offsets[entries.size()]);
    entries.forEach(entry -> EntryFormat.encode(entry, bytes));
    return new EncodedEntries(entries, bytes.array(), offsets);
  }

  /** Returns whether these entries include all the given consecutive entries, by identity. */
  @SuppressWarnings("ReferenceEquality") // an entry that was replaced is another object
  boolean containsAll(List<Entry> others) {
    if (others.isEmpty()) {
      return true;
    } else if (entries.isEmpty()) {
      return false;
    }
    long begin = others.get(0).index() - entries.get(0).index();
    long last = begin + others.size() - 1;
    // If the last entry matches, so do all earlier ones (Log Matching Property).
    return begin >= 0 && last < entries.size() && others.getLast() == entries.get((int) last);
  }

  /**
   * Returns the bytes of some entries.
   *
   * @param part consecutive ones of these entries
   * @return a view of the shared bytes, which must not change
   */
  public ByteBuffer part(List<Entry> part) {
    if (part.isEmpty()) {
      return ByteBuffer.wrap(bytes, 0, 0);
    }
    int begin = (int) (part.get(0).index() - entries.get(0).index());
    return ByteBuffer.wrap(bytes, offsets[begin], offsets[begin + part.size()] - offsets[begin]);
  }
}

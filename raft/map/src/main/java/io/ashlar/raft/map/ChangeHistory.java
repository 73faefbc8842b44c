package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The most recent changes of the map, for watches and for listings at an earlier revision.
 *
 * <p>A snapshot keeps only the last revision of each recently changed key. After a restart, that is
 * enough to prove that a watch has missed nothing.
 */
final class ChangeHistory {
  private static final long MAX_BYTES = 16 << 20;

  /**
   * A poll responds after scanning this many bytes, so that an idle watch keeps up with the
   * history.
   */
  private static final int BATCH_BYTES = 1 << 18;

  // The first byte of a response. LAGGED: the requested changes are no longer known. CHANGES: the
  // changes follow. TOO_LARGE: one revision exceeds the response size. FUTURE: the map has not
  // reached the requested revision.
  static final byte LAGGED = 0;
  static final byte CHANGES = 1;
  static final byte TOO_LARGE = 2;
  static final byte FUTURE = 3;

  /**
   * The change of one key.
   *
   * @param previous the entry before the change, or null if the key was absent
   */
  record Change(KeyValue entry, boolean isDeletion, @Nullable KeyValue previous) {
    int size() {
      return entry.size() + (previous == null ? 0 : previous.size());
    }
  }

  /** Sorted by revision. The elements before {@link #start} have been evicted and are null. */
  private final List<@Nullable Change> changes = new ArrayList<>();

  private int start;
  private long bytes;

  /** All changes after this revision are known. */
  private long compactedRevision;

  /** The changes up to this revision come from a snapshot, so they lack their values. */
  private long restoredRevision;

  private Change changeAt(int position) {
    return Objects.requireNonNull(changes.get(position));
  }

  void add(Change change) {
    changes.add(change);
    bytes += change.size();
    while (bytes > MAX_BYTES) {
      Change oldest = changeAt(start);
      changes.set(start++, null);
      bytes -= oldest.size();
      compactedRevision = oldest.entry().revision();
    }
    if (start > changes.size() / 2) {
      changes.subList(0, start).clear();
      start = 0;
    }
  }

  /** Returns the oldest revision at which the map can still be listed. */
  long oldestListable() {
    return Math.max(compactedRevision, restoredRevision);
  }

  /** Appends the last revision of each key, oldest first. */
  void write(ByteOutput out) {
    Map<String, Long> revisions = new LinkedHashMap<>();
    for (int i = start; i < changes.size(); i++) {
      KeyValue entry = changeAt(i).entry();
      revisions.remove(entry.key());
      revisions.put(entry.key(), entry.revision());
    }
    out.writeVarint(compactedRevision);
    Fields.writeAll(
        out,
        revisions.entrySet(),
        last -> {
          out.writeText(last.getKey());
          out.writeVarint(last.getValue());
        });
  }

  void restore(ByteInput in, long revision) {
    clear(in.readVarint());
    restoredRevision = revision;
    for (long left = in.readVarint(); left > 0; left--) {
      add(
          new Change(
              new KeyValue(Fields.text(in), new byte[0], 0, in.readVarint(), 0), false, null));
    }
  }

  /** Returns the entries that existed at a revision, and have been overwritten or deleted since. */
  NavigableMap<String, KeyValue> replacedSince(long revision, String prefix) {
    NavigableMap<String, KeyValue> replaced = new TreeMap<>();
    for (int i = firstAfter(revision); i < changes.size(); i++) {
      KeyValue previous = changeAt(i).previous();
      if (previous != null
          && previous.revision() <= revision
          && previous.key().startsWith(prefix)) {
        replaced.put(previous.key(), previous);
      }
    }
    return replaced;
  }

  void clear(long revision) {
    changes.clear();
    start = 0;
    bytes = 0;
    compactedRevision = revision;
  }

  /** Returns a long poll for the changes of a prefix, which never splits a revision. */
  Supplier<byte @Nullable []> poll(String prefix, long afterRevision, long maxBytes) {
    return new Supplier<>() {
      private long cursor = afterRevision;
      private long scannedBytes;

      @Override
      public byte @Nullable [] get() {
        if (cursor < compactedRevision) {
          return new byte[] {LAGGED};
        }
        List<Change> found = new ArrayList<>();
        long foundBytes = 0;
        for (int i = firstAfter(cursor); i < changes.size() && scannedBytes <= BATCH_BYTES; ) {
          long revision = changeAt(i).entry().revision();
          int countBeforeRevision = found.size();
          for (; i < changes.size() && changeAt(i).entry().revision() == revision; i++) {
            Change change = changeAt(i);
            scannedBytes += change.size();
            if (change.entry().key().startsWith(prefix)) {
              found.add(change);
              foundBytes += change.entry().size();
            }
          }
          if (!found.isEmpty() && revision <= restoredRevision) {
            return new byte[] {LAGGED};
          } else if (foundBytes > maxBytes) {
            return countBeforeRevision == 0
                ? new byte[] {TOO_LARGE}
                : encode(cursor, found.subList(0, countBeforeRevision));
          }
          cursor = revision;
        }
        return found.isEmpty() && scannedBytes <= BATCH_BYTES ? null : encode(cursor, found);
      }
    };
  }

  private int firstAfter(long revision) {
    int low = start;
    for (int high = changes.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (changeAt(middle).entry().revision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static byte[] encode(long cursor, List<Change> found) {
    ByteOutput out = new ByteOutput(256);
    out.writeByte(CHANGES);
    out.writeVarint(cursor);
    Fields.writeAll(
        out,
        found,
        change -> {
          change.entry().write(out);
          out.writeByte(change.isDeletion() ? 1 : 0);
        });
    return out.toByteArray();
  }
}

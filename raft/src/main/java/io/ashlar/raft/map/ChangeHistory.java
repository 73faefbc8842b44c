package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The most recent changes of the map, for watches and for listings at an earlier revision. It is
 * part of snapshots, so both continue after a restart.
 */
final class ChangeHistory {
  private static final long MAX_BYTES = 16 << 20;

  /** A poll responds after scanning so much, so that an idle watch keeps up with the history. */
  private static final int BATCH_BYTES = 1 << 18;

  // The first byte of a response.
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

    void write(ByteOutput out) {
      entry.write(out);
      out.writeByte(isDeletion ? 1 : 0);
      if (previous != null) {
        previous.write(out);
      }
    }

    /** Reads a change that ends with its input. */
    static Change read(ByteInput in) {
      return new Change(
          KeyValue.read(in), in.readByte() != 0, in.remaining() > 0 ? KeyValue.read(in) : null);
    }
  }

  /** Sorted by revision. Those before {@link #start} are null. */
  private final List<@Nullable Change> events = new ArrayList<>();

  private int start;
  private long bytes;

  /** All changes after this revision are known. */
  private long floor;

  private Change changeAt(int position) {
    return Objects.requireNonNull(events.get(position));
  }

  void add(Change event) {
    events.add(event);
    bytes += event.size();
    while (bytes > MAX_BYTES) {
      Change oldest = changeAt(start);
      events.set(start++, null);
      bytes -= oldest.size();
      floor = oldest.entry().revision();
    }
    if (start > events.size() / 2) {
      events.subList(0, start).clear();
      start = 0;
    }
  }

  long floor() {
    return floor;
  }

  List<Change> copy() {
    return IntStream.range(start, events.size()).mapToObj(this::changeAt).toList();
  }

  /** Returns the entries that existed at a revision, and have been overwritten or deleted since. */
  NavigableMap<String, KeyValue> replacedSince(long revision, String prefix) {
    NavigableMap<String, KeyValue> replaced = new TreeMap<>();
    for (int i = firstAfter(revision); i < events.size(); i++) {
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
    events.clear();
    start = 0;
    bytes = 0;
    floor = revision;
  }

  /** Returns a long poll for the changes of a prefix, which never splits a revision. */
  Supplier<byte @Nullable []> poll(String prefix, long afterRevision, long maxBytes) {
    return new Supplier<>() {
      private long cursor = afterRevision;
      private long scanned;

      @Override
      public byte @Nullable [] get() {
        if (cursor < floor) {
          return new byte[] {LAGGED};
        }
        List<Change> found = new ArrayList<>();
        long foundBytes = 0;
        for (int i = firstAfter(cursor); i < events.size() && scanned <= BATCH_BYTES; ) {
          long revision = changeAt(i).entry().revision();
          int earlier = found.size();
          for (; i < events.size() && changeAt(i).entry().revision() == revision; i++) {
            Change event = changeAt(i);
            scanned += event.size();
            if (event.entry().key().startsWith(prefix)) {
              found.add(event);
              foundBytes += event.entry().size();
            }
          }
          if (foundBytes > maxBytes) {
            return earlier == 0
                ? new byte[] {TOO_LARGE}
                : encode(cursor, found.subList(0, earlier));
          }
          cursor = revision;
        }
        return found.isEmpty() && scanned <= BATCH_BYTES ? null : encode(cursor, found);
      }
    };
  }

  private int firstAfter(long revision) {
    int low = start;
    for (int high = events.size(); low < high; ) {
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
        event -> {
          event.entry().write(out);
          out.writeByte(event.isDeletion() ? 1 : 0);
        });
    return out.toByteArray();
  }
}

package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.wire.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The most recent changes of the map, for watches. It is not part of snapshots. */
final class ChangeHistory {
  private static final long MAX_BYTES = 16 << 20;

  /** A poll responds after scanning so much, so that an idle watch keeps up with the history. */
  private static final int BATCH_BYTES = 1 << 18;

  // The first byte of a response.
  static final byte LAGGED = 0;
  static final byte CHANGES = 1;
  static final byte TOO_LARGE = 2;

  /** Sorted by revision. Those before {@link #start} are null. */
  private final List<@Nullable WatchEvent> events = new ArrayList<>();

  private int start;
  private long bytes;

  /** All changes after this revision are known. */
  private long floor;

  private WatchEvent get(int position) {
    return Objects.requireNonNull(events.get(position));
  }

  void add(WatchEvent event) {
    events.add(event);
    bytes += event.entry().size();
    while (bytes > MAX_BYTES) {
      KeyValue oldest = get(start).entry();
      events.set(start++, null);
      bytes -= oldest.size();
      floor = oldest.revision();
    }
    if (start > events.size() / 2) {
      events.subList(0, start).clear();
      start = 0;
    }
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
        List<WatchEvent> found = new ArrayList<>();
        for (int i = firstAfter(cursor); i < events.size(); i++) {
          WatchEvent event = ChangeHistory.this.get(i);
          if (scanned > BATCH_BYTES && event.entry().revision() != cursor) {
            break;
          }
          cursor = event.entry().revision();
          scanned += event.entry().size();
          if (event.entry().key().startsWith(prefix)) {
            found.add(event);
          }
        }
        return found.isEmpty() && scanned <= BATCH_BYTES ? null : encode(cursor, found, maxBytes);
      }
    };
  }

  private int firstAfter(long revision) {
    int low = start;
    for (int high = events.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (get(middle).entry().revision() <= revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static byte[] encode(long cursor, List<WatchEvent> found, long maxBytes) {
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
    return out.size() > maxBytes ? new byte[] {TOO_LARGE} : out.toByteArray();
  }
}

package io.ashlar.raft.map;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.raft.client.SelectivePoll;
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
 *
 * <p>A poll reads the history until it has caught up. It is then <i>idle</i>: it subscribes to its
 * prefix, and is handed the next few changes of that prefix without reading those of other keys.
 */
final class ChangeHistory {
  private static final long MAX_BYTES = 16 << 20;

  /**
   * A poll stops reading once it has found this many bytes. If it has only skipped as many, it
   * reports its progress before it becomes idle.
   */
  private static final int BATCH_BYTES = 1 << 18;

  /** A poll responds after reading the keys of this many changes, because commands wait for it. */
  private static final int BATCH_CHANGES = 1 << 14;

  /**
   * Idle polls report their progress after this many bytes of changes, so that a watch that loses
   * its connection resumes within the history.
   */
  private static final long PROGRESS_BYTES = MAX_BYTES / 8;

  /** An idle poll that gets more changes than this leaves its prefix, and reads the history. */
  private static final int MAX_OFFERED_CHANGES = 16;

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

  /** The revision of the latest change. */
  private long lastRevision;

  /** The size of all changes that were ever added. */
  private long addedBytes;

  private final Subscribers<String, Poll> polls = new Subscribers<>();

  private Change changeAt(int position) {
    return Objects.requireNonNull(changes.get(position));
  }

  void add(Change change) {
    lastRevision = change.entry().revision();
    offerToPolls(change);
    long period = addedBytes / PROGRESS_BYTES;
    addedBytes += change.size();
    if (addedBytes / PROGRESS_BYTES > period) {
      polls.forEach(poll -> poll.wake.run());
    }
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

  /**
   * Offers a change to the polls of each prefix of its key. All strings between a prefix and the
   * key begin with that prefix, so each search can skip to the part that the key shares with the
   * last one found.
   */
  private void offerToPolls(Change change) {
    String key = change.entry().key();
    for (String found = polls.floor(key); found != null; ) {
      int shared = 0;
      int length = Math.min(found.length(), key.length());
      while (shared < length && found.charAt(shared) == key.charAt(shared)) {
        shared++;
      }
      if (shared == found.length()) {
        polls.removeIf(found, poll -> !poll.offer(change));
        shared--;
      }
      found = shared < 0 ? null : polls.floor(key.substring(0, shared));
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
    polls.forEach(poll -> poll.resumeAfter(lastRevision));
    lastRevision = revision;
    changes.clear();
    start = 0;
    bytes = 0;
    compactedRevision = revision;
  }

  /** Returns a long poll for the changes of a prefix, which never splits a revision. */
  Supplier<byte @Nullable []> poll(String prefix, long afterRevision, long maxBytes) {
    return new Poll(prefix, afterRevision, maxBytes);
  }

  private final class Poll implements SelectivePoll {
    private final String prefix;
    private final long afterRevision;
    private final long maxBytes;
    private final long firstPeriod = addedBytes / PROGRESS_BYTES;
    private long cursor;
    private long scannedBytes;
    private boolean isIdle;
    private final List<Change> offered = new ArrayList<>(0);
    private long offeredBytes;
    private Runnable wake = () -> {};

    Poll(String prefix, long afterRevision, long maxBytes) {
      this.prefix = prefix;
      this.afterRevision = afterRevision;
      this.maxBytes = maxBytes;
      this.cursor = afterRevision;
    }

    @Override
    public void subscribe(Runnable onChange) {
      wake = onChange;
      isIdle = true;
      polls.add(prefix, this);
    }

    @Override
    public void unsubscribe() {
      polls.remove(prefix, this);
    }

    /** Records a change under the prefix. Returns false if the poll needs no more changes. */
    boolean offer(Change change) {
      offeredBytes += change.entry().size();
      if (!isIdle || offered.size() == MAX_OFFERED_CHANGES || offeredBytes > maxBytes) {
        resumeAfter(change.entry().revision() - 1);
        return false;
      }
      offered.add(change);
      wake.run();
      return true;
    }

    /** Makes the poll read the history again. It has been offered all changes up to a revision. */
    void resumeAfter(long revision) {
      if (isIdle) {
        isIdle = false;
        cursor =
            Math.max(cursor, offered.isEmpty() ? revision : offered.get(0).entry().revision() - 1);
        offered.clear();
      }
      wake.run();
    }

    @Override
    public byte @Nullable [] get() {
      if (!isIdle) {
        return scan();
      }
      cursor = Math.max(cursor, lastRevision);
      boolean isDue = !offered.isEmpty() || addedBytes / PROGRESS_BYTES > firstPeriod;
      return isDue ? encode(cursor, offered) : null;
    }

    /** Reports the cursor, so that the next poll does not scan what this one has skipped. */
    @Override
    public byte @Nullable [] progress() {
      return cursor > afterRevision ? encode(cursor, List.of()) : null;
    }

    private byte @Nullable [] scan() {
      if (cursor < compactedRevision) {
        return new byte[] {LAGGED};
      }
      List<Change> found = new ArrayList<>();
      long foundBytes = 0;
      int i = firstAfter(cursor);
      int end = Math.min(changes.size(), i + BATCH_CHANGES);
      while (i < end && foundBytes <= BATCH_BYTES) {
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
      boolean isDue = !found.isEmpty() || i < changes.size() || scannedBytes > BATCH_BYTES;
      return isDue ? encode(cursor, found) : null;
    }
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

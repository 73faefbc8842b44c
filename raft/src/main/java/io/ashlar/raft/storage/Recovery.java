package io.ashlar.raft.storage;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.StoredState;
import io.ashlar.storage.log.CorruptionException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a member's state by replaying its write-ahead log.
 *
 * <p>The oldest segments are deleted, so the first entry that is found can have any index. Whether
 * one is missing is known only at the end, from the newest snapshot.
 */
final class Recovery {
  private final List<Entry> entries = new ArrayList<>();
  private RecordFormat.Vote vote = new RecordFormat.Vote(0, 0);
  private RecordFormat.Base base = new RecordFormat.Base(0, 0, false);
  private @Nullable MemberRecord member;
  private long greatestIndex;

  void accept(byte[] bytes, int offset, int length) {
    if (length == 0) {
      throw new CorruptionException("a record is empty");
    }
    switch (bytes[offset]) {
      case RecordFormat.MEMBER -> member = RecordFormat.member(bytes, offset, length);
      case RecordFormat.VOTE -> vote = RecordFormat.vote(bytes, offset, length);
      case RecordFormat.ENTRIES -> add(RecordFormat.entries(bytes, offset, length));
      case RecordFormat.SNAPSHOT -> begin(RecordFormat.base(bytes, offset, length));
      default -> throw new CorruptionException("a record has the kind " + bytes[offset]);
    }
  }

  private void begin(RecordFormat.Base next) {
    base = next;
    // A segment can hold many snapshots' worth of entries, which would not fit the heap together.
    entries.removeIf(entry -> next.isWholeLog() || entry.index() <= next.index());
  }

  /** Entries replace those at their indexes and all after them. */
  private void add(List<Entry> next) {
    long first = next.get(0).index();
    if (!entries.isEmpty()) {
      long known = first - entries.get(0).index();
      if (known > entries.size()) {
        throw missing(entries.get(0).index() + entries.size(), first);
      }
      entries.subList((int) Math.max(0, known), entries.size()).clear();
    }
    entries.addAll(next);
    greatestIndex = Math.max(greatestIndex, next.get(next.size() - 1).index());
  }

  private static CorruptionException missing(long expected, long found) {
    return new CorruptionException(
        "the log has entry " + found + " where " + expected + " was expected");
  }

  @Nullable MemberRecord member() {
    return member;
  }

  RecordFormat.Vote vote() {
    return vote;
  }

  RecordFormat.Base base() {
    return base;
  }

  /** Returns the greatest index of all entries, including those that were replaced. */
  long greatestIndex() {
    return greatestIndex;
  }

  StoredState state() {
    long next = base.index() + 1;
    if (!entries.isEmpty() && entries.get(0).index() > next) {
      throw missing(next, entries.get(0).index());
    }
    List<Entry> valid = entries.stream().filter(entry -> entry.index() >= next).toList();
    return new StoredState(vote.term(), vote.member(), base.index(), base.term(), valid);
  }
}

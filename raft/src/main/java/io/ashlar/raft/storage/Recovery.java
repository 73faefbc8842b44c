package io.ashlar.raft.storage;

import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Member;
import io.ashlar.storage.log.CorruptionException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a member's state by replaying its write-ahead log.
 *
 * <p>The oldest segments are deleted, so the first entry that is found can have any index. Whether
 * one is missing is known only at the end, from the newest snapshot.
 *
 * <p>The log can be larger than the heap. Recovery therefore keeps only the entries that the core
 * cannot do without, and notes where the others are.
 */
final class Recovery {
  private final LogIndex index;

  /** The entries that begin a term or contain a membership. */
  private final Deque<Entry> kept = new ArrayDeque<>();

  /** The position at which the next record begins. */
  private long position;

  private RecordFormat.Vote vote = new RecordFormat.Vote(/* term= */ 0, Member.NO_MEMBER);
  private RecordFormat.Base base =
      new RecordFormat.Base(/* index= */ 0, /* term= */ 0, /* isWholeLog= */ false);
  private @Nullable MemberRecord member;

  Recovery(LogIndex index) {
    this.index = index;
  }

  void accept(long end, byte[] bytes, int offset, int length) {
    if (length == 0) {
      throw new CorruptionException("a record is empty");
    }
    switch (bytes[offset]) {
      case RecordFormat.MEMBER -> member = RecordFormat.member(bytes, offset, length);
      case RecordFormat.VOTE -> vote = RecordFormat.vote(bytes, offset, length);
      case RecordFormat.ENTRIES -> add(RecordFormat.entries(bytes, offset, length));
      case RecordFormat.SNAPSHOT -> begin(RecordFormat.base(bytes, offset, length));
      default ->
          throw new CorruptionException("a log record has the unknown kind " + bytes[offset]);
    }
    position = end;
  }

  private void begin(RecordFormat.Base next) {
    base = next;
    long covered = next.isWholeLog() ? Long.MAX_VALUE : next.index();
    kept.removeIf(entry -> entry.index() <= covered);
    index.forget(covered);
  }

  /** Entries replace those at their indexes and all after them. */
  private void add(List<Entry> next) {
    long first = next.get(0).index();
    long last = index.lastIndex();
    if (last > 0 && first > last + 1) {
      throw missing(last + 1, first);
    }
    index.add(position, next);
    while (!kept.isEmpty() && kept.getLast().index() >= first) {
      kept.removeLast();
    }
    for (Entry entry : next) {
      boolean beginsTerm = kept.isEmpty() || kept.getLast().term() != entry.term();
      if (beginsTerm || entry.type() == Entry.Type.MEMBERSHIP) {
        kept.add(entry);
      }
    }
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

  StoredState state() {
    long next = base.index() + 1;
    if (index.firstIndex() > next) {
      throw missing(next, index.firstIndex());
    }
    return new StoredState(
        vote.term(),
        vote.member(),
        base.index(),
        base.term(),
        kept.stream().filter(entry -> entry.index() >= next).toList(),
        Math.max(base.index(), index.lastIndex()));
  }
}

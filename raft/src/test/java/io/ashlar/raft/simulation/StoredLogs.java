package io.ashlar.raft.simulation;

import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.storage.MemberStorage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** Reads logs completely, which a member never does. */
public final class StoredLogs {
  private StoredLogs() {}

  /** Returns the state with which a storage was opened, with all its entries. */
  public static StoredState readAll(MemberStorage storage) {
    StoredState stored = storage.stored();
    List<Entry> entries = new ArrayList<>();
    for (long index = stored.snapshotIndex();
        index < stored.lastIndex();
        index = stored.snapshotIndex() + entries.size()) {
      entries.addAll(storage.read(index + 1, stored.lastIndex(), Long.MAX_VALUE));
    }
    requireOutlineOf(entries, stored);
    return new StoredState(
        stored.term(), stored.vote(), stored.snapshotIndex(), stored.snapshotTerm(), entries);
  }

  /** The core learns all terms and memberships from the few entries that a recovery keeps. */
  private static void requireOutlineOf(List<Entry> entries, StoredState stored) {
    Deque<Entry> kept = new ArrayDeque<>(stored.entries());
    long term = stored.snapshotTerm();
    for (Entry entry : entries) {
      if (entry.equals(kept.peek())) {
        kept.remove();
      } else if (entry.term() != term || entry.type() == Entry.Type.MEMBERSHIP) {
        throw new AssertionError("the recovery has omitted entry " + entry);
      }
      term = entry.term();
    }
    if (!kept.isEmpty()) {
      throw new AssertionError("the recovery has kept the replaced entries " + kept);
    }
  }
}

package io.ashlar.raft.engine;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.protocol.AppendResponse;
import io.ashlar.raft.storage.MemberRecord;
import io.ashlar.raft.wire.ObservedProgress;
import io.ashlar.raft.wire.Progress;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Detects directories that were rolled back. A member with an old copy of its directory has lost
 * votes and entries on which the others rely. Each member therefore stores the progress that it has
 * seen the others make, and both sides check it in the handshake.
 *
 * <p>Confined to the event loop.
 */
final class RollbackDetector {
  private final RaftCore core;
  private final DiskWriter disk;
  private final SortedMap<String, ObservedProgress> seen;
  private MemberRecord record;
  private boolean hasReincarnated;

  RollbackDetector(RaftCore core, DiskWriter disk, MemberRecord record) {
    this.core = core;
    this.disk = disk;
    this.record = record;
    this.seen = new TreeMap<>(record.observations());
  }

  int id() {
    return record.id();
  }

  /** Returns whether the id was read from the directory, which may be an old copy. */
  boolean isIdFromEarlierStart() {
    return record.run() > 1 && !hasReincarnated;
  }

  Progress ownProgress() {
    return new Progress(record.id(), record.run(), record.nonces(), core.term(), core.lastIndex());
  }

  ObservedProgress observedProgress(String name) {
    return seen.getOrDefault(name, ObservedProgress.NONE);
  }

  /**
   * Records the start count and the nonce from another member's handshake, and calls back once they
   * are durable.
   */
  void admit(String name, Progress other, Runnable durable) {
    ObservedProgress known =
        observedProgress(name).id() == other.id() ? observedProgress(name) : ObservedProgress.NONE;
    if (known.run() == other.run()) {
      disk.afterEarlier(durable);
    } else {
      seen.put(
          name,
          new ObservedProgress(
              other.id(),
              other.run(),
              other.nonces().get(0),
              known.term(),
              known.acknowledged(),
              known.committed()));
      store(durable);
    }
  }

  /** Records an acknowledgement, which proves that the entries are durable on the sender. */
  void recordAcknowledgement(String name, AppendResponse response) {
    ObservedProgress known = observedProgress(name);
    if (response.accepted() && response.term() >= known.term()) {
      long acknowledgedEarlierInTerm = response.term() == known.term() ? known.acknowledged() : 0;
      long acknowledged = Math.max(response.index(), acknowledgedEarlierInTerm);
      // Entries that were acknowledged in another term may differ from the committed ones.
      long committed =
          response.term() == core.term() ? Math.min(acknowledged, core.commitIndex()) : 0;
      seen.put(
          name,
          new ObservedProgress(
              known.id(),
              known.run(),
              known.nonce(),
              response.term(),
              acknowledged,
              Math.max(committed, known.committed())));
    }
  }

  /** Persists the observed progress if it has changed. */
  void save() {
    if (!seen.equals(record.observations())) {
      store(() -> {});
    }
  }

  void forget(String name) {
    seen.remove(name);
  }

  /** Gives this member a new id, and calls back when that is durable. */
  void reincarnate(int id, Runnable durable) {
    record = record.withId(id);
    hasReincarnated = true;
    core.reincarnate(id);
    store(durable);
  }

  private void store(Runnable durable) {
    MemberRecord next = record.withObservations(seen);
    record = next;
    disk.add(storage -> storage.write(next), durable);
  }
}

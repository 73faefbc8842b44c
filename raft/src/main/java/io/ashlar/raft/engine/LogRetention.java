package io.ashlar.raft.engine;

import io.ashlar.raft.core.MemberStatus;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.KeepLog;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how much of the <i>old log</i> stays, which is the part that the newest snapshot covers.
 *
 * <ul>
 *   <li>A member that can continue with the log needs the entries after those that it has.
 *   <li>A member that downloads a snapshot needs the entries after that snapshot.
 *   <li>No old entry stays unless a member needs it.
 *   <li>A member that needs more than {@linkplain LogLimits#mayKeep the limit} gets none of it, and
 *       starts again with the newest snapshot. A dead member therefore cannot fill the disk.
 * </ul>
 *
 * <p>For a log on disk, the limit is more than twice the snapshot size, so that a download can
 * finish. If writes use at most half of the network bandwidth, the log grows by at most half a
 * snapshot during the download. The entries between the snapshot and the start of the download span
 * at most one snapshot interval.
 *
 * <p>Only the leader knows what the members need. It tells the followers, who keep the same entries
 * in case they succeed it. A restart drops the old log, so that a start need not read it.
 *
 * <p>Confined to the event loop.
 */
final class LogRetention {
  private static final Logger LOG = LoggerFactory.getLogger(LogRetention.class);

  /** The result of {@link #neededAfter} for a member that cannot use any of the log. */
  private static final long NEEDS_NO_ENTRIES = Long.MAX_VALUE;

  private final String name;
  private final RaftCore core;
  private final MemberStorage storage;
  private final DiskWriter disk;
  private final Network network;
  private final SnapshotUploads uploads;
  private final LogLimits limits;
  private final SnapshotCounters counters;

  /** The last entry that no member needs, according to the last leader, which may be this one. */
  private long unneededIndex;

  /** The last entry that could not be read. No member can continue with a log that contains it. */
  private long unreadableIndex;

  private long snapshotIndex;
  private long snapshotBytes;

  LogRetention(
      String name,
      RaftCore core,
      MemberStorage storage,
      DiskWriter disk,
      Network network,
      SnapshotUploads uploads,
      LogLimits limits,
      SnapshotCounters counters) {
    this.name = name;
    this.core = core;
    this.storage = storage;
    this.disk = disk;
    this.network = network;
    this.uploads = uploads;
    this.limits = limits;
    this.counters = counters;
  }

  /** Records the newest snapshot that the log refers to durably. */
  void onSnapshot(Snapshot snapshot) {
    snapshotIndex = snapshot.mark().index();
    snapshotBytes = snapshot.length();
    update();
  }

  void onKeepLog(int from, KeepLog message) {
    if (from == core.leader()) {
      unneededIndex = message.after();
    }
  }

  /** Discards the log up to an entry that cannot be read, as soon as a snapshot covers it. */
  void onUnreadable(long index, Throwable cause) {
    if (index > unreadableIndex) {
      LOG.warn("{} cannot read entry {}, and sends a snapshot instead", name, index, cause);
      unreadableIndex = index;
    }
    update();
  }

  /** Discards the old entries that no member needs. Called at regular intervals. */
  void update() {
    if (core.role() == Role.LEADER) {
      retainOrAbandonCatchUps();
    }
    long last = Math.min(snapshotIndex, unneededIndex);
    if (!mayKeepAfter(last)) {
      last = snapshotIndex;
    }
    if (last > core.startIndex()) {
      core.compact(last);
      release(last);
    }
  }

  /**
   * Retains the entries that each member needs, or abandons its catch-up if they exceed the limit
   * or are unreadable. Then tells the followers which entries to retain.
   */
  private void retainOrAbandonCatchUps() {
    long unneeded = core.commitIndex();
    for (MemberStatus peer : core.status().peers()) {
      long after = neededAfter(peer);
      if (after >= snapshotIndex || mayKeepAfter(after)) {
        unneeded = Math.min(unneeded, after);
      } else {
        abandon(peer.member(), after);
      }
    }
    announce(unneeded);
  }

  /** Returns the index after which a member needs the log, or {@link #NEEDS_NO_ENTRIES}. */
  private long neededAfter(MemberStatus peer) {
    long downloaded = uploads.indexSentTo(peer.member());
    if (downloaded > peer.matchIndex()) {
      return downloaded;
    } else if (peer.needsSnapshot() || wasReplaced(peer.member())) {
      return NEEDS_NO_ENTRIES;
    }
    // A new leader does not know where the log of an absent member ends, and keeps all that it has.
    return Math.max(peer.matchIndex(), core.startIndex());
  }

  /** Returns whether a member has lost its directory, and has returned as another incarnation. */
  private boolean wasReplaced(int id) {
    Handshake current = network.connected().get(network.nameOf(id));
    return current != null && current.id() != id;
  }

  private boolean mayKeepAfter(long index) {
    long after = Math.max(index, core.startIndex());
    return after >= snapshotIndex
        || (after >= unreadableIndex
            && limits.mayKeep(
                snapshotIndex - after, storage.bytesBetween(after, snapshotIndex), snapshotBytes));
  }

  private void abandon(int member, long after) {
    uploads.cancel(member);
    if (after >= unreadableIndex) {
      counters.abandonedCatchUps.increment();
      LOG.warn(
          "{} stopped retaining log entries for {}, which is {} bytes behind and must now download a snapshot of {} bytes. That member is down or cannot keep up with the write rate",
          name,
          network.nameOf(member),
          storage.bytesBetween(after, core.lastIndex()),
          snapshotBytes);
    }
  }

  private void announce(long unneeded) {
    if (unneeded != unneededIndex) {
      unneededIndex = unneeded;
      network.connected().keySet().forEach(peer -> network.send(peer, new KeepLog(unneeded)));
    }
  }

  /** Deletes the segments up to an index in small steps, so that appends can run in between. */
  void release(long last) {
    AtomicBoolean hasMore = new AtomicBoolean();
    disk.add(
        written -> hasMore.set(written.release(last)),
        () -> {
          if (hasMore.get()) {
            release(last);
          }
        });
  }
}

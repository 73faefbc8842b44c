package io.ashlar.raft.engine;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.SnapshotRequest;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a member: makes them, restores them, and exchanges them with other members.
 *
 * <p>The order keeps a complete state on the disk at all times: first a snapshot is durable, then
 * the log names it, and only then older snapshots and the entries that it covers are deleted.
 *
 * <p>Confined to the event loop.
 */
final class Snapshots implements SnapshotDownload.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  /** For so many checks after a follower has asked for a piece, its snapshot is not replaced. */
  private static final int UPLOAD_CHECKS = 20;

  private final String name;
  private final Applier applier;
  private final DiskWriter disk;
  private final Network network;
  private final Executor loop;
  private final Executor snapshotThread;
  private final SnapshotStore store;
  private final Tuning tuning;
  private final SnapshotMaker maker;
  private final SnapshotDownload download;
  private final BiConsumer<SnapshotRequest, RaftCore> onArrived;
  private @Nullable RaftCore core;

  /** A snapshot from the leader that the core has not accepted yet. */
  private @Nullable Snapshot arrived;

  private int uploadChecks;

  /**
   * The followers for which a piece is being read. They repeat their question every moment, and a
   * snapshot that is being written can keep the thread busy for minutes.
   */
  private final BitSet reading = new BitSet();

  /** The mean size of an entry lately. */
  private long entryBytes = 1;

  /** The newest snapshot that the log names. Confined to the snapshot thread. */
  private @Nullable Snapshot newest;

  /**
   * Creates the snapshots of a member.
   *
   * @param snapshotThread runs one task at a time, and is the only one to use the store
   * @param onArrived hands the leader's offer to the core, once the snapshot is on this disk
   */
  Snapshots(
      String name,
      Applier applier,
      DiskWriter disk,
      Network network,
      Executor loop,
      Executor snapshotThread,
      SnapshotStore store,
      RandomGenerator random,
      long triggerBytes,
      Tuning tuning,
      BiConsumer<SnapshotRequest, RaftCore> onArrived) {
    this.name = name;
    this.applier = applier;
    this.disk = disk;
    this.network = network;
    this.loop = loop;
    this.snapshotThread = snapshotThread;
    this.store = store;
    this.tuning = tuning;
    this.onArrived = onArrived;
    maker =
        new SnapshotMaker(
            name, applier, snapshotThread, loop, store, random, triggerBytes, this::made);
    download = new SnapshotDownload(name, store, snapshotThread, loop, this);
  }

  /**
   * Begins with the snapshot that the log names.
   *
   * @param stored the snapshot, or null if there is none
   */
  void begin(RaftCore started, @Nullable Snapshot stored) {
    core = started;
    if (stored != null) {
      applier.restore(stored);
      snapshotThread.execute(() -> newest = stored);
    }
  }

  /** Makes a snapshot, and returns the last entry that it covers. */
  CompletableFuture<Long> make() {
    return maker.make();
  }

  /** Counts entries that are about to be applied, and returns their size. */
  long count(List<Entry> entries) {
    long bytes = 0;
    for (Entry entry : entries) {
      bytes += entry.bytes();
    }
    entryBytes = Math.max(1, bytes / entries.size());
    maker.count(bytes, uploadChecks == 0);
    return bytes;
  }

  /** Called at regular intervals. */
  void check() {
    uploadChecks = Math.max(0, uploadChecks - 1);
  }

  /** Makes no snapshots any more. */
  void end(String reason) {
    maker.end(reason);
  }

  private void made(Snapshot snapshot) {
    SnapshotMark mark = snapshot.mark();
    disk.add(
        storage -> mark(storage, mark),
        () -> {
          if (core != null) {
            core.onSnapshot(Math.max(0, mark.index() - tuning.keptBytes() / entryBytes));
          }
          retain(snapshot);
          maker.marked(mark.index());
        });
  }

  private static void mark(MemberStorage storage, SnapshotMark mark) {
    storage.write(mark);
    storage.release();
  }

  /**
   * Deletes the snapshots before one that the log names. A newer one can be there already: it has
   * arrived from the leader, and the log is about to name it.
   */
  private void retain(Snapshot snapshot) {
    snapshotThread.execute(() -> {
      if (newest == null || newest.mark().index() < snapshot.mark().index()) {
        newest = snapshot;
      }
      try {
        store.deleteBefore(newest.mark().index());
      } catch (IOException | RuntimeException e) {
        LOG.warn("{} could not delete an old snapshot", name, e);
      }
    });
  }

  // Between members

  /** Returns whether a message was an offer that needs a download first. */
  boolean takes(SnapshotRequest offer, RaftCore current) {
    if (offer.term() < current.term() || offer.index() <= current.commitIndex()) {
      return false;
    }
    download.offered(offer);
    return true;
  }

  void received(Member from, SnapshotPiece piece) {
    download.received(from, piece);
  }

  @Override
  public void fetch(int member, SnapshotFetch fetch) {
    network.send(member, fetch);
    network.flush();
  }

  @Override
  public void arrived(SnapshotRequest request, Snapshot snapshot) {
    if (core != null) {
      arrived = snapshot;
      onArrived.accept(request, core);
    }
  }

  /** The core has replaced its log by a snapshot that has arrived. */
  void restore(SnapshotMark mark) {
    Snapshot snapshot = arrived;
    arrived = null;
    if (snapshot == null || !snapshot.mark().equals(mark)) {
      throw new IllegalStateException("the snapshot " + mark + " is not on the disk");
    }
    applier.restore(snapshot);
    // After the state machine: it can still be reading the snapshot before.
    disk.add(MemberStorage::release, () -> applier.execute(() -> retain(snapshot)));
  }

  /** Sends a piece to a follower. */
  void received(Member from, SnapshotFetch fetch) {
    uploadChecks = UPLOAD_CHECKS;
    if (!reading.get(from.id())) {
      reading.set(from.id());
      snapshotThread.execute(() -> {
        SnapshotPiece piece = read(from, fetch);
        loop.execute(() -> {
          reading.clear(from.id());
          if (piece != null) {
            network.sendBulk(from.id(), piece);
            network.flush();
          }
        });
      });
    }
  }

  /** Runs in the snapshot thread. */
  private @Nullable SnapshotPiece read(Member from, SnapshotFetch fetch) {
    Snapshot snapshot = newest;
    if (snapshot == null) {
      return null;
    }
    long id = snapshot.manifest().id();
    long offset = fetch.id() == id ? fetch.offset() : 0;
    try {
      byte[] bytes = snapshot.read(offset, tuning.pieceBytes());
      return new SnapshotPiece(id, offset, snapshot.length(), bytes);
    } catch (IOException | RuntimeException | Error e) {
      LOG.warn("{} could not read its snapshot for {}", name, from, e);
      return null;
    }
  }
}

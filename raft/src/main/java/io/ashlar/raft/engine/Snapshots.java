package io.ashlar.raft.engine;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.SnapshotRequest;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.KeepLog;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots of a member: makes them, restores them, and exchanges them with other members.
 *
 * <p>Log compaction (Raft paper, section 7) has three steps:
 *
 * <ol>
 *   <li>Write and fsync the snapshot.
 *   <li>Record its index in the log.
 *   <li>Delete older snapshots and the entries that it covers, unless another member needs them:
 *       see {@link SnapshotUploads} and {@link LogRetention}.
 * </ol>
 *
 * <p>After a crash before step 2, recovery uses the previous snapshot, so nothing may be deleted
 * earlier.
 *
 * <p>Confined to the event loop.
 */
final class Snapshots implements SnapshotDownload.Owner {
  private final Applier applier;
  private final DiskWriter disk;
  private final Network network;
  private final Executor loop;
  private final RaftCore core;
  private final SnapshotSchedule schedule;
  private final SnapshotCounters counters = new SnapshotCounters();
  private final SnapshotMaker maker;
  private final SnapshotUploads uploads;
  private final SnapshotDownload download;
  private final LogRetention retention;
  private final Consumer<SnapshotRequest> installSnapshot;

  /** Appends an entry, so that the next snapshot has a higher index than the last one. */
  private final Runnable appendEntry;

  /** A snapshot from the leader that the core has not accepted yet. */
  private @Nullable Snapshot downloaded;

  /** The last entry of the newest snapshot that is recorded in the log, or is about to be. */
  private long index;

  /**
   * Creates the snapshots of a member.
   *
   * @param installSnapshot hands the leader's offer to the core, once the snapshot is on this disk
   * @param onFailure stops the member
   */
  Snapshots(
      RaftSettings settings,
      MemberDirectory directory,
      RaftCore core,
      LogLimits limits,
      SnapshotSchedule schedule,
      Applier applier,
      DiskWriter disk,
      Network network,
      SnapshotThreads threads,
      Consumer<SnapshotRequest> installSnapshot,
      Runnable appendEntry,
      Consumer<Throwable> onFailure) {
    this.core = core;
    this.schedule = schedule;
    this.applier = applier;
    this.disk = disk;
    this.network = network;
    this.loop = threads.loop();
    this.installSnapshot = installSnapshot;
    this.appendEntry = appendEntry;
    String name = settings.label();
    SnapshotStore store = directory.snapshots();
    maker =
        new SnapshotMaker(
            name,
            applier,
            threads,
            store,
            settings.random(),
            schedule,
            counters,
            this::recordInLog,
            onFailure);
    uploads =
        new SnapshotUploads(settings, core, limits, network, store, threads, this::replaceSnapshot);
    download = new SnapshotDownload(name, store, threads, counters, this);
    retention =
        new LogRetention(name, core, directory.storage(), disk, network, uploads, limits, counters);
  }

  /** Restores the snapshot that the log refers to at the start, if there is one. */
  void begin(@Nullable Snapshot stored) {
    if (stored != null) {
      index = stored.mark().index();
      schedule.onSnapshot(stored.length(), stored.cost());
      applier.restore(stored);
      uploads.add(stored);
      retention.onSnapshot(stored);
    }
  }

  /** Returns the last entry of the newest snapshot, or 0 if there is no snapshot. */
  long index() {
    return index;
  }

  /** Called by any thread. */
  SnapshotCounters counters() {
    return counters;
  }

  /** Returns an upper bound for the size of the pieces that are in flight to followers. */
  long inflightBytes() {
    return uploads.inflightBytes();
  }

  /** Makes a snapshot, and returns the last entry that it covers. */
  CompletableFuture<Long> make() {
    return maker.make();
  }

  /** Counts entries that the state machine was given. */
  void onCommitted(List<Entry> entries) {
    schedule.onCommitted(entries);
    maker.onCommitted();
  }

  /** Called at regular intervals. */
  void check() {
    maker.makeIfDue();
    download.check(core.commitIndex());
    uploads.check();
    retention.update();
  }

  /** Stops taking snapshots. */
  void stop(String reason) {
    maker.stop(reason);
  }

  private void recordInLog(Snapshot snapshot) {
    SnapshotMark mark = snapshot.mark();
    disk.add(
        storage -> {
          storage.write(mark);
          storage.checkpoint();
        },
        () -> {
          uploads.add(snapshot);
          if (mark.index() > index) { // Otherwise a newer one has arrived meanwhile.
            index = mark.index();
            retention.onSnapshot(snapshot);
          }
          maker.onRecorded(snapshot);
        });
  }

  private void replaceSnapshot() {
    maker.replaceSoon();
    appendEntry.run();
  }

  /** An entry that a follower needs cannot be read, so it gets a snapshot that covers the entry. */
  void onUnreadable(long entry, Throwable cause) {
    retention.onUnreadable(entry, cause);
    if (entry > index) {
      replaceSnapshot();
    }
  }

  // Between members

  /** Returns whether a snapshot must be downloaded before the core can accept its offer. */
  boolean needsDownload(SnapshotRequest offer) {
    return offer.term() >= core.term() && offer.index() > core.commitIndex();
  }

  /** Starts or continues the download of an offered snapshot. */
  void download(SnapshotRequest offer) {
    download.onOffer(offer);
  }

  void onFetch(String from, SnapshotFetch fetch) {
    ifConnected(from, sender -> uploads.upload(sender, fetch));
  }

  void onPiece(String from, SnapshotPiece piece) {
    ifConnected(from, sender -> download.received(sender, piece));
  }

  void onKeepLog(String from, KeepLog keep) {
    ifConnected(from, sender -> retention.onKeepLog(sender, keep));
  }

  private void ifConnected(String name, IntConsumer action) {
    Handshake sender = network.connected().get(name);
    if (sender != null) {
      action.accept(sender.id());
    }
  }

  void lost(int member) {
    download.lost(member);
  }

  @Override
  public void fetch(int member, SnapshotFetch fetch) {
    network.send(network.nameOf(member), fetch);
    network.flush();
  }

  @Override
  public void onDownloaded(SnapshotRequest request, Snapshot snapshot) {
    downloaded = snapshot;
    installSnapshot.accept(request);
  }

  /** The core has replaced its log with a snapshot that has arrived. */
  void restore(SnapshotMark mark) {
    Snapshot snapshot = downloaded;
    downloaded = null;
    if (snapshot == null || !snapshot.mark().equals(mark)) {
      throw new IllegalStateException("the snapshot " + mark + " is not on the disk");
    }
    index = mark.index();
    schedule.beginInterval();
    schedule.onSnapshot(snapshot.length(), snapshot.cost());
    applier.restore(snapshot);
    retention.onSnapshot(snapshot);
    retention.release(index);
    // This deletes the previous snapshot, so wait until the state machine has finished reading it.
    disk.add(
        MemberStorage::checkpoint,
        () -> applier.execute(() -> loop.execute(() -> uploads.add(snapshot))));
  }

  // Backups

  /** Makes a snapshot that covers an entry, and replies with its first piece. */
  void beginBackup(long entry, Consumer<Reply> onReply) {
    Object _ =
        make()
            .whenCompleteAsync(
                (covered, failure) -> {
                  if (failure != null) {
                    onReply.accept(
                        Reply.of(Reply.Status.REJECTED, "the snapshot has failed: " + failure));
                  } else if (covered < entry) {
                    beginBackup(entry, onReply); // An earlier snapshot was in progress.
                  } else {
                    readForBackup(SnapshotFetch.FIRST, onReply);
                  }
                },
                loop);
  }

  /** Replies with a piece of a backup. */
  void readForBackup(SnapshotFetch fetch, Consumer<Reply> onReply) {
    if (uploads.hasSnapshot()) {
      uploads.readForBackup(fetch, onReply);
    } else {
      beginBackup(/* entry= */ 0, onReply); // The download began at another member.
    }
  }
}

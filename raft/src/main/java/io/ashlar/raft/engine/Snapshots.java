package io.ashlar.raft.engine;

import io.ashlar.raft.core.Entry;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.SnapshotMark;
import io.ashlar.raft.core.SnapshotRequest;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.raft.wire.EngineMessage;
import io.ashlar.raft.wire.Handshake;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The snapshots of a member: makes them, restores them, and exchanges them with other members.
 *
 * <p>Log compaction (Raft paper, section 7) has three steps:
 *
 * <ol>
 *   <li>Write and fsync the snapshot.
 *   <li>Record its index in the log.
 *   <li>Delete older snapshots and the entries that it covers.
 * </ol>
 *
 * <p>After a crash before step 2, recovery uses the previous snapshot, so nothing may be deleted
 * earlier.
 *
 * <p>Confined to the event loop.
 */
final class Snapshots implements SnapshotDownload.Owner {
  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  /** For so many checks after a follower has asked for a piece, its snapshot is not replaced. */
  private static final int UPLOAD_CHECKS = 20;

  /** A piece of a backup fits into a message to an outside client. */
  private static final int BACKUP_PIECE_BYTES = 1 << 19;

  private final String name;
  private final Applier applier;
  private final DiskWriter disk;
  private final Network network;
  private final Executor loop;
  private final Executor snapshotThread;
  private final SnapshotStore store;
  private final Tuning tuning;
  private final SnapshotSchedule schedule;
  private final SnapshotMaker maker;
  private final BackupPins backups = new BackupPins();
  private final SnapshotDownload download;
  private final Consumer<SnapshotRequest> onArrived;
  private final RaftCore core;

  /** Appends an entry, so that the next snapshot has another index than the last one. */
  private final Runnable appendEntry;

  /** A snapshot from the leader that the core has not accepted yet. */
  private @Nullable Snapshot arrived;

  private int uploadChecks;

  /**
   * The followers for which a piece is being read. They repeat their question every moment, and a
   * snapshot that is being written can keep the thread busy for minutes.
   */
  private final Set<String> reading = new HashSet<>();

  /** The newest snapshot that the log names. Confined to the snapshot thread. */
  private @Nullable Snapshot newest;

  /**
   * Creates the snapshots of a member.
   *
   * @param snapshotThread runs one task at a time, and is the only one to use the store
   * @param onArrived hands the leader's offer to the core, once the snapshot is on this disk
   * @param onFailure stops the member
   */
  Snapshots(
      RaftSettings settings,
      MemberDirectory directory,
      RaftCore core,
      SnapshotSchedule schedule,
      Applier applier,
      DiskWriter disk,
      Network network,
      Executor loop,
      Executor snapshotThread,
      Consumer<SnapshotRequest> onArrived,
      Runnable appendEntry,
      Consumer<Throwable> onFailure) {
    this.name = settings.label();
    this.core = core;
    this.schedule = schedule;
    this.applier = applier;
    this.disk = disk;
    this.network = network;
    this.loop = loop;
    this.snapshotThread = snapshotThread;
    this.store = directory.snapshots();
    this.tuning = settings.tuning();
    this.onArrived = onArrived;
    this.appendEntry = appendEntry;
    this.newest = directory.snapshot();
    maker =
        new SnapshotMaker(
            name,
            applier,
            snapshotThread,
            loop,
            store,
            settings.random(),
            schedule,
            this::made,
            onFailure);
    download = new SnapshotDownload(name, store, snapshotThread, loop, this);
  }

  /** Restores the snapshot that the log names, before the snapshot thread has any work. */
  void begin() {
    Snapshot stored = newest;
    if (stored != null) {
      schedule.onSnapshot(stored.length());
      applier.restore(stored);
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
    schedule.onCommitted(entries);
    maker.makeIfDue(uploadChecks > 0);
    return bytes;
  }

  /** Called at regular intervals. */
  void check() {
    uploadChecks = Math.max(0, uploadChecks - 1);
    if (!backups.isEmpty()) {
      snapshotThread.execute(() -> {
        if (backups.expire()) {
          deleteUnused();
        }
      });
    }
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
          core.onSnapshot(mark.index(), tuning.keptBytes());
          retain(snapshot);
          maker.marked(snapshot);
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
      deleteUnused();
    });
  }

  /** Runs in the snapshot thread. */
  private void deleteUnused() {
    try {
      store.deleteBefore(
          Math.min(Objects.requireNonNull(newest).mark().index(), backups.oldestIndex()));
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} could not delete an old snapshot", name, e);
    }
  }

  // Between members

  /** Returns whether a message was an offer that needs a download first. */
  boolean takes(SnapshotRequest offer) {
    if (offer.term() < core.term() || offer.index() <= core.commitIndex()) {
      return false;
    }
    download.offered(offer);
    return true;
  }

  void received(String from, EngineMessage message) {
    Handshake sender = network.connected().get(from);
    if (message instanceof SnapshotFetch fetch) {
      upload(from, fetch);
    } else if (message instanceof SnapshotPiece piece && sender != null) {
      download.received(sender.id(), piece);
    }
  }

  @Override
  public void fetch(int member, SnapshotFetch fetch) {
    network.send(network.nameOf(member), fetch);
    network.flush();
  }

  @Override
  public void arrived(SnapshotRequest request, Snapshot snapshot) {
    arrived = snapshot;
    onArrived.accept(request);
  }

  /** The core has replaced its log by a snapshot that has arrived. */
  void restore(SnapshotMark mark) {
    Snapshot snapshot = arrived;
    arrived = null;
    if (snapshot == null || !snapshot.mark().equals(mark)) {
      throw new IllegalStateException("the snapshot " + mark + " is not on the disk");
    }
    schedule.beginInterval();
    schedule.onSnapshot(snapshot.length());
    applier.restore(snapshot);
    // After the state machine: it can still be reading the snapshot before.
    disk.add(MemberStorage::release, () -> applier.execute(() -> retain(snapshot)));
  }

  /** Sends a piece to a follower. */
  private void upload(String to, SnapshotFetch fetch) {
    if (reading.add(to)) {
      read(
          fetch,
          tuning.pieceBytes(),
          piece -> {
            reading.remove(to);
            if (piece != null) {
              network.sendBulk(to, piece);
              network.flush();
            }
          });
    }
  }

  /** Makes a snapshot that covers an entry, and replies with its first piece. */
  void beginBackup(long index, Consumer<Reply> onReply) {
    Object unused =
        make()
            .whenCompleteAsync(
                (covered, failure) -> {
                  if (failure != null) {
                    onReply.accept(
                        Reply.of(Reply.Status.REJECTED, "the snapshot has failed: " + failure));
                  } else if (covered < index) {
                    beginBackup(index, onReply); // An earlier snapshot was in progress.
                  } else {
                    readForBackup(new SnapshotFetch(0, 0), onReply);
                  }
                },
                loop);
  }

  /** Replies with a piece, in the snapshot thread. An unknown id gets the newest snapshot. */
  void readForBackup(SnapshotFetch fetch, Consumer<Reply> onReply) {
    snapshotThread.execute(() -> {
      Snapshot pinned = backups.find(fetch.id());
      Snapshot snapshot = pinned != null ? pinned : newest;
      SnapshotPiece piece = read(snapshot, fetch, BACKUP_PIECE_BYTES);
      if (snapshot == null) {
        loop.execute(() -> beginBackup(0, onReply)); // The download began at another member.
      } else if (piece == null) {
        onReply.accept(Reply.of(Reply.Status.RETRY, "the snapshot cannot be read"));
      } else {
        backups.onPiece(snapshot, piece);
        onReply.accept(Reply.ok(0, piece.toBytes()));
      }
    });
  }

  private void read(SnapshotFetch fetch, int bytes, Consumer<@Nullable SnapshotPiece> onPiece) {
    if (fetch.offset() > 0) {
      uploadChecks = UPLOAD_CHECKS; // A receiver that only starts again postpones nothing.
    }
    snapshotThread.execute(() -> {
      SnapshotPiece piece = read(newest, fetch, bytes);
      loop.execute(() -> onPiece.accept(piece));
    });
  }

  /** Runs in the snapshot thread. */
  private @Nullable SnapshotPiece read(
      @Nullable Snapshot snapshot, SnapshotFetch fetch, int bytes) {
    if (snapshot == null) {
      return null;
    }
    long id = snapshot.manifest().id();
    long offset = fetch.id() == id ? Math.max(0, fetch.offset()) : 0;
    try {
      if (fetch.offset() == SnapshotFetch.CORRUPT) {
        store.open(snapshot.mark().index());
      }
      return new SnapshotPiece(id, offset, snapshot.length(), snapshot.read(offset, bytes));
    } catch (IOException | RuntimeException | Error e) {
      LOG.warn("{} cannot read its snapshot, and makes a new one: {}", name, e.toString());
      loop.execute(() -> {
        maker.replaceSoon();
        appendEntry.run();
      });
      return null;
    }
  }
}

package io.ashlar.raft.engine;

import static io.ashlar.raft.protocol.Member.NO_MEMBER;

import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.Reply;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends snapshots to followers and to backups, and deletes those that are no longer needed.
 *
 * <p>A download begins with the newest snapshot, which is then <i>pinned</i> until the receiver has
 * it, so that the download can finish. Only the newest snapshot and the pinned ones stay on the
 * disk.
 *
 * <p>A receiver compares each file with its checksum. If one differs, or cannot be read here, this
 * member verifies its snapshot, and replaces it with a new one if it is corrupt. The new one is
 * verified before it is sent. If it is corrupt too, both have a hard link to a corrupt file of the
 * state machine, which no snapshot can cure. The leader then logs an error and hands over, so that
 * another member sends its snapshot.
 *
 * <p>Confined to the event loop.
 */
final class SnapshotUploads {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotUploads.class);

  /** The size of a backup piece, which must fit in a message to a client outside the group. */
  private static final int BACKUP_PIECE_BYTES = 1 << 19;

  private final String name;
  private final LogLimits limits;
  private final RaftCore core;
  private final Network network;
  private final SnapshotStore store;
  private final SnapshotThreads threads;
  private final Runnable replaceSnapshot;
  private final BackupPins backups = new BackupPins();

  /** The snapshot that each follower is downloading. */
  private final Map<Integer, Snapshot> pins = new TreeMap<>();

  /**
   * The followers for which a piece is being read. They repeat their request if that takes long.
   */
  private final Set<Integer> reading = new HashSet<>();

  /** The newest snapshot that the log refers to. */
  private @Nullable Snapshot newest;

  private boolean isVerifying;

  /** The last snapshot that was verified if it was corrupt, and otherwise null. */
  private @Nullable Snapshot corrupt;

  /**
   * Creates the uploads of a member.
   *
   * @param replaceSnapshot takes a new snapshot soon
   */
  SnapshotUploads(
      RaftSettings settings,
      RaftCore core,
      LogLimits limits,
      Network network,
      SnapshotStore store,
      SnapshotThreads threads,
      Runnable replaceSnapshot) {
    this.name = settings.label();
    this.limits = limits;
    this.core = core;
    this.network = network;
    this.store = store;
    this.threads = threads;
    this.replaceSnapshot = replaceSnapshot;
  }

  /**
   * Makes a snapshot available for download, and deletes unused older ones. The log must already
   * refer to it, and the state machine must no longer need an older one.
   */
  void add(Snapshot snapshot) {
    if (newest == null || newest.mark().index() < snapshot.mark().index()) {
      newest = snapshot;
    }
    deleteUnused();
  }

  /**
   * Returns the last entry of the snapshot that a follower is downloading, or 0 if there is no
   * download.
   */
  long indexSentTo(int member) {
    Snapshot pinned = pins.get(member);
    return pinned == null ? 0 : pinned.mark().index();
  }

  /** Returns the size of one piece for each follower that is downloading. */
  long inflightBytes() {
    return (long) pins.size() * limits.pieceBytes();
  }

  /** Lets a follower start again with the newest snapshot. */
  void cancel(int member) {
    if (pins.remove(member) != null) {
      deleteUnused();
    }
  }

  /** Unpins the snapshots of finished and abandoned downloads. Called at regular intervals. */
  void check() {
    boolean hasUnpinnedBackup = backups.removeExpired();
    boolean hasUnpinnedFollower = pins.keySet().removeIf(member -> !isDownloading(member));
    if (hasUnpinnedFollower || hasUnpinnedBackup) {
      deleteUnused();
    }
  }

  private boolean isDownloading(int member) {
    if (core.role() != Role.LEADER) {
      return core.leader() == NO_MEMBER; // This member may be elected again.
    }
    return core.status().peers().stream()
        .anyMatch(peer -> peer.member() == member && peer.matchIndex() < indexSentTo(member));
  }

  /**
   * Deletes the unpinned snapshots before {@link #newest}. A later snapshot is kept, because it has
   * just been downloaded and is about to be recorded in the log.
   */
  private void deleteUnused() {
    long index = Objects.requireNonNull(newest).mark().index();
    Set<Long> pinned = new HashSet<>(backups.indexes());
    pins.values().forEach(snapshot -> pinned.add(snapshot.mark().index()));
    threads
        .writer()
        .execute(() -> {
          try {
            store.deleteBefore(index, pinned);
          } catch (IOException | RuntimeException e) {
            LOG.warn("{} could not delete an old snapshot", name, e);
          }
        });
  }

  /** Sends a piece to a follower. An unknown id gets the beginning of the newest snapshot. */
  void upload(int member, SnapshotFetch fetch) {
    Snapshot pinned = pins.get(member);
    Snapshot snapshot = pinned != null && pinned.manifest().id() == fetch.id() ? pinned : newest;
    if (snapshot == null || isVerifying || reading.contains(member)) {
      return;
    } else if (snapshot.equals(corrupt)) {
      replaceSnapshot.run();
    } else if (fetch.offset() == SnapshotFetch.CORRUPT || corrupt != null) {
      verify(snapshot);
    } else {
      Snapshot previous = pins.put(member, snapshot);
      if (!snapshot.equals(previous) && pinned != null) {
        deleteUnused();
      }
      reading.add(member);
      read(snapshot, fetch, limits.pieceBytes(), piece -> send(member, piece));
    }
  }

  private void send(int member, @Nullable SnapshotPiece piece) {
    reading.remove(member);
    String to = network.connectedName(member);
    if (piece != null && to != null) {
      network.sendBulk(to, piece);
      network.flush();
    }
  }

  /** Returns whether {@link #readForBackup} has a snapshot to read. */
  boolean hasSnapshot() {
    return newest != null;
  }

  /** Replies with a piece. An unknown id gets the beginning of the newest snapshot. */
  void readForBackup(SnapshotFetch fetch, Consumer<Reply> onReply) {
    Snapshot snapshot = backups.pin(fetch.id(), Objects.requireNonNull(newest));
    read(
        snapshot,
        fetch,
        BACKUP_PIECE_BYTES,
        piece -> {
          if (piece == null) {
            onReply.accept(Reply.of(Reply.Status.RETRY, "the snapshot cannot be read"));
          } else {
            backups.onPiece(piece);
            onReply.accept(Reply.ok(Reply.NO_INDEX, piece.toBytes()));
          }
        });
  }

  /** Reads a piece, and passes it to a callback in the event loop, or null if that fails. */
  private void read(
      Snapshot snapshot,
      SnapshotFetch fetch,
      int bytes,
      Consumer<@Nullable SnapshotPiece> onPiece) {
    long id = snapshot.manifest().id();
    long offset = fetch.id() == id ? Math.max(0, fetch.offset()) : 0;
    threads
        .reader()
        .execute(() -> {
          try {
            SnapshotPiece piece =
                new SnapshotPiece(id, offset, snapshot.length(), snapshot.read(offset, bytes));
            threads.loop().execute(() -> onPiece.accept(piece));
          } catch (IOException | RuntimeException | Error e) {
            threads
                .loop()
                .execute(() -> {
                  onPiece.accept(null);
                  onUnreadable(snapshot, e);
                });
          }
        });
  }

  private void onUnreadable(Snapshot snapshot, Throwable cause) {
    if (isInUse(snapshot) && !isVerifying && !snapshot.equals(corrupt)) {
      LOG.warn("{} cannot read its snapshot: {}", name, cause.toString());
      verify(snapshot);
    }
  }

  /** Returns false for a snapshot that may have been deleted while it was read. */
  private boolean isInUse(Snapshot snapshot) {
    return snapshot.equals(newest) || pins.containsValue(snapshot);
  }

  private void verify(Snapshot snapshot) {
    isVerifying = true;
    threads
        .writer()
        .execute(() -> {
          try {
            store.verify(snapshot.mark().index());
            threads.loop().execute(() -> onVerified(snapshot, null));
          } catch (RuntimeException | Error e) {
            threads.loop().execute(() -> onVerified(snapshot, e));
          }
        });
  }

  private void onVerified(Snapshot snapshot, @Nullable Throwable failure) {
    isVerifying = false;
    if (failure == null) {
      corrupt = null;
      return;
    }
    if (corrupt == null) {
      LOG.warn("{} has a corrupt snapshot, and makes a new one: {}", name, failure.toString());
      replaceSnapshot.run();
    } else {
      LOG.error(
          "{} cannot send a snapshot, because the files of its state machine are corrupt, and hands over the leadership. Empty its directory and its state once all other members vote: {}",
          name,
          failure.toString());
      core.tryTransferLeadership();
    }
    corrupt = snapshot;
    if (pins.values().removeIf(snapshot::equals)) {
      deleteUnused();
    }
  }
}

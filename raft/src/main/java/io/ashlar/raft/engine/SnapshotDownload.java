package io.ashlar.raft.engine;

import io.ashlar.raft.core.Membership;
import io.ashlar.raft.core.SnapshotRequest;
import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.snapshot.SnapshotReceiver;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.wire.SnapshotFetch;
import io.ashlar.raft.wire.SnapshotPiece;
import io.ashlar.storage.log.CorruptionException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gets a snapshot from the leader, because the leader no longer has the entries that this member
 * needs next.
 *
 * <p>This member requests one piece after the other, and writes a piece while the next one is in
 * transit. The leader therefore keeps no transfer state, few pieces are in memory, and after a lost
 * connection the transfer resumes where it was. The leader repeats its offer until it gets a
 * response. If no piece has arrived since the previous offer, this member sends its request again.
 *
 * <p>Confined to the event loop.
 */
final class SnapshotDownload {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

  /** No piece is requested while so many are waiting for the disk. */
  private static final int MAX_UNWRITTEN = 4;

  private final String name;
  private final SnapshotStore store;
  private final Executor snapshotThread;
  private final Executor loop;
  private final Owner owner;
  private @Nullable SnapshotRequest offer;

  /** The snapshot whose beginning was written, 0 if none. */
  private long id;

  /** The first byte that has not been received. */
  private long offset;

  private long total;
  private int unwritten;
  private boolean progress;

  /** Whether the next request reports that the last download was corrupt. */
  private boolean wasCorrupt;

  /** Confined to the snapshot thread. */
  private @Nullable SnapshotReceiver receiver;

  /** The engine. */
  interface Owner {
    /** Asks a member for a piece. */
    void fetch(int member, SnapshotFetch fetch);

    /**
     * A snapshot is complete and durable.
     *
     * @param request the leader's offer, with what the snapshot covers
     */
    void arrived(SnapshotRequest request, Snapshot snapshot);
  }

  SnapshotDownload(
      String name, SnapshotStore store, Executor snapshotThread, Executor loop, Owner owner) {
    this.name = name;
    this.store = store;
    this.snapshotThread = snapshotThread;
    this.loop = loop;
    this.owner = owner;
  }

  /** A leader offers its snapshot. */
  void offered(SnapshotRequest next) {
    boolean isInProgress = unwritten > 0 || progress;
    offer = next;
    progress = false;
    if (!isInProgress) {
      owner.fetch(next.from(), new SnapshotFetch(id, wasCorrupt ? SnapshotFetch.CORRUPT : offset));
      wasCorrupt = false;
    }
  }

  /** A piece has arrived. */
  void received(int from, SnapshotPiece piece) {
    SnapshotRequest current = offer;
    boolean isNext = piece.id() == id ? piece.offset() == offset : piece.offset() == 0;
    boolean isFirst = piece.offset() == 0;
    boolean hasCapacity = isFirst ? unwritten == 0 : unwritten < MAX_UNWRITTEN;
    if (current == null || current.from() != from || !hasCapacity || !isNext) {
      return;
    }
    id = piece.id();
    offset = piece.offset() + piece.bytes().length;
    total = piece.total();
    progress = true;
    if (++unwritten < MAX_UNWRITTEN) {
      fetchNext();
    }
    snapshotThread.execute(() -> {
      write(isFirst, piece);
      loop.execute(() -> {
        if (unwritten-- == MAX_UNWRITTEN) {
          fetchNext();
        }
      });
    });
  }

  /** Runs in the snapshot thread. */
  private void write(boolean isFirst, SnapshotPiece piece) {
    try {
      if (isFirst) {
        discard();
        receiver = store.receive();
      }
      SnapshotReceiver current = receiver;
      if (current == null) {
        return; // An earlier piece has failed.
      }
      current.write(ByteBuffer.wrap(piece.bytes()));
      if (piece.offset() + piece.bytes().length >= piece.total()) {
        Snapshot snapshot = current.complete();
        receiver = null;
        Membership membership = snapshot.membership();
        loop.execute(() -> end(snapshot, membership));
      }
    } catch (IOException | RuntimeException | Error e) {
      try {
        discard(); // the disk may be full
      } catch (IOException | RuntimeException f) {
        e.addSuppressed(f);
      }
      loop.execute(() -> {
        LOG.warn("{} could not store a snapshot and begins again", name, e);
        wasCorrupt = e instanceof CorruptionException;
        reset();
      });
    }
  }

  /** Deletes what was written. Runs in the snapshot thread. */
  private void discard() throws IOException {
    SnapshotReceiver old = receiver;
    receiver = null;
    if (old != null) {
      old.abandon();
    }
  }

  private void reset() {
    id = 0;
    offset = 0;
    total = 0;
    progress = false;
  }

  private void fetchNext() {
    if (offer != null && offset < total) {
      owner.fetch(offer.from(), new SnapshotFetch(id, offset));
    }
  }

  private void end(Snapshot snapshot, Membership membership) {
    SnapshotRequest current = offer;
    reset();
    offer = null;
    if (current != null) {
      SnapshotRequest request =
          new SnapshotRequest(
              current.from(),
              current.to(),
              current.term(),
              snapshot.mark().index(),
              snapshot.mark().term(),
              membership);
      owner.arrived(request, snapshot);
    }
  }
}

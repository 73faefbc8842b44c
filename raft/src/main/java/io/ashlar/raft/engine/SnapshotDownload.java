package io.ashlar.raft.engine;

import io.ashlar.raft.protocol.Membership;
import io.ashlar.raft.protocol.SnapshotRequest;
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
 * transit. Few pieces are therefore in memory, and after a lost connection the transfer resumes
 * where it was. The leader repeats its offer until it gets a response. If no piece has arrived
 * since the previous offer, this member sends its request again. If the link is merely slow, the
 * piece then arrives twice. This member backs off in that case, by doubling the number of offers
 * that it waits for before the next retry.
 *
 * <p>Confined to the event loop.
 */
final class SnapshotDownload {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);

  /** No piece is requested while this many pieces are waiting for the disk. */
  private static final int MAX_UNWRITTEN = 4;

  private static final int MAX_OFFERS_PER_RETRY = 64;

  /** The progress is logged after this many checks, which take 10 seconds. */
  private static final int LOG_CHECKS = 20;

  private final String name;
  private final SnapshotCounters counters;
  private final SnapshotStore store;
  private final Executor snapshotThread;
  private final Executor loop;
  private final Owner owner;
  private @Nullable SnapshotRequest offer;

  /** The snapshot whose beginning was written, or {@link SnapshotFetch#NO_SNAPSHOT}. */
  private long id = SnapshotFetch.NO_SNAPSHOT;

  /** The first byte that has not been received. */
  private long offset;

  private long total;
  private int unwrittenPieces;
  private boolean hasProgressed;
  private int checks;

  /** A request is repeated after this many offers without progress. */
  private int offersPerRetry = 1;

  private int idleOffers;

  /** Whether the next request reports that the last download was corrupt. */
  private boolean wasCorrupt;

  /** Confined to the snapshot thread. */
  private @Nullable SnapshotReceiver receiver;

  /** Sends the requests of a download, and receives its result. */
  interface Owner {
    /** Asks a member for a piece. */
    void fetch(int member, SnapshotFetch fetch);

    /**
     * A snapshot is complete and durable.
     *
     * @param request the leader's offer, updated to the index and the membership of this snapshot
     */
    void onDownloaded(SnapshotRequest request, Snapshot snapshot);
  }

  SnapshotDownload(
      String name,
      SnapshotStore store,
      SnapshotThreads threads,
      SnapshotCounters counters,
      Owner owner) {
    this.name = name;
    this.store = store;
    this.snapshotThread = threads.writer();
    this.loop = threads.loop();
    this.counters = counters;
    this.owner = owner;
  }

  /** A leader offers its snapshot. */
  void onOffer(SnapshotRequest next) {
    if (offer == null || offer.term() != next.term()) {
      offersPerRetry = 1;
    }
    idleOffers = unwrittenPieces > 0 || hasProgressed ? 0 : idleOffers + 1;
    offer = next;
    hasProgressed = false;
    if (idleOffers >= offersPerRetry) {
      idleOffers = 0;
      owner.fetch(next.from(), new SnapshotFetch(id, wasCorrupt ? SnapshotFetch.CORRUPT : offset));
      wasCorrupt = false;
    }
  }

  /** The connection to a member was lost, and with it any request or piece in transit. */
  void lost(int member) {
    if (offer != null && offer.from() == member) {
      offersPerRetry = 1;
    }
  }

  /**
   * Logs the progress, or deletes a download that has become useless. Called at regular intervals.
   *
   * @param commitIndex shows whether another leader has sent its log instead
   */
  void check(long commitIndex) {
    if (offset == total) {
      return;
    } else if (offer != null && offer.index() <= commitIndex) {
      LOG.info("{} cancels its download, because it has caught up from the log", name);
      offer = null;
      reset();
      snapshotThread.execute(this::discard);
    } else if (++checks % LOG_CHECKS == 0) {
      LOG.info("{} has downloaded {} of {} bytes of a snapshot", name, offset, total);
    }
  }

  /** A piece has arrived. */
  void received(int from, SnapshotPiece piece) {
    SnapshotRequest current = offer;
    boolean isNext = piece.id() == id ? piece.offset() == offset : piece.offset() == 0;
    boolean isFirst = piece.offset() == 0;
    boolean hasCapacity = isFirst ? unwrittenPieces == 0 : unwrittenPieces < MAX_UNWRITTEN;
    if (current == null || current.from() != from) {
      return;
    } else if (piece.id() == id && piece.offset() < offset) {
      offersPerRetry = Math.min(2 * offersPerRetry, MAX_OFFERS_PER_RETRY);
      return;
    } else if (!hasCapacity || !isNext) {
      return;
    } else if (isFirst) {
      logStart(piece);
    }
    id = piece.id();
    offset = piece.offset() + piece.bytes().length;
    total = piece.total();
    counters.remainingDownloadBytes = total - offset;
    hasProgressed = true;
    if (++unwrittenPieces < MAX_UNWRITTEN) {
      fetchNext();
    }
    snapshotThread.execute(() -> {
      write(isFirst, piece);
      loop.execute(() -> {
        boolean wasPaused = unwrittenPieces == MAX_UNWRITTEN;
        unwrittenPieces--;
        if (wasPaused) {
          fetchNext();
        }
      });
    });
  }

  private void logStart(SnapshotPiece first) {
    checks = 0;
    if (id == SnapshotFetch.NO_SNAPSHOT) {
      LOG.info("{} begins to download a snapshot of {} bytes", name, first.total());
    } else {
      counters.restartedDownloads.increment();
      LOG.warn(
          "{} starts its download again after {} of {} bytes, with a snapshot of {} bytes. The leader has changed, or no longer keeps the earlier snapshot",
          name,
          offset,
          total,
          first.total());
    }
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
        loop.execute(() -> finishDownload(snapshot, membership));
      }
    } catch (IOException | RuntimeException | Error e) {
      discard(); // the disk may be full
      loop.execute(() -> {
        counters.restartedDownloads.increment();
        LOG.warn("{} could not store a snapshot, and starts its download again", name, e);
        wasCorrupt = e instanceof CorruptionException;
        reset();
      });
    }
  }

  /** Deletes the partial download. Runs in the snapshot thread. */
  private void discard() {
    SnapshotReceiver old = receiver;
    receiver = null;
    try {
      if (old != null) {
        old.abandon();
      }
    } catch (IOException | RuntimeException e) {
      LOG.warn("{} could not delete an unfinished download", name, e);
    }
  }

  private void reset() {
    id = SnapshotFetch.NO_SNAPSHOT;
    offset = 0;
    total = 0;
    hasProgressed = false;
    offersPerRetry = 1;
    counters.remainingDownloadBytes = 0;
  }

  private void fetchNext() {
    if (offer != null && offset < total) {
      owner.fetch(offer.from(), new SnapshotFetch(id, offset));
    }
  }

  private void finishDownload(Snapshot snapshot, Membership membership) {
    SnapshotRequest current = offer;
    reset();
    offer = null;
    if (current != null) {
      LOG.info(
          "{} has downloaded the snapshot up to entry {}, {} bytes",
          name,
          snapshot.mark().index(),
          snapshot.length());
      SnapshotRequest request =
          new SnapshotRequest(
              current.from(),
              current.to(),
              current.term(),
              snapshot.mark().index(),
              snapshot.mark().term(),
              membership);
      owner.onDownloaded(request, snapshot);
    }
  }
}

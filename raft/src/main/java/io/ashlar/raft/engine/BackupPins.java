package io.ashlar.raft.engine;

import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.wire.SnapshotPiece;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The snapshots that backups are downloading. They are kept although newer ones exist, so that
 * concurrent backups do not restart each other. Confined to the event loop.
 */
final class BackupPins {
  /** A download counts as abandoned after this many idle checks, which take 30 seconds. */
  private static final int MAX_IDLE_CHECKS = 60;

  private static final class Pin {
    final Snapshot snapshot;
    int downloads;
    int idleChecks;

    /** Whether a piece is being read, which may be the first one. */
    boolean isReading;

    Pin(Snapshot snapshot) {
      this.snapshot = snapshot;
    }
  }

  private final Map<Long, Pin> pinsById = new HashMap<>();

  /**
   * Pins and returns the snapshot from which the next piece is read: the one with the given id if
   * it is still pinned, and otherwise the newest one.
   */
  Snapshot pin(long id, Snapshot newest) {
    Pin known = pinsById.get(id);
    Pin pin =
        known != null
            ? known
            : pinsById.computeIfAbsent(newest.manifest().id(), key -> new Pin(newest));
    pin.idleChecks = 0;
    pin.isReading = true;
    return pin.snapshot;
  }

  /** Counts a download from its first piece to its last one. */
  void onPiece(SnapshotPiece piece) {
    Pin pin = pinsById.get(piece.id());
    if (pin != null) {
      pin.isReading = false;
      boolean isFirstPiece = piece.offset() == 0;
      boolean isLastPiece = piece.offset() + piece.bytes().length == piece.total();
      pin.downloads += isFirstPiece ? 1 : 0;
      pin.downloads -= isLastPiece ? 1 : 0;
    }
  }

  /** Removes finished and abandoned downloads, and returns whether there were any. */
  boolean removeExpired() {
    return pinsById
        .values()
        .removeIf(
            pin -> (pin.downloads <= 0 && !pin.isReading) || ++pin.idleChecks > MAX_IDLE_CHECKS);
  }

  /** Returns the last entries of the pinned snapshots. */
  List<Long> indexes() {
    return pinsById.values().stream().map(pin -> pin.snapshot.mark().index()).toList();
  }
}

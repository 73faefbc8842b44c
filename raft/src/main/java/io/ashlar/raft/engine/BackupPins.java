package io.ashlar.raft.engine;

import io.ashlar.raft.snapshot.Snapshot;
import io.ashlar.raft.wire.SnapshotPiece;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The snapshots that backups are downloading. They are kept although newer ones exist, so that
 * concurrent backups do not restart each other. Confined to the snapshot thread, except where a
 * method says otherwise.
 */
final class BackupPins {
  /** A download that has been idle for this many checks, 30 seconds, has been abandoned. */
  private static final int MAX_IDLE_CHECKS = 60;

  private static final class Pin {
    final Snapshot snapshot;
    int downloads;
    int idleChecks;

    Pin(Snapshot snapshot) {
      this.snapshot = snapshot;
    }
  }

  private final Map<Long, Pin> pinsById = new ConcurrentHashMap<>();

  /** Returns a pinned snapshot, or null. */
  @Nullable Snapshot find(long id) {
    Pin pin = pinsById.get(id);
    return pin == null ? null : pin.snapshot;
  }

  /** Pins a snapshot with its first piece, and releases it with its last one. */
  void onPiece(Snapshot snapshot, SnapshotPiece piece) {
    Pin pin = pinsById.computeIfAbsent(piece.id(), id -> new Pin(snapshot));
    pin.idleChecks = 0;
    pin.downloads += piece.offset() == 0 ? 1 : 0;
    pin.downloads -= piece.offset() + piece.bytes().length == piece.total() ? 1 : 0;
  }

  /** Removes finished and abandoned downloads, and returns whether there were any. */
  boolean expire() {
    return pinsById
        .values()
        .removeIf(pin -> pin.downloads <= 0 || ++pin.idleChecks > MAX_IDLE_CHECKS);
  }

  /** Returns the index of the oldest pinned snapshot, or {@link Long#MAX_VALUE}. */
  long oldestIndex() {
    return pinsById.values().stream()
        .mapToLong(pin -> pin.snapshot.mark().index())
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Called by any thread. */
  boolean isEmpty() {
    return pinsById.isEmpty();
  }
}

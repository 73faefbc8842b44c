package io.ashlar.kv.version;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Decides what remains when two replicas have different cells for one key. Merging is commutative,
 * associative and idempotent, so replicas converge in whatever order cells arrive.
 *
 * <p>Each side comes with its <i>purge floor</i>. A replica has seen every write up to its floor.
 * So if it lacks such a write, the write was replaced, even though no tombstone says so any more.
 * This is why an old copy of a directory cannot resurrect deleted values.
 */
@SuppressWarnings("ReferenceEquality") // the identity of the result shows that nothing has changed
public final class Merge {
  /** The purge floor of a side whose missing writes must not count as deleted. */
  public static final long NO_FLOOR = 0;

  private Merge() {}

  /**
   * Merges two cells of one key, each of which may be absent.
   *
   * @return the object {@code stored} if the other side adds nothing
   */
  public static @Nullable Cell of(
      @Nullable Cell stored, long storedFloor, @Nullable Cell incoming, long incomingFloor) {
    if ((stored != null && stored.hasSiblings()) || (incoming != null && incoming.hasSiblings())) {
      return ofSiblings(stored, storedFloor, incoming, incomingFloor);
    } else if ((stored != null && stored.hasPromise())
        || (incoming != null && incoming.hasPromise())) {
      return ofPromises(stored, storedFloor, incoming, incomingFloor);
    } else if (incoming != null && (stored == null || incoming.compareTags(stored) > 0)) {
      return incoming.counter() > storedFloor ? incoming : stored;
    } else if (stored != null && (incoming == null || incoming.compareTags(stored) < 0)) {
      return stored.counter() > incomingFloor ? stored : incoming;
    }
    return stored != null && incoming != null && winsTie(incoming, stored) ? incoming : stored;
  }

  /**
   * Decides between two cells with the same tag. Normally they are one write, which may have
   * expired on one side. If a client has reused the tag, all replicas must still choose the same
   * cell. The earlier expiry wins, so that it does not matter whether a cell expires before or
   * after a merge.
   */
  private static boolean winsTie(Cell cell, Cell other) {
    if (cell.isTombstone() != other.isTombstone()) {
      return cell.isTombstone();
    } else if (cell.expiresAt() != other.expiresAt()) {
      return cell.expiresAt() < other.expiresAt();
    }
    return cell.compareBytes(other) > 0;
  }

  /** Returns whether a merge would discard an incoming value for no other reason than the floor. */
  public static boolean isDeletedOnlyByFloor(@Nullable Cell stored, long floor, Cell incoming) {
    if (incoming.hasSiblings()) {
      SiblingSet known = SiblingSet.tryRead(stored);
      SiblingSet offered = SiblingSet.of(incoming);
      return known != null
          && known.merge(floor, offered, NO_FLOOR).values().size()
              < known.merge(NO_FLOOR, offered, NO_FLOOR).values().size();
    }
    return !incoming.isTombstone()
        && incoming.counter() <= floor
        && (stored == null || incoming.compareTags(stored) > 0);
  }

  /** Returns whether a merge has produced anything but the stored cell. */
  public static boolean changes(@Nullable Cell stored, @Nullable Cell merged) {
    return stored != merged;
  }

  /** Merges the accepted values as usual, and keeps the greater promise until it is redundant. */
  private static @Nullable Cell ofPromises(
      @Nullable Cell stored, long storedFloor, @Nullable Cell incoming, long incomingFloor) {
    Cell merged = of(accepted(stored), storedFloor, accepted(incoming), incomingFloor);
    for (Cell side : Arrays.asList(stored, incoming)) {
      if (side != null
          && side.hasPromise()
          && (merged == null
              ? side.ballot().counter() > Math.max(storedFloor, incomingFloor)
              : side.ballot().compareTags(merged.ballot()) > 0)) {
        merged = Cell.promising(merged, side.ballot());
      }
    }
    return stored != null && merged != null && stored.compareBytes(merged) == 0 ? stored : merged;
  }

  /** Returns a cell without its promise, or null if it has never accepted a write. */
  private static @Nullable Cell accepted(@Nullable Cell cell) {
    return cell == null || cell.counter() == 0 ? null : cell.acceptedAt(cell);
  }

  private static @Nullable Cell ofSiblings(
      @Nullable Cell stored, long storedFloor, @Nullable Cell incoming, long incomingFloor) {
    SiblingSet known = SiblingSet.tryRead(stored);
    SiblingSet offered = SiblingSet.tryRead(incoming);
    // An unreadable cell carries no information, so any readable cell replaces it.
    if (known == null || offered == null) {
      return offered == null || incoming == null ? stored : incoming;
    }
    SiblingSet set = known.merge(storedFloor, offered, incomingFloor);
    long counter =
        Math.max(stored == null ? 0 : stored.counter(), incoming == null ? 0 : incoming.counter());
    if (set.values().isEmpty() && counter <= Math.max(storedFloor, incomingFloor)) {
      return null;
    }
    Cell merged = Cell.siblings(counter, set);
    return stored != null && stored.compareBytes(merged) == 0 ? stored : merged;
  }
}

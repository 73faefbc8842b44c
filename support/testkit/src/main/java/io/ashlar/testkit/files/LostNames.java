package io.ashlar.testkit.files;

import java.util.HashSet;
import java.util.Set;

/**
 * Tracks the directory changes that a crash has lost, and determines which later changes depend on
 * them and must be lost too. These rules keep the directory tree consistent:
 *
 * <ul>
 *   <li>A change depends on every earlier change to the same name, file or directory.
 *   <li>An entry in a new directory depends on the creation of that directory.
 *   <li>Removing or replacing a directory depends on every change that emptied it.
 *   <li>Directory moves take effect in order, because otherwise two directories could end up inside
 *       each other.
 * </ul>
 */
final class LostNames {
  /** Inode numbers and {@link Change.Slot}s. */
  private final Set<Object> subjects = new HashSet<>();

  private final Set<Long> directoriesNeverMade = new HashSet<>();
  private final Set<Long> directoriesNotEmptied = new HashSet<>();
  private boolean directoryMoved;

  void add(Change.Entry lost) {
    subjects.add(lost.inode());
    if (lost.replaced() != 0) {
      subjects.add(lost.replaced());
    }
    Change.Slot removed = lost.removed();
    if (removed != null) {
      subjects.add(removed);
      directoriesNotEmptied.add(removed.directory());
    }
    Change.Slot added = lost.added();
    if (added != null) {
      subjects.add(added);
      if (removed == null && lost.ofDirectory()) {
        directoriesNeverMade.add(lost.inode());
      }
    }
    directoryMoved |= lost.movesDirectory();
  }

  boolean isNeededBy(Change.Entry entry) {
    Change.Slot removed = entry.removed();
    Change.Slot added = entry.added();
    return subjects.contains(entry.inode())
        || subjects.contains(entry.replaced())
        || (removed != null && subjects.contains(removed))
        || (added != null && subjects.contains(added))
        || (added != null && directoriesNeverMade.contains(added.directory()))
        || directoriesNotEmptied.contains(entry.directoryRemoved())
        || (directoryMoved && entry.movesDirectory());
  }
}

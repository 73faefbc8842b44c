package io.ashlar.testkit.files;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the durable state after a power loss from the previous durable state and the unsynced
 * changes.
 *
 * <h2>Why a model is needed</h2>
 *
 * <p>POSIX promises nothing about unsynced data, and file systems use that freedom differently.
 * Pillai et al. ("All File Systems Are Not Created Equal", OSDI 2014) describe each file system by
 * the <em>atomicity</em> and the <em>ordering</em> that it guarantees for the steps that make up a
 * system call - data written, size changed, name added - and find that applications break where
 * they assume more than the weakest file system guarantees. Here the steps are the same; a {@link
 * CrashPolicy} says which of them reached the disk.
 *
 * <h2>The steps</h2>
 *
 * <ul>
 *   <li><b>Sectors.</b> Writes go to pages in memory, and a disk writes whole sectors. So a sector
 *       on disk is always a <em>version</em> of that sector in memory: if a write reached it, so
 *       did every earlier write of the same sector. A crash chooses, for each sector, which version
 *       survives. (Only a failed {@code force} breaks this: later writes are then applied on top of
 *       the old bytes.)
 *   <li><b>Sizes.</b> The size of a file lives in its inode, which is written as a whole. A crash
 *       chooses one version of it, at least as new as the newest write that survived. Sectors past
 *       the end of the file are invisible, and sectors within it that were never written read as
 *       zeros: the well-known file of the right length full of zeros after power loss. A truncation
 *       is also a version of the size. If it is lost, the truncated bytes reappear, even next to
 *       sectors that were written after it.
 *   <li><b>Names.</b> A directory change is atomic - a rename over a file shows the old or the new
 *       one, whole - and independent of every other, except that it is lost together with an
 *       earlier change it needs ({@link LostNames}): a file cannot be renamed unless it was
 *       created, and a directory cannot be removed unless it was emptied.
 * </ul>
 *
 * <p>These three kinds of steps are not ordered relative to each other. A directory entry may
 * survive without the file's content. The content may also survive without a directory entry, in
 * which case it is freed.
 *
 * <h2>Where the model is stricter than common file systems</h2>
 *
 * <p>{@code force} on a new file does not store its name (POSIX leaves that to the directory's
 * {@code fsync}; ext4 happens to do it). {@link CrashPolicy#GROWTH_LOST} assumes the weakest {@code
 * fdatasync}: on ext3 and ext4 it once failed to persist file growth, which MariaDB's developers
 * found by pulling the plug and reported on the linux-ext4 list; f2fs had the same fault later.
 * After a failed {@code force} the dirty pages are marked clean and never reach the disk, although
 * reads still return them. A truncation belongs to the inode and is persisted by the next {@code
 * force} (Rebello et al., "Can Applications Recover from fsync Failures?", ATC 2020; PostgreSQL's
 * "fsyncgate" of 2018).
 *
 * <p>In other ways the model is more forgiving than real hardware: a sector never contains garbage,
 * a synced sector is corrupted only on request, and a rename between two directories is atomic, as
 * in a journalling file system.
 */
final class PowerLoss {
  private final DurableState durableState;
  private final Survivors survivors;
  private final CrashPolicy policy;

  private PowerLoss(DurableState durableState, Survivors survivors, CrashPolicy policy) {
    this.durableState = durableState;
    this.survivors = survivors;
    this.policy = policy;
  }

  /** Returns the durable state after a power loss, given the inodes that differ from it. */
  static DurableState after(
      DurableState before, Collection<Inode> unsettled, CrashPolicy policy, RandomChoices choices) {
    List<Change> changes = inOrder(unsettled);
    PowerLoss loss = new PowerLoss(before.copy(), Survivors.draw(policy, changes, choices), policy);
    for (Inode inode : unsettled) {
      if (inode instanceof Inode.OfFile file) {
        loss.restore(file);
      }
    }
    loss.restoreNames(changes);
    unsettled.forEach(inode -> loss.durableState.reclaim(inode.number));
    return loss.durableState;
  }

  private static List<Change> inOrder(Collection<Inode> unsettled) {
    List<Change> changes = new ArrayList<>();
    for (Inode inode : unsettled) {
      if (inode instanceof Inode.OfFile file) {
        changes.addAll(file.unsynced);
      } else if (inode instanceof Inode.OfDirectory directory) {
        for (Change.Entry change : directory.unsynced) {
          Change.Slot from = change.removed();
          // Both directories list a rename between them, so take it only from the source.
          if (from == null || from.directory() == directory.number) {
            changes.add(change);
          }
        }
      }
    }
    changes.sort(Comparator.comparingLong(Change::sequence));
    return changes;
  }

  private void restoreNames(List<Change> changes) {
    List<Long> displaced = new ArrayList<>();
    for (Change change : changes) {
      if (change instanceof Change.Entry entry && survivors.contains(entry)) {
        displaced.add(durableState.apply(entry));
      }
    }
    displaced.forEach(durableState::reclaim);
  }

  /** Stores what survives of a file. Its new size is durable, so a later crash cannot undo it. */
  private void restore(Inode.OfFile file) {
    Stored.OfFile before = durableState.file(file.number);
    boolean mayBeFound = before.links() > 0 || file.pins > 0;
    boolean hasGrown = before.forcedSize() < before.image().size();
    if (mayBeFound && (!file.unsynced.isEmpty() || hasGrown)) {
      Content content = rebuilt(before, file.unsynced);
      if (policy == CrashPolicy.GROWTH_LOST && content.size() > before.forcedSize()) {
        content.resize(before.forcedSize());
      }
      Content.Image image = content.image();
      durableState.put(
          file.number, new Stored.OfFile(image, image.size(), before.links(), file.modified));
    }
  }

  private Content rebuilt(Stored.OfFile before, List<Change.OfFile> changes) {
    // For each sector, find the index of the newest change that reached the disk.
    Map<Long, Integer> survivingVersions = new HashMap<>();
    int newest = -1;
    int newestTruncation = -1;
    long lastByte = 0;
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i) instanceof Change.Write write) {
        for (long sector = write.firstSector(); sector <= write.lastSector(); sector++) {
          if (survivors.contains(write, sector)) {
            survivingVersions.put(sector, i);
            newest = i;
            lastByte = write.endIn(sector);
          }
        }
      } else if (survivors.contains(changes.get(i))) {
        newest = i;
        newestTruncation = i;
      }
    }
    // Choose the surviving size, and then replay the changes on the stored content.
    int version = survivors.sizeVersion(newest, changes.size());
    boolean endsInTornWrite =
        version == newest && newest >= 0 && changes.get(newest) instanceof Change.Write;
    Content content = new Content(before.image());
    long size = before.image().size();
    for (int i = 0; i < changes.size(); i++) {
      // A surviving sector does not imply that the inode was written after an earlier truncation.
      if (version == newest
          && i > newestTruncation
          && changes.get(i) instanceof Change.Truncate lost) {
        clearSectors(content, lost, i, survivingVersions);
        continue;
      }
      if (i <= version) {
        size =
            endsInTornWrite && i == newest
                ? Math.max(size, lastByte)
                : changes.get(i).sizeAfter(size);
      }
      if (changes.get(i) instanceof Change.Write write) {
        writeSectors(content, write, i, survivingVersions);
      } else if (i <= version) {
        changes.get(i).applyTo(content);
      }
    }
    content.resize(size);
    return content;
  }

  /** Applies a lost truncation to the sectors that reached the disk in a later version. */
  private static void clearSectors(
      Content content,
      Change.Truncate truncation,
      int index,
      Map<Long, Integer> survivingVersions) {
    survivingVersions.forEach((sector, version) -> {
      long start = Math.max(truncation.size(), sector * Change.Write.SECTOR_BYTES);
      long length = (sector + 1) * Change.Write.SECTOR_BYTES - start;
      if (version > index && length > 0) {
        content.write(start, new byte[(int) length], 0, (int) length);
      }
    });
  }

  private static void writeSectors(
      Content content, Change.Write write, int index, Map<Long, Integer> survivingVersions) {
    for (long sector = write.firstSector(); sector <= write.lastSector(); sector++) {
      if (survivingVersions.getOrDefault(sector, -1) >= index) {
        long start = write.startIn(sector);
        int from = (int) (start - write.position());
        content.write(start, write.bytes(), from, (int) (write.endIn(sector) - start));
      }
    }
  }
}

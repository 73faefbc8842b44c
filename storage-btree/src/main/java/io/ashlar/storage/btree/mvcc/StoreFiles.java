package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.cow.PageBuilder;
import io.ashlar.storage.btree.page.MetaPage;
import io.ashlar.storage.btree.page.Page;
import io.ashlar.storage.btree.page.PageFile;
import io.ashlar.storage.btree.page.PageWriter;
import io.ashlar.storage.btree.page.Pager;
import io.ashlar.storage.btree.page.SpaceMapFormat;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.RetryingFiles;
import io.ashlar.storage.log.file.SpaceReserve;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.segment.LogRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/** The files in a store's directory. */
public final class StoreFiles {
  static final String PAGES = "pages";
  static final String LOG = "log";

  private static final String UNFINISHED_BACKUP = "backup.unfinished";

  private StoreFiles() {}

  /** Opens the data file, which is created if the directory has no store. */
  static PageFile open(StoreDirectory directory, BTreeOptions options) {
    Path path = directory.path();
    if (!StoreDirectory.exists(path.resolve(PAGES))) {
      if (StoreDirectory.exists(path.resolve(LOG))) {
        throw new CorruptionException(
            path.resolve(PAGES) + " is missing, although there is a log; restore a backup");
      }
      if (StoreDirectory.exists(path.resolve(UNFINISHED_BACKUP))) {
        throw new StorageException(
            path + " holds a backup that has failed; use an earlier one", null);
      }

      if (options.readOnly() || !options.createIfMissing()) {
        throw new StorageException(
            path + " holds no store, and createIfMissing is false or readOnly is true", null);
      }
      create(
          directory,
          PAGES + ".new",
          options.pageBytes(),
          /* version= */ 0,
          pager -> new PageBuilder(pager, /* version= */ 0, page -> {}).emptyRoot());
    } else if (!options.readOnly() && !StoreDirectory.exists(path.resolve(LOG))) {
      // The process that created the file may have been killed before it synced the file's name.
      // A power loss must not remove that name, and keep the log that is created next.
      directory.force();
    }
    return options.readOnly()
        ? PageFile.openToRead(path.resolve(PAGES))
        : PageFile.open(path.resolve(PAGES));
  }

  /** Writes a version as a new store. It gets its own id, so that no other log is applied to it. */
  static void backup(Version version, Path target) {
    StoreKind.BTREE.requireNoOtherIn(target);
    try (StoreDirectory directory =
        StoreDirectory.lock(target, StoreKind.BTREE, /* create= */ true)) {
      requireNoStore(target);
      int pageBytes = version.tree.pager().file().pageBytes();
      create(
          directory,
          UNFINISHED_BACKUP,
          pageBytes,
          version.number,
          pager -> {
            directory.force(); // After a power loss, this name marks the backup as unfinished.
            return version.tree.copyTo(pager);
          });
    } catch (StorageException e) {
      markAsFailed(target, e);
      throw e;
    }
  }

  /**
   * Leaves a marker file in the directory of a failed backup, which would otherwise open as a new,
   * empty store.
   */
  private static void markAsFailed(Path target, StorageException failure) {
    try {
      Path marker = target.resolve(UNFINISHED_BACKUP);
      if (!StoreDirectory.exists(target.resolve(PAGES)) && !StoreDirectory.exists(marker)) {
        Files.createDirectories(target, StoreDirectory.ownerOnly(target));
        Files.createFile(marker);
      }
    } catch (IOException | StorageException e) {
      failure.addSuppressed(e);
    }
  }

  /** Returns whether the content of a directory shows that it holds a store, however corrupt. */
  public static boolean hasValidHeader(StoreDirectory directory) {
    boolean hasPages = StoreDirectory.exists(directory.resolve(PAGES));
    if (hasPages && MetaPage.hasMagicNumber(directory.resolve(PAGES))) {
      return true;
    }
    // A log without any other file of a store may be the application's own WriteAheadLog.
    return (hasPages || StoreDirectory.exists(directory.resolve(SpaceReserve.NAME)))
        && StoreDirectory.exists(directory.resolve(LOG))
        && LogRecovery.hasValidHeader(StoreDirectory.readOnly(directory.resolve(LOG)));
  }

  static void requireNoStore(Path target) {
    if (StoreDirectory.exists(target.resolve(PAGES))
        || StoreDirectory.exists(target.resolve(LOG))) {
      throw new StorageException(target + " holds a store; choose a new directory", null);
    }
  }

  /**
   * Writes a data file under a temporary name, and renames it once it is complete. A crash
   * therefore leaves either a whole store or none.
   */
  private static void create(
      StoreDirectory directory,
      String name,
      int pageBytes,
      long version,
      Function<Pager, Page> tree) {
    Path unfinished = directory.resolve(name);
    try {
      RetryingFiles.delete(unfinished);
      try {
        write(unfinished, pageBytes, version, tree);
      } catch (RuntimeException e) {
        Files.write(unfinished, new byte[0]); // Frees the space, and keeps the name as a warning.
        throw e;
      }
      RetryingFiles.rename(unfinished, directory.resolve(PAGES));
    } catch (IOException e) {
      throw new StorageException("cannot create a store in " + directory, e);
    }
    directory.force();
  }

  private static void write(Path path, int pageBytes, long version, Function<Pager, Page> tree) {
    try (PageFile file = PageFile.create(path, pageBytes)) {
      Pager pager = new Pager(file, new BitSet(), /* memoryBytes= */ 0);
      Page root = tree.apply(pager);
      new PageWriter(pager).write(root);
      Page map = SpaceMapFormat.write(file, pager.space(), pager.space().used()).pages().get(0);
      long storeId = ThreadLocalRandom.current().nextLong();
      file.finish(MetaPage.first(pageBytes, storeId, version, root, map));
    }
  }

  /** Returns whether a directory exists and is not empty. */
  static boolean hasFiles(Path directory) {
    return StoreDirectory.exists(directory)
        && !StoreDirectory.readOnly(directory).files().isEmpty();
  }
}

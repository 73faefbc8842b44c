package io.ashlar.storage.btree;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Stores of format 1, in each state in which bb749c9f9 can leave its log. All have the same entries
 * in the tree {@code earlier}, which no other test uses.
 */
public enum EarlierStore {
  CLOSED,
  /** Its meta page names an empty segment, which the second opening has deleted. */
  REOPENED_WITHOUT_A_WRITE,
  KILLED_WITH_COMMITS_IN_THE_LOG,
  /** The named segment is missing, and a later one has commits. */
  REOPENED_AND_KILLED_WITH_COMMITS_IN_THE_LOG,
  /** The checkpoint has begun a segment, but has written no meta page. */
  KILLED_BEFORE_A_META_PAGE,
  /** The meta pages are durable, but the older segment has not been released. */
  KILLED_BEFORE_A_RELEASE,
  /** The checkpoint could not begin a segment, so its position is in the middle of one. */
  KILLED_AFTER_A_FAILED_ROLL,
  /** A backup whose first opening has created a log, but has not recorded it. */
  KILLED_IN_THE_FIRST_OPENING,
  /** Like {@link #KILLED_WITH_COMMITS_IN_THE_LOG}, but with pages of 1 KiB instead of 256 bytes. */
  KILLED_WITH_LARGER_PAGES;

  private static final int ENTRIES = 30;
  private static Path samples;

  /** Copies this store to {@link Stores#directory} of an empty disk, durably. */
  public CrashFileSystem copyTo(CrashFileSystem disk) {
    try {
      FormatSample.copy(folderIn(samples()), Files.createDirectory(Stores.directory(disk)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    disk.sync();
    return disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0)); // It counts from zero.
  }

  /** Returns a new disk with this store. */
  public CrashFileSystem onNewDisk() {
    return copyTo(CrashFileSystem.create());
  }

  /** Asserts that a store has all entries of the samples. */
  public static void assertWhole(BTreeStore store) {
    Map<Integer, String> entries = store.read(view -> Stores.toMap(tree(store).at(view)));
    assertThat(entries)
        .isEqualTo(
            IntStream.range(0, ENTRIES).boxed().collect(Collectors.toMap(i -> i, i -> "v" + i)));
  }

  private static Tree<Integer, String> tree(BTreeStore store) {
    return store.tree("earlier", ints(), strings());
  }

  private Path folderIn(Path parent) {
    return parent.resolve(name().toLowerCase(Locale.ROOT));
  }

  private static synchronized Path samples() {
    if (samples == null) {
      Path directory = CrashFileSystem.create().getPath("/");
      try {
        FormatSample.extract(
            "log-states-bb749c9f9.zip",
            directory,
            () -> {
              for (EarlierStore each : values()) {
                Path recorded = Stores.directory(each.record());
                FormatSample.copy(recorded, Files.createDirectory(each.folderIn(directory)));
              }
            });
      } catch (Exception e) {
        throw new AssertionError(e);
      }
      samples = directory;
    }
    return samples;
  }

  /** Creates this state, if the classes are those of bb749c9f9. */
  private CrashFileSystem record() {
    CrashFileSystem disk = CrashFileSystem.create();
    BTreeOptions options =
        Stores.tiny().pageBytes(this == KILLED_WITH_LARGER_PAGES ? 1_024 : 256).build();
    BTreeStore store = BTreeStore.open(Stores.directory(disk), options);
    put(store, 0, 20);
    if (this == KILLED_AFTER_A_FAILED_ROLL) {
      disk.inject(
          FileFault.noSpace(),
          operation ->
              operation.path().endsWith("02.log") || operation.kind() == OperationKind.RENAME);
    }
    store.checkpoint();
    disk.clearFaults();
    if (this == REOPENED_AND_KILLED_WITH_COMMITS_IN_THE_LOG) {
      store.close();
      store = Stores.open(disk);
    }
    put(store, 20, ENTRIES);
    switch (this) {
      case CLOSED -> store.close();
      case REOPENED_WITHOUT_A_WRITE -> {
        store.close();
        Stores.open(disk).close();
      }
      case KILLED_BEFORE_A_META_PAGE -> {
        return killBeforeForceOf("pages", disk, store::checkpoint);
      }
      case KILLED_BEFORE_A_RELEASE -> {
        return killBeforeForceOf("OLDEST", disk, store::checkpoint);
      }
      case KILLED_IN_THE_FIRST_OPENING -> {
        CrashFileSystem other = CrashFileSystem.create();
        store.backup(Stores.directory(other));
        return killBeforeForceOf(".log", other, () -> Stores.open(other).close());
      }
      default -> {}
    }
    return kill(disk);
  }

  private static void put(BTreeStore store, int from, int to) {
    IntStream.range(from, to).forEach(key -> tree(store).put(key, "v" + key));
  }

  /** Returns the disk as it is before the last write that precedes a file's first fsync. */
  private static CrashFileSystem killBeforeForceOf(
      String suffix, CrashFileSystem disk, Runnable action) {
    CrashFileSystem[] images = new CrashFileSystem[2];
    disk.onOperation(operation -> {
      if (images[1] == null && operation.kind() == OperationKind.WRITE) {
        images[0] = kill(disk);
      } else if (images[1] == null
          && operation.kind() == OperationKind.FORCE
          && operation.path().endsWith(suffix)) {
        images[1] = images[0];
      }
    });
    action.run();
    return images[1];
  }

  private static CrashFileSystem kill(CrashFileSystem disk) {
    return disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
  }
}

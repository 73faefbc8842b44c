package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.ints;
import static io.ashlar.storage.log.StorageCodec.strings;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.btree.BTreeOptions;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.btree.Tree;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.TypedStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore of either embedded store replaces only a store, and only with a readable backup. */
@Tag("generated")
class RestoreContractTest {
  private static final int FLIPS_PER_FILE = 8;

  /** Headers and footers are small, so some flips aim at this many bytes at each end of a file. */
  private static final int EDGE_BYTES = 80;

  /** The options only keep the files small. A restore has none. */
  enum Store {
    LSM {
      private LsmStore open(Path directory) {
        return LsmStore.open(
            directory,
            LsmOptions.builder()
                .memTableBytes(4_096)
                .blockBytes(256)
                .executor(Runnable::run)
                .build());
      }

      @Override
      Map<Integer, String> addAndRead(Path directory, Map<Integer, String> entries) {
        try (LsmStore store = open(directory)) {
          store.verify();
          TypedStore<Integer, String> view = store.typed("t", ints(), strings());
          entries.forEach(view::put);
          Map<Integer, String> all = new TreeMap<>();
          view.forEach(all::put);
          return all;
        }
      }

      @Override
      void backUp(Path directory, Path backup) {
        try (LsmStore store = open(directory)) {
          store.backup(backup);
        }
      }

      @Override
      void restore(Path backup, Path directory) {
        LsmStore.restore(backup, directory);
      }
    },
    BTREE {
      private BTreeStore open(Path directory) {
        return BTreeStore.open(
            directory, BTreeOptions.builder().logBytes(1 << 16).reserveBytes(4_096).build());
      }

      @Override
      Map<Integer, String> addAndRead(Path directory, Map<Integer, String> entries) {
        try (BTreeStore store = open(directory)) {
          store.verify();
          Tree<Integer, String> tree = store.tree("t", ints(), strings());
          entries.forEach(tree::put);
          Map<Integer, String> all = new TreeMap<>();
          tree.forEach(all::put);
          return all;
        }
      }

      @Override
      void backUp(Path directory, Path backup) {
        try (BTreeStore store = open(directory)) {
          store.backup(backup);
        }
      }

      @Override
      void restore(Path backup, Path directory) {
        BTreeStore.restore(backup, directory);
      }
    };

    /** Opens and verifies the store, writes some entries, and returns all that it then has. */
    abstract Map<Integer, String> addAndRead(Path directory, Map<Integer, String> entries);

    abstract void backUp(Path directory, Path backup);

    abstract void restore(Path backup, Path directory);
  }

  private CrashFileSystem disk;
  private Map<Integer, String> backedUp;

  /** Leaves a backup in /backup, and a store with a later write in /store. */
  private void prepare(Store store, SeededRandom random) {
    disk = CrashFileSystem.create();
    Map<Integer, String> entries = new TreeMap<>();
    random
        .ints(random.nextInt(20, 200))
        .forEach(key -> entries.put(key, ("v" + key).repeat(random.nextInt(9))));
    backedUp = store.addAndRead(disk.getPath("/store"), entries);
    store.backUp(disk.getPath("/store"), disk.getPath("/backup"));
    store.addAndRead(disk.getPath("/store"), Map.of(0, "after the backup"));
  }

  @Seeds(value = 100, longTier = 10, quick = 1)
  void backupWithAFlippedByteIsRejectedUnlessThatByteIsUnused(SeededRandom random)
      throws IOException {
    for (Store store : Store.values()) {
      prepare(store, random);
      int rejections = restoreWithFlips(store, random);
      backedUp = store.addAndRead(disk.getPath("/backup"), Map.of(1, "gives the backup a log"));
      rejections += restoreWithFlips(store, random);
      assertThat(rejections).isPositive();
    }
  }

  private int restoreWithFlips(Store store, SeededRandom random) throws IOException {
    Map<String, String> before = contentOf(disk.getPath("/store"));
    int rejections = 0;
    for (Path file : filesIn(disk.getPath("/backup"))) {
      for (int i = 0; i < FLIPS_PER_FILE && Files.size(file) > 0; i++) {
        CrashFileSystem copy = disk.crash(CrashPolicy.PROCESS_KILL, random);
        flipAByte(copy.getPath(file.toString()), random);
        try {
          store.restore(copy.getPath("/backup"), copy.getPath("/store"));
        } catch (CorruptionException e) {
          assertThat(contentOf(copy.getPath("/store"))).isEqualTo(before);
          rejections++;
          continue;
        }
        assertThat(file.toString())
            .as("a file with unused bytes")
            .doesNotContain(".sst", "MANIFEST", "CURRENT");
        assertThat(store.addAndRead(copy.getPath("/store"), Map.of())).isEqualTo(backedUp);
      }
    }
    return rejections;
  }

  private static void flipAByte(Path file, SeededRandom random) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int distance =
        random.nextInt(random.nextBoolean() ? bytes.length : Math.min(EDGE_BYTES, bytes.length));
    bytes[random.nextBoolean() ? distance : bytes.length - 1 - distance] ^=
        (byte) random.nextInt(1, 256);
    Files.delete(file); // The store may have a hard link to it.
    Files.write(file, bytes);
  }

  @Seeds(value = 100, longTier = 10, quick = 2)
  void storeIsRestorableWhicheverFileItHasLost(SeededRandom random) throws IOException {
    for (Store store : Store.values()) {
      prepare(store, random);
      for (Path file : filesIn(disk.getPath("/store"))) {
        CrashFileSystem copy = disk.crash(CrashPolicy.PROCESS_KILL, random);
        Files.delete(copy.getPath(file.toString()));
        if (random.nextBoolean()) {
          Files.writeString(copy.getPath(file.toString()), "garbage".repeat(random.nextInt(3)));
        }

        store.restore(copy.getPath("/backup"), copy.getPath("/store"));

        assertThat(store.addAndRead(copy.getPath("/store"), Map.of())).isEqualTo(backedUp);
      }
    }
  }

  /**
   * Given an application's home instead of its data directory, a restore must not delete its logs.
   */
  @ParameterizedTest
  @CsvSource({
    "LSM, 20270101.log",
    "LSM, CURRENT",
    "LSM, 000007.sst",
    "LSM, MANIFEST-000005",
    "LSM, UNFINISHED",
    "BTREE, log/server.txt",
    "BTREE, log/20270101.log",
    "BTREE, pages",
    "BTREE, pages/index.html"
  })
  void directoryOfAnotherProgramIsRejectedAndUnchanged(Store store, String name)
      throws IOException {
    prepare(store, SeededRandom.of(1));
    Path file = disk.getPath("/home", name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, "MANIFEST-000005\n"); // As in the CURRENT of RocksDB.

    assertIsRejected(store, "/home", "/home/" + name.split("/", 2)[0]);
  }

  /** A store does not open beside such a file, and the restore that follows must not delete it. */
  @ParameterizedTest
  @CsvSource({
    "LSM, /store/20270101.log",
    "LSM, /store/270101.log",
    "BTREE, /store/log/20270101.log"
  })
  void dailyLogInsideAStoreIsRejectedUntilItIsMovedAway(Store store, String name)
      throws IOException {
    prepare(store, SeededRandom.of(1));
    Files.writeString(disk.getPath(name), "09:00:00 INFO The application has started\n");

    assertIsRejected(store, "/store", name);

    Files.move(disk.getPath(name), disk.getPath("/application.log"));
    store.restore(disk.getPath("/backup"), disk.getPath("/store"));
    assertThat(store.addAndRead(disk.getPath("/store"), Map.of())).isEqualTo(backedUp);
  }

  @ParameterizedTest
  @CsvSource({
    "LSM, /store/123456.log, 0",
    "LSM, /store/123456.log, 4096",
    "BTREE, /store/log/123456.log, 0",
    "BTREE, /store/log/123456.log, 4096"
  })
  void unwrittenSegmentOfALongLivedStoreIsReplaced(Store store, String name, int zeroBytes)
      throws IOException {
    prepare(store, SeededRandom.of(1));
    Files.write(disk.getPath(name), new byte[zeroBytes]);

    store.restore(disk.getPath("/backup"), disk.getPath("/store"));

    assertThat(store.addAndRead(disk.getPath("/store"), Map.of())).isEqualTo(backedUp);
  }

  @Test
  void applicationsOwnWriteAheadLogIsNotTakenForThatOfAStore() throws IOException {
    prepare(Store.BTREE, SeededRandom.of(1));
    WriteAheadLog.open(
            disk.getPath("/home/log"), LogOptions.synced(), (bytes, offset, length) -> {})
        .close();

    assertIsRejected(Store.BTREE, "/home", "/home/log");
  }

  private void assertIsRejected(Store store, String directory, String namedFile)
      throws IOException {
    Path target = disk.getPath(directory);
    Map<String, String> before = contentOf(target);
    assertThatThrownBy(() -> store.restore(disk.getPath("/backup"), target))
        .isExactlyInstanceOf(StorageException.class)
        .hasMessageContainingAll(namedFile, "empty the directory");
    assertThat(contentOf(target)).isEqualTo(before);
  }

  private static List<Path> filesIn(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static Map<String, String> contentOf(Path directory) throws IOException {
    Map<String, String> content = new TreeMap<>();
    for (Path file : filesIn(directory)) {
      content.put(file.toString(), Files.readString(file, ISO_8859_1));
    }
    return content;
  }
}

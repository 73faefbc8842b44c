package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store whose files do not belong together fails to open, and a repair reports every loss. */
class DamagedDirectoryTest {
  private static final byte[] KEY = {1};
  private static final MergeOperator SUM =
      new MergeOperator() {
        @Override
        public String name() {
          return "sum";
        }

        @Override
        public byte[] merge(byte[] key, byte[] older, byte[] operand) {
          assertThat(operand).hasSize(1);
          return older == null ? operand : new byte[] {(byte) (older[0] + operand[0])};
        }
      };

  private CrashFileSystem disk = CrashFileSystem.create();

  private static LsmOptionsBuilder options() {
    return Buffered.options().memoryBytes(1 << 20).mergeOperator(SUM).executor(Runnable::run);
  }

  private LsmStore open(String directory) {
    return LsmStore.open(disk.getPath(directory), options().build());
  }

  /**
   * Returns a store in which the key has the value 3: two operands in tables, and one in the log.
   */
  private LsmStore fill() {
    LsmStore store = open("/db");
    for (int i = 0; i < 3; i++) {
      store.flush();
      store.merge(KEY, new byte[] {1});
    }
    return store;
  }

  private void kill() {
    disk = disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1));
  }

  private List<Path> files(String directory, String part) throws IOException {
    try (Stream<Path> files = Files.list(disk.getPath(directory))) {
      return files.filter(file -> file.toString().contains(part)).sorted().toList();
    }
  }

  private List<String> repair() {
    return LsmStore.repair(disk.getPath("/db"), disk.getPath("/copy"), options().build());
  }

  private void assertValue(String directory, int expected) {
    try (LsmStore store = open(directory)) {
      assertThat(store.get(KEY)).containsExactly(expected);
    }
  }

  /**
   * The lost edits look like a torn tail. Fails if opening the store therefore deletes their
   * tables.
   */
  @Test
  void truncatedManifestDoesNotCauseTablesToBeDeleted() throws IOException {
    fill();
    CrashFileSystem original = disk;
    byte[] manifest = Files.readAllBytes(files("/db", "MANIFEST").get(0));

    for (int length = manifest.length - 1; length > 0; length -= 23) {
      disk = original;
      kill();
      Files.write(files("/db", "MANIFEST").get(0), Arrays.copyOf(manifest, length));

      assertThatThrownBy(() -> open("/db")).isInstanceOf(CorruptionException.class);
      assertThat(repair()).isNotEmpty();
      assertValue("/copy", 3);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {".log", ".sst"})
  void detectsFilesDeletedAfterAKill(String suffix) throws IOException {
    fill();
    kill();
    for (Path file : files("/db", suffix)) {
      Files.delete(file);
    }

    assertThatThrownBy(() -> open("/db")).hasMessageContaining(suffix + " is missing");
    assertThat(repair()).isNotEmpty();
  }

  @Test
  void corruptLogIsReportedByARepairAndSkippedOnlyOnce() throws IOException {
    try (LsmStore store = fill()) {
      store.put(new byte[] {2}, new byte[1_000]);
    }
    Path log = files("/db", ".log").get(0);
    Files.write(log, Arrays.copyOf(Files.readAllBytes(log), 500));

    assertThat(repair()).singleElement().asString().contains("the log");
    LsmStore.open(disk.getPath("/db"), options().recoveryMode(RecoveryMode.SKIP_CORRUPT).build())
        .close();
    assertValue("/db", 3);
  }

  @Test
  void repairIgnoresObsoleteTables() {
    LsmStore store = fill();
    store.iterator(); // Keeps the old tables on the disk.
    store.compact();
    kill();

    assertThat(repair()).isEmpty();
    assertValue("/copy", 3);
  }

  @Test
  void interruptedRepairCannotBeOpened() {
    fill().close();
    disk.inject(FileFault.ioError(), operation -> operation.toString().matches(".*/copy/.*sst.*"));
    assertThatThrownBy(this::repair).isInstanceOf(StorageException.class);
    disk.clearFaults();

    assertThatThrownBy(() -> open("/copy")).hasMessageContaining("unfinished copy");
  }

  @Test
  void backupThatIsCopiedOverAnotherStoreIsRejected() throws IOException {
    try (LsmStore store = fill();
        LsmStore other = open("/other")) {
      store.backup(disk.getPath("/backup"));
      other.put(KEY, new byte[] {9});
    }
    for (Path file : files("/backup", "")) {
      Files.write(disk.getPath("/other").resolve(file.getFileName()), Files.readAllBytes(file));
    }

    assertThatThrownBy(() -> open("/other")).hasMessageContaining("only into an empty directory");
  }

  @Test
  void iteratorThatOutlivesItsStoreDeletesNoFile() throws IOException {
    LsmStore store = fill();
    LsmIterator iterator = store.iterator();
    store.compact();
    store.close();
    List<Path> tables = files("/db", ".sst");

    iterator.close();

    assertThat(files("/db", ".sst")).isEqualTo(tables);
  }

  @Test
  void errorInTheMergeOperatorDoesNotMakeTheStoreReadOnly() {
    try (LsmStore store = fill()) {
      store.merge(KEY, new byte[2]);
      store.compact();
      store.put(KEY, new byte[] {7});
    }

    assertValue("/db", 7);
  }

  @Test
  void closingAFailedStoreReportsItsUnloggedWrites() {
    LsmStore store = open("/db");
    store.write(new WriteBatch().put(KEY, KEY), WriteOptions.ofDefaults().with(Durability.NONE));
    disk.inject(FileFault.ioError(), operation -> operation.toString().contains("MANIFEST"));
    assertThatThrownBy(store::flush).isInstanceOf(StorageException.class);

    assertThatThrownBy(store::close).hasMessageContaining("Durability.NONE may be lost");
  }

  @Test
  void syncedSegmentThatIsEmptiedAfterAKillIsCorruption() throws IOException {
    open("/db").write(new WriteBatch().put(KEY, KEY), WriteOptions.sync());
    kill();
    for (Path segment : files("/db", ".log")) {
      Files.write(segment, new byte[0]);
    }

    assertThatThrownBy(() -> open("/db")).isInstanceOf(CorruptionException.class);
  }

  @Test
  void loggedWriteDoesNotOutliveAnEarlierUnloggedOne() {
    LsmStore killed = open("/db");
    killed.write(new WriteBatch().put(KEY, KEY), WriteOptions.ofDefaults().with(Durability.NONE));
    killed.merge(KEY, new byte[] {10});
    kill();

    try (LsmStore store = open("/db")) {
      assertThat(store.get(KEY)).containsExactly(11);
    }
  }

  @Test
  void repairOntoItselfDoesNotMarkTheOnlyCopyAsDisposable() throws IOException {
    fill().close();
    Path directory = disk.getPath("/db");
    Files.delete(directory.resolve("CURRENT"));

    assertThatThrownBy(() -> LsmStore.repair(directory, directory, options().build()))
        .isInstanceOf(StorageException.class);

    assertThat(files("/db", "UNFINISHED")).isEmpty();
  }

  @Test
  void operatorThatFailsHalfwayDoesNotChangeItsOperands() {
    MergeOperator failsOnce =
        new MergeOperator() {
          private boolean hasFailed;

          @Override
          public String name() {
            return "sum";
          }

          @Override
          public byte[] merge(byte[] key, byte[] older, byte[] operand) {
            if (older == null) {
              return operand;
            }
            older[0] += operand[0];
            if (!hasFailed) {
              hasFailed = true;
              throw new IllegalStateException("a bug");
            }
            return older;
          }
        };
    try (LsmStore store =
        LsmStore.open(disk.getPath("/db"), options().mergeOperator(failsOnce).build())) {
      store.merge(KEY, new byte[] {1});
      store.merge(KEY, new byte[] {10});
      store.flush();

      assertThat(store.get(KEY)).containsExactly(11);
    }
  }

  /** Fails if the repair reports no loss, and returns the other store's value. */
  @Test
  void repairReportsAndSkipsATableOfAnotherStore() throws IOException {
    for (String directory : List.of("/db", "/other")) {
      try (LsmStore store = open(directory)) {
        store.put(KEY, KEY);
        store.flush();
      }
    }
    Files.write(files("/db", ".sst").get(0), Files.readAllBytes(files("/other", ".sst").get(0)));

    assertThat(repair()).singleElement().asString().contains("a table of another store");
    try (LsmStore store = open("/copy")) {
      assertThat(store.get(KEY)).isNull();
    }
  }

  /**
   * The command-line tool takes the operator's name from the manifest, and must also work without
   * one.
   */
  @Test
  void repairKeepsOperandsWithoutTheManifestAndTheOperator() throws IOException {
    fill().close();
    Files.delete(disk.getPath("/db/CURRENT"));

    LsmStore.repair(disk.getPath("/db"), disk.getPath("/copy"), LsmOptions.ofDefaults());

    assertValue("/copy", 3);
  }
}

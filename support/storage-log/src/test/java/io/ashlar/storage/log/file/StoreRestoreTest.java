package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreRestoreTest {
  private static final Map<String, String> OLD =
      Map.of("CURRENT", "old", "000001.sst", "old", "000002.log", "old", "notes", "kept");
  private static final Map<String, String> NEW =
      Map.of("CURRENT", "new", "000001.sst", "new", "000003.log", "new", "notes", "kept");

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final SeededRandom random = SeededRandom.of(1);
  private final Path backup = disk.getPath("/backup");
  private final Path target = disk.getPath("/target");

  @BeforeEach
  void writeBothStores() throws IOException {
    write(target, OLD);
    write(backup, NEW);
    Files.writeString(backup.resolve("notes"), "not part of the store");
    disk.sync();
  }

  private static void write(Path directory, Map<String, String> files) throws IOException {
    Files.createDirectories(directory);
    for (Map.Entry<String, String> file : new TreeMap<>(files).entrySet()) {
      Files.writeString(directory.resolve(file.getKey()), file.getValue());
    }
  }

  private static Map<String, String> open(Path directory) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (StoreDirectory locked = StoreDirectory.lock(directory, StoreKind.LSM, true)) {
      for (Path file : locked.files()) {
        files.put(file.getFileName().toString(), Files.readString(file));
      }
    }
    return files;
  }

  private List<CrashFileSystem> imagesOf(CrashFileSystem running) {
    List<CrashFileSystem> images = new ArrayList<>();
    running.onOperation(operation -> {
      for (CrashPolicy policy : CrashPolicy.values()) {
        images.add(running.crash(policy, random));
      }
    });
    return images;
  }

  @Test
  void powerLossesDuringTheRestoreAndItsRecoveryLeaveOneWholeStore() throws IOException {
    List<CrashFileSystem> images = imagesOf(disk);

    StoreRestore.run(backup, target, StoreKind.LSM, () -> {}, directory -> true);

    for (CrashFileSystem image : images) {
      List<CrashFileSystem> duringRecovery = imagesOf(image);
      assertThat(open(image.getPath("/target"))).isIn(OLD, NEW);
      for (CrashFileSystem again : duringRecovery) {
        assertThat(open(again.getPath("/target"))).isIn(OLD, NEW);
      }
    }
  }

  @Test
  void failureOfAnyOperationLeavesOneWholeStore() throws IOException {
    int failures = 0;
    for (int nth = 1; nth < 100; nth++) {
      CrashFileSystem copy = disk.crash(CrashPolicy.LOSE_UNSYNCED, random);
      copy.injectAt(nth, FileFault.ioError(), operation -> true);

      Throwable failure =
          catchThrowable(() ->
              StoreRestore.run(
                  copy.getPath("/backup"),
                  copy.getPath("/target"),
                  StoreKind.LSM,
                  () -> {},
                  directory -> true));

      copy.clearFaults();
      failures += failure == null ? 0 : 1;
      assertThat(open(copy.getPath("/target")))
          .isIn(failure == null ? List.of(NEW) : List.of(OLD, NEW));
    }
    assertThat(failures).isGreaterThan(20);
  }

  @Test
  void linksOnlyTables() throws IOException {
    StoreRestore.run(backup, target, StoreKind.LSM, () -> {}, directory -> true);

    for (String name : NEW.keySet()) {
      assertThat(Files.isSameFile(backup.resolve(name), target.resolve(name)))
          .as(name)
          .isEqualTo(name.endsWith(".sst"));
    }
  }

  @Test
  void copiesFolders() throws IOException {
    Path tree = disk.getPath("/tree");
    write(tree, Map.of("pages", "new"));
    write(tree.resolve("log"), Map.of("000001.log", "new"));
    Path old = disk.getPath("/old");
    write(old, Map.of("pages", "old"));
    write(old.resolve("log"), Map.of("000002.log", "old"));

    StoreRestore.run(tree, old, StoreKind.BTREE, () -> {}, directory -> true);

    assertThat(old.resolve("log/000001.log")).hasContent("new");
    assertThat(old.resolve("log/000002.log")).doesNotExist();
  }

  @Test
  void rejectsAMissingBackupAndATargetWithinTheBackup() {
    assertThatThrownBy(() ->
            StoreRestore.run(
                disk.getPath("/none"), target, StoreKind.LSM, () -> {}, directory -> true))
        .hasMessage("/none is missing, or holds no finished backup");
    assertThatThrownBy(() ->
            StoreRestore.run(
                backup, backup.resolve("a/b"), StoreKind.LSM, () -> {}, directory -> true))
        .hasMessage("directory=/backup/a/b, must be outside the backup /backup");
  }

  @Test
  void readerRejectsADirectoryWithFilesOfBothStores() {
    disk.injectAt(2, FileFault.ioError(), OperationKind.DELETE);
    assertThatThrownBy(
            () -> StoreRestore.run(backup, target, StoreKind.LSM, () -> {}, directory -> true))
        .hasMessage("cannot restore /backup to /target");

    assertThatThrownBy(() -> StoreDirectory.lockToRead(target, StoreKind.LSM))
        .hasMessageEndingWith("open the store for writing to finish it");
  }

  @Test
  void namesProveNothingWithoutAValidHeaderOrAMarker() throws IOException {
    Runnable restore =
        () -> StoreRestore.run(backup, target, StoreKind.LSM, () -> {}, directory -> false);

    assertThatThrownBy(restore::run)
        .hasMessageContainingAll("/target/000001.sst", "empty the directory");
    assertThat(target.resolve("LOCK")).doesNotExist();
    assertThat(open(target)).isEqualTo(OLD);

    Files.createFile(target.resolve("RESTORE.copying"));
    restore.run();
    assertThat(open(target)).isEqualTo(NEW);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "log",
        "log/server.txt",
        "log/000001.log/notes",
        "pages/index.html",
        "log.restored"
      })
  void evenAStoreIsRejectedForAFileThatNoStoreWrites(String name) throws IOException {
    Path tree = disk.getPath("/tree");
    write(tree, Map.of("pages", "new"));
    Path foreign = disk.getPath("/home", name);
    write(foreign.getParent(), Map.of(foreign.getFileName().toString(), "kept"));

    assertThatThrownBy(() ->
            StoreRestore.run(
                tree, disk.getPath("/home"), StoreKind.BTREE, () -> {}, directory -> true))
        .hasMessageContaining("is not part of a store");

    assertThat(foreign).hasContent("kept");
  }
}

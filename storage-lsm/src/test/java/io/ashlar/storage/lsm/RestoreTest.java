package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.Prerequisites;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path backup = disk.getPath("/backup");
  private final Path directory = disk.getPath("/store");

  /** Leaves a backup with the keys 1 and 2, and a store with the keys 1 to 3. */
  private static void prepare(Path backup, Path directory) {
    try (LsmStore store = LsmStore.open(directory)) {
      put(store, 1);
      put(store, 2);
      store.backup(backup);
      put(store, 3);
    }
  }

  private static void put(LsmStore store, int key) {
    store.put(bytes(key), bytes(key));
  }

  private static List<Integer> keysIn(Path directory) {
    try (LsmStore store = LsmStore.open(directory)) {
      store.verify();
      return Stream.of(1, 2, 3, 4).filter(key -> store.get(bytes(key)) != null).toList();
    }
  }

  private static byte[] bytes(int key) {
    return new byte[] {(byte) key};
  }

  private static Map<String, String> contentOf(Path directory) throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(file.toString(), HexFormat.of().formatHex(Files.readAllBytes(file)));
      }
    }
    return files;
  }

  @Test
  void replacesAStoreBehindALinkAndNeverChangesTheBackup(@TempDir Path home) throws IOException {
    Path volume = Files.createDirectory(home.resolve("volume"));
    Path link = Prerequisites.createSymbolicLink(home.resolve("link"), volume);
    Path saved = home.resolve("backup");
    prepare(saved, link);
    Files.createDirectory(volume.resolve("lost+found"));
    Map<String, String> before = contentOf(saved);

    LsmStore.restore(saved, link);
    try (LsmStore store = LsmStore.open(link)) {
      put(store, 4);
      store.compact();
    }

    assertThat(keysIn(volume)).containsExactly(1, 2, 4);
    assertThat(link).isSymbolicLink();
    assertThat(volume.resolve("lost+found")).isDirectory();
    assertThat(contentOf(saved)).isEqualTo(before);
  }

  @Test
  void restoresABackupThatWasUsedAsAStoreIntoANewDirectory() {
    prepare(backup, directory);
    try (LsmStore used = LsmStore.open(backup)) {
      put(used, 4);
    }

    LsmStore.restore(backup, disk.getPath("/new/store"));

    assertThat(keysIn(disk.getPath("/new/store"))).containsExactly(1, 2, 4);
  }

  @Test
  void powerLossAtAnyOperationLeavesTheOldStoreOrTheNewOne() {
    prepare(backup, directory);
    disk.sync();
    SeededRandom random = SeededRandom.of(1);
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(operation -> {
      for (CrashPolicy policy : CrashPolicy.values()) {
        images.add(disk.crash(policy, random));
      }
    });

    LsmStore.restore(backup, directory);

    Set<List<Integer>> found = new HashSet<>();
    for (CrashFileSystem image : images) {
      found.add(keysIn(image.getPath("/store")));
    }
    assertThat(found).containsExactlyInAnyOrder(List.of(1, 2, 3), List.of(1, 2));
    assertThat(keysIn(disk.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath("/store")))
        .containsExactly(1, 2);
  }

  @Test
  void fullDiskLeavesTheOldStoreAndNoCopies() throws IOException {
    prepare(backup, directory);
    Map<String, String> before = contentOf(directory);
    disk.inject(FileFault.noSpace(), OperationKind.WRITE);

    assertThatThrownBy(() -> LsmStore.restore(backup, directory))
        .isInstanceOf(StorageException.class);

    assertThat(contentOf(directory)).isEqualTo(before);
  }

  @Test
  void rejectsAnUnusableBackupBeforeItTouchesTheDirectory() throws IOException {
    prepare(backup, directory);
    Path foreign = disk.getPath("/foreign");
    WriteAheadLog.open(foreign, LogOptions.synced(), (bytes, offset, length) -> {}).close();
    Path unfinished = Files.createDirectory(disk.getPath("/unfinished"));
    try (Stream<Path> files = Files.list(backup)) {
      for (Path file : files.filter(file -> file.toString().endsWith(".sst")).toList()) {
        Files.copy(file, unfinished.resolve("000001.sst"));
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), (int) Files.size(file) / 2));
      }
    }
    Path absent = disk.getPath("/absent");

    for (Path unusable : List.of(disk.getPath("/missing"), foreign, unfinished, backup)) {
      assertThatThrownBy(() -> LsmStore.restore(unusable, absent))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining(unusable.toString());
    }

    assertThat(absent).doesNotExist();
  }

  @Test
  void rejectsADirectoryThatIsOpenOrWithinTheBackup() {
    prepare(backup, directory);

    try (LsmStore open = LsmStore.open(directory)) {
      assertThatThrownBy(() -> LsmStore.restore(backup, directory)).hasMessageContaining("is open");
      put(open, 4);
    }
    assertThatThrownBy(() -> LsmStore.restore(backup, backup.resolve("inner")))
        .isInstanceOf(IllegalArgumentException.class);

    assertThat(keysIn(directory)).containsExactly(1, 2, 3, 4);
  }

  @Test
  void verifiesABackupWithoutItsComparator() {
    LsmOptions options = Buffered.options().comparator(new CountingOrder()).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      put(store, 1);
      store.backup(backup);
      store.delete(bytes(1));
    }

    LsmStore.restore(backup, directory);

    try (LsmStore store = LsmStore.open(directory, options)) {
      assertThat(store.get(bytes(1))).containsExactly(1);
    }
  }

  @Test
  void replacesAStoreOfWhichOnlyATableIsIntact() throws IOException {
    prepare(backup, directory);
    for (String file : contentOf(directory).keySet()) {
      if (!file.endsWith(".sst")) {
        Files.writeString(disk.getPath(file), "garbage");
      }
    }

    LsmStore.restore(backup, directory);

    assertThat(keysIn(directory)).containsExactly(1, 2);
  }
}

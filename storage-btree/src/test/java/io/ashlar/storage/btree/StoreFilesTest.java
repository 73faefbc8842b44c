package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Opening and backing up a store whose files are missing, mixed or stale. */
@Timeout(120)
class StoreFilesTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = Stores.directory(disk);

  @Test
  void openingReadsNoPageOfTheTreeAndIgnoresAnotherPageSize() {
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 5_000, "value");
    }

    try (BTreeStore store = BTreeStore.open(directory)) {
      assertThat(store.stats().pagesRead()).isEqualTo(1);
      assertThat(store.verify().entries()).isEqualTo(5_000);
    }
  }

  /** A kill can leave the data file's name unsynced, and the next process then adds the log. */
  @Test
  void storeOpensAfterAKillDuringItsCreationAndAPowerLossDuringTheNextStart() {
    for (CrashFileSystem killed : crashesWhileOpening(disk, CrashPolicy.PROCESS_KILL)) {
      for (CrashFileSystem image : crashesWhileOpening(killed, CrashPolicy.RANDOM_SUBSET)) {
        assertThatNoException().isThrownBy(() -> Stores.open(image).close());
      }
    }
  }

  /** Opens a store, and returns what a crash before each of its syncs would have left. */
  private static List<CrashFileSystem> crashesWhileOpening(
      CrashFileSystem disk, CrashPolicy policy) {
    List<CrashFileSystem> images = new CopyOnWriteArrayList<>();
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.FORCE) {
        for (int variant = 0; variant < 3; variant++) {
          images.add(disk.crash(policy, new SplittableRandom(images.size())));
        }
      }
    });
    Stores.open(disk).close();
    return images;
  }

  /** Guards against this pitfall: files of different backups are mixed. */
  @Test
  void filesFromDifferentTimesOrStoresAreRejected() throws IOException {
    Path pages = directory.resolve("pages");
    Stores.open(disk).close();
    byte[] lastWeek = Files.readAllBytes(pages);
    BTreeStore store = Stores.open(disk);
    Stores.put(store, 0, 100, "value");
    store.backup(disk.getPath("/backup"));
    assertThatThrownBy(() -> store.backup(disk.getPath("/backup")))
        .hasMessageContaining("holds a store");
    store.checkpoint();
    Stores.put(store, 0, 1, "in the log");
    byte[] today = Files.readAllBytes(pages);

    assertRejected(image -> Files.write(image.resolve("pages"), lastWeek), "released");
    assertRejected(
        image ->
            Files.copy(
                image.resolve("../backup/pages"),
                image.resolve("pages"),
                StandardCopyOption.REPLACE_EXISTING),
        "another store");
    assertRejected(image -> Files.delete(image.resolve("pages")), "is missing");
    assertRejected(image -> Files.move(image.resolve("log"), image.resolve("moved")), "is missing");
    assertRejected(image -> Files.write(image.resolve("pages"), new byte[0]), "no valid meta page");
    assertRejected(
        image -> Files.write(image.resolve("pages"), Arrays.copyOf(today, 8_500)),
        "restore a backup");
    assertRejected(image -> Files.write(image.resolve("pages"), withFormat(today, 3)), "format 3");
  }

  private interface Operator {
    void change(Path directory) throws IOException;
  }

  private void assertRejected(Operator operator, String reason) throws IOException {
    CrashFileSystem image = disk.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
    operator.change(Stores.directory(image));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThatThrownBy(() -> Stores.open(image))
          .isInstanceOf(StorageException.class)
          .hasMessageContaining(reason);
    }
  }

  private static byte[] withFormat(byte[] file, int format) {
    ByteBuffer changed = ByteBuffer.wrap(file.clone()).putInt(8, format);
    CRC32C checksum = new CRC32C();
    checksum.update(changed.array(), 0, 508);
    return changed.putInt(508, (int) checksum.getValue()).array();
  }

  @Test
  void failedBackupCannotBeMistakenForAnEmptyStore() {
    Path target = disk.getPath("/backup");
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 100, "value");
      disk.injectAt(2, FileFault.noSpace(), OperationKind.WRITE);
      assertThatThrownBy(() -> store.backup(target)).isInstanceOf(StorageException.class);

      assertThatThrownBy(() -> BTreeStore.open(target))
          .hasMessageContaining("backup that has failed");

      store.backup(target);
      BTreeStore.open(target).close();
    }
  }

  @Test
  void deletedFilesFailDurableCommitsAndTheDataCanBeRescued() throws IOException {
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 100, "value");
      Files.delete(directory.resolve("pages"));

      assertThatThrownBy(() -> Stores.put(store, 0, 1, "lost"))
          .hasMessageContaining("deleted or moved");
      assertThatThrownBy(store::checkpoint).hasMessageContaining("deleted or moved");
      assertThat(store.backup(disk.getPath("/rescued"))).isEqualTo(1);
    }
  }

  @Test
  void lostWriteOfAMetaPageIsRepairedFromTheOther() throws IOException {
    Path pages = directory.resolve("pages");
    Stores.open(disk).close();
    byte[] old = Files.readAllBytes(pages);
    try (BTreeStore store = Stores.open(disk)) {
      Stores.put(store, 0, 10, "value");
    }
    Files.write(pages, ByteBuffer.wrap(Files.readAllBytes(pages)).put(old, 0, 512).array());

    try (BTreeStore store = Stores.open(disk)) {
      assertThat(store.verify().entries()).isEqualTo(10);
    }
  }

  @Test
  void wrongDirectoryAndOptionsAreRejected() throws IOException {
    Files.createDirectory(directory);
    assertThatThrownBy(
            () -> BTreeStore.open(directory, Stores.tiny().createIfMissing(false).build()))
        .hasMessageContaining("holds no store");
    Files.createFile(directory.resolve("CURRENT"));
    assertThatThrownBy(() -> Stores.open(disk)).hasMessageContaining("LsmStore");

    List<Consumer<BTreeOptionsBuilder>> mistakes =
        List.of(
            options -> options.name(" "),
            options -> options.memoryBytes(64),
            options -> options.pageBytes(128),
            options -> options.pageBytes(4_000),
            options -> options.pageBytes(65_536),
            options -> options.logBytes(0),
            options -> options.maxTransactionBytes(0),
            options -> options.maxTransactionBytes(Long.MAX_VALUE),
            options -> options.reserveBytes(-1),
            options -> options.reserveBytes(Long.MAX_VALUE),
            options -> options.maxWait(Duration.ZERO),
            options -> options.maxWait(Duration.ofSeconds(-1)));
    for (Consumer<BTreeOptionsBuilder> mistake : mistakes) {
      assertThatThrownBy(() -> mistake.accept(BTreeOptions.builder()))
          .hasMessageContaining("must be");
    }
    assertThat(BTreeOptions.ofDefaults().toString()).contains("pageBytes=4096");
  }
}

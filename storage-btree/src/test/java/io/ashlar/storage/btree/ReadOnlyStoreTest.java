package io.ashlar.storage.btree;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A store can be read, verified and repaired without any change to its files. */
class ReadOnlyStoreTest {
  private static final BTreeOptions READ_ONLY = Stores.tiny().readOnly(true).build();

  private final CrashFileSystem live = CrashFileSystem.create();
  private final BTreeStore original = Stores.open(live);
  private final CrashFileSystem rescue = CrashFileSystem.create();

  @BeforeEach
  void fill() {
    Stores.put(original, 0, 300, "value");
    Stores.put(original, 100, 101, "needle");
    Stores.put(original, 200, 201, "large".repeat(200));
    original.checkpoint();
    Stores.put(original, 300, 301, "logged");
    Stores.put(original, 301, 302, "last");
  }

  @AfterEach
  void close() {
    original.close();
  }

  private CrashFileSystem killed() {
    return live.crash(CrashPolicy.PROCESS_KILL, new SplittableRandom(0));
  }

  private static CrashFileSystem writeProtected(CrashFileSystem disk) {
    disk.onOperation(operation ->
        assertThat(operation)
            .extracting(FileOperation::kind)
            .isIn(OperationKind.OPEN, OperationKind.READ, OperationKind.LIST, OperationKind.LOCK));
    return disk;
  }

  @ParameterizedTest
  @ValueSource(strings = {"/store", "/backup"})
  void killedStoreAndBackupCanBeVerifiedAndRead(String directory) {
    original.backup(live.getPath("/backup"));
    try (BTreeStore store =
        BTreeStore.open(writeProtected(killed()).getPath(directory), READ_ONLY)) {
      assertThat(store.verify().entries()).isEqualTo(302);
      assertThat(Stores.content(store)).isEqualTo(Stores.content(original));
      assertThat(store.stats().isWritable()).isFalse();
      for (Runnable change :
          List.<Runnable>of(
              store::compact, store::checkpoint, () -> Stores.put(store, 0, 1, "x"))) {
        assertThatThrownBy(change::run).isInstanceOf(UnsupportedOperationException.class);
      }
    }
  }

  @Test
  void storeThatIsBeingWrittenOrIsMissingIsRejected() {
    assertThatThrownBy(() -> BTreeStore.open(Stores.directory(live), READ_ONLY))
        .hasMessageContaining("is open in");
    assertThatThrownBy(() -> BTreeStore.open(Stores.directory(writeProtected(rescue)), READ_ONLY))
        .hasMessageContaining("holds no store");
  }

  @ParameterizedTest
  @CsvSource({
    "needle, 100, entries from key",
    "large, 200, the large value of key 0x800000c8",
    "logged, 300, the last commits",
    "last, 301, possibly the last commits"
  })
  void repairCopiesEverythingElseAndNamesTheLoss(String corrupted, int lostKey, String loss)
      throws IOException {
    CrashFileSystem disk = killed();
    try (Stream<Path> files = Files.walk(Stores.directory(disk))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.writeString(
            file,
            Files.readString(file, ISO_8859_1).replace(corrupted, "?".repeat(corrupted.length())),
            ISO_8859_1);
      }
    }

    assertThat(BTreeStore.repair(Stores.directory(writeProtected(disk)), Stores.directory(rescue)))
        .anyMatch(line -> line.contains(loss));

    Map<Integer, String> repaired = Stores.afterCrash(rescue, CrashPolicy.LOSE_UNSYNCED);
    assertThat(repaired).doesNotContainKey(lostKey).hasSizeGreaterThan(280);
    assertThat(Stores.content(original)).containsAllEntriesOf(repaired);
  }
}

package io.ashlar.storage.btree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store of format 1 opens whole, and gets format 2 when it is first opened for writing. */
class ConversionTest {
  @ParameterizedTest
  @EnumSource
  void openingForWritingRaisesTheFormatAndDeletesTheControlFile(EarlierStore sample)
      throws IOException {
    CrashFileSystem disk = sample.onNewDisk();
    Path directory = Stores.directory(disk);
    assertThat(formatsIn(directory)).containsOnly(1);
    assertThat(directory.resolve("log/OLDEST")).exists();

    try (BTreeStore store = Stores.open(disk)) {
      EarlierStore.assertWhole(store);
      assertThat(formatsIn(directory)).containsOnly(2);
      assertThat(directory.resolve("log/OLDEST")).doesNotExist();
      Stores.put(store, 0, 1, "new");
      assertThat(Stores.afterCrash(disk, CrashPolicy.LOSE_UNSYNCED)).containsEntry(0, "new");
    }
    assertOpensWhole(disk);
  }

  @ParameterizedTest
  @EnumSource
  void crashAtAnyStepOfTheConversionLosesNothing(EarlierStore sample) throws IOException {
    CrashFileSystem disk = sample.onNewDisk();
    SplittableRandom random = new SplittableRandom(sample.ordinal());
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(operation -> {
      for (CrashPolicy policy : CrashPolicy.values()) {
        if (policy == CrashPolicy.LOSE_UNSYNCED || random.nextInt(Tier.select(8, 1, 1)) == 0) {
          images.add(disk.crash(policy, random));
        }
      }
    });

    Stores.open(disk).close();

    for (CrashFileSystem image : images) {
      Path directory = Stores.directory(image);
      if (!Files.exists(directory.resolve("log/OLDEST"))) {
        assertThat(formatsIn(directory)).containsOnly(2);
      }
      assertOpensWhole(image);
    }
  }

  @ParameterizedTest
  @EnumSource
  void errorAtAnyStepOfTheConversionLosesNothing(EarlierStore sample) {
    CrashFileSystem counted = sample.onNewDisk();
    Stores.open(counted).close();
    for (long nth = 1; nth <= counted.operationCount(); nth += Tier.select(5, 1, 1)) {
      CrashFileSystem disk = sample.onNewDisk();
      disk.injectAt(nth, FileFault.ioError(), operation -> true);
      try {
        Stores.open(disk).close();
      } catch (StorageException e) {
        assertThat(e).isNotInstanceOf(CorruptionException.class);
      }
      disk.clearFaults();

      assertOpensWhole(disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(nth)));
      assertOpensWhole(disk);
    }
  }

  @ParameterizedTest
  @EnumSource
  void readingRestoringAndRepairingLeaveTheStoreUnchanged(EarlierStore sample) throws IOException {
    Path directory = Stores.directory(sample.onNewDisk());
    Map<Path, String> before = filesIn(directory);
    CrashFileSystem restored = CrashFileSystem.create();
    CrashFileSystem repaired = CrashFileSystem.create();

    try (BTreeStore store = BTreeStore.open(directory, Stores.tiny().readOnly(true).build())) {
      EarlierStore.assertWhole(store);
      store.verify();
    }
    BTreeStore.restore(directory, Stores.directory(restored));
    assertThat(BTreeStore.repair(directory, Stores.directory(repaired))).isEmpty();

    assertThat(filesIn(directory)).isEqualTo(before);
    assertOpensWhole(restored);
    assertOpensWhole(repaired);
  }

  @ParameterizedTest
  @EnumSource
  void conversionNeedsNoFreeDiskSpace(EarlierStore sample) throws IOException {
    CrashFileSystem disk = sample.onNewDisk();
    disk.setCapacity(1 << 30);
    disk.setCapacity((1 << 30) - Files.getFileStore(Stores.directory(disk)).getUsableSpace());

    try (BTreeStore store = Stores.open(disk)) {
      EarlierStore.assertWhole(store);
    }

    disk.setCapacity(1 << 30);
    assertOpensWhole(disk);
  }

  @Test
  void damagedStoreIsRefusedAndKeepsItsFormat() throws IOException {
    CrashFileSystem disk = EarlierStore.KILLED_WITH_COMMITS_IN_THE_LOG.onNewDisk();
    Path directory = Stores.directory(disk);
    Files.write(Stores.segments(disk).getLast(), new byte[0]);
    Map<Path, String> before = filesIn(directory);

    assertThatThrownBy(() -> Stores.open(disk)).isInstanceOf(CorruptionException.class);

    assertThat(filesIn(directory)).isEqualTo(before);
  }

  @Test
  void backupKeepsTheEarlierFormatUntilItIsOpenedForWriting() throws IOException {
    Path backup = CrashFileSystem.create().getPath("/backup");
    try (BTreeStore store = Stores.inMemory()) {
      Stores.put(store, 0, 10, "value");
      store.backup(backup);
    }
    BTreeStore.open(backup, Stores.tiny().readOnly(true).build()).close();
    assertThat(formatsIn(backup)).containsOnly(1);
    assertThat(backup.resolve("log")).doesNotExist();

    BTreeStore.open(backup).close();

    assertThat(formatsIn(backup)).containsOnly(2);
  }

  private static void assertOpensWhole(CrashFileSystem disk) {
    try (BTreeStore store = Stores.open(disk)) {
      EarlierStore.assertWhole(store);
      store.verify();
    }
  }

  /** Returns the format numbers of both meta pages. */
  private static List<Integer> formatsIn(Path directory) throws IOException {
    ByteBuffer pages = ByteBuffer.wrap(Files.readAllBytes(directory.resolve("pages")));
    return List.of(pages.getInt(8), pages.getInt(4_096 + 8));
  }

  private static Map<Path, String> filesIn(Path directory) throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, HexFormat.of().formatHex(Files.readAllBytes(file)));
      }
    }
    return contents;
  }
}

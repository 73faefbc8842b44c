package io.ashlar.storage.lsm.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.file.AppendableFile;
import io.ashlar.storage.log.file.FileKind;
import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.lsm.entry.Entry;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ManifestTest {
  private static final byte[] CONTENT = Entry.bytes("a table");

  private CrashFileSystem disk;
  private StoreDirectory directory;

  @BeforeEach
  void createDirectory() {
    disk = CrashFileSystem.create();
    directory = StoreDirectory.lock(disk.getPath("/store"), StoreKind.LSM, true);
  }

  private static Manifest recover(StoreDirectory directory) {
    return Manifest.recover(directory, Entry.ORDER, null);
  }

  /** Writes a table as its writer does: complete and fsynced, its name not. */
  private static FileMetadata table(StoreDirectory directory, Manifest manifest) {
    long number = manifest.newFileNumber();
    try (AppendableFile file = AppendableFile.create(directory.table(number))) {
      file.append(CONTENT, 0, CONTENT.length);
      file.force();
    }
    return SomeFiles.file(number, "a", "z");
  }

  private static VersionEdit adding(FileMetadata file) {
    return VersionEdit.builder().added(0, file).build();
  }

  @Test
  void remembersWhatWasCommitted() {
    assertThat(Manifest.exists(directory)).isFalse();
    FileMetadata file;
    try (Manifest manifest = Manifest.create(directory, Entry.ORDER, null)) {
      file = table(directory, manifest);
      manifest.commit(VersionEdit.builder().added(0, file).logNumber(7).lastSequence(99).build());
    }

    try (Manifest manifest = recover(directory)) {
      assertThat(Manifest.exists(directory)).isTrue();
      assertThat(manifest.current().files()).containsExactly(file);
      assertThat(manifest.logNumber()).isEqualTo(7);
      assertThat(manifest.lastSequence()).isEqualTo(99);
    }
    List<VersionEdit> edits = new ArrayList<>();
    Manifest.read(directory, edits::add);
    assertThat(edits.get(0).comparatorName()).isEqualTo(Entry.ORDER.name());
  }

  @Test
  void isNotCreatedOverAStore() throws IOException {
    Manifest manifest = Manifest.create(directory, Entry.ORDER, null);
    table(directory, manifest);
    manifest.close();

    assertThatThrownBy(() -> Manifest.create(directory, Entry.ORDER, null))
        .hasMessage("/store already holds a store");
    Files.delete(directory.current());
    assertThatThrownBy(() -> Manifest.create(directory, Entry.ORDER, null))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("/store/CURRENT is missing");
    assertThat(directory.numbers(FileKind.TABLE)).hasSize(1);
  }

  /** Guards against this pitfall: the store is opened with another comparator than before. */
  @Test
  void rejectsAComparatorChangedBetweenOpens() {
    Manifest.create(directory, Entry.ORDER, null).close();

    assertThatThrownBy(() -> Manifest.recover(directory, new Reversed(), null))
        .isInstanceOf(StorageException.class)
        .hasMessage("the store in /store has the comparator ashlar.bytewise.v1, not reversed");
  }

  @Test
  void rejectsAMergeOperatorChangedBetweenOpens() {
    Manifest.create(directory, Entry.ORDER, null).close();
    Manifest.recover(directory, Entry.ORDER, "sum").close();

    assertThatThrownBy(() -> Manifest.recover(directory, Entry.ORDER, "list"))
        .hasMessage("the store in /store has the merge operator sum, not list");
    assertThatThrownBy(() -> recover(directory)).hasMessageContaining("opened without one");
  }

  /**
   * Power is lost at every operation. Fails without the fsync of the directory before an edit is
   * appended, without the fsync of the manifest, and without that of the directory after CURRENT
   * was replaced.
   */
  @Tag("generated")
  @Seeds(3)
  @Tag("long")
  void manifestNeverNamesATableBeforeItAndItsNameAreDurable(SeededRandom random) {
    record Crash(long acknowledged, Set<Long> numbers, CrashFileSystem image) {}
    List<Crash> crashes = new ArrayList<>();
    long[] acknowledged = {-1};
    Set<Long> numbers = new TreeSet<>();
    Runnable crash =
        () -> {
          for (CrashPolicy policy : CrashPolicy.values()) {
            crashes.add(
                new Crash(acknowledged[0], Set.copyOf(numbers), disk.crash(policy, random)));
          }
        };

    disk.onOperation(operation -> crash.run());
    for (int opened = 0, commits = 0; opened < 3; opened++) {
      try (Manifest manifest =
          opened == 0 ? Manifest.create(directory, Entry.ORDER, null) : recover(directory)) {
        acknowledged[0] = commits;
        for (int i = 0; i < 4; i++) {
          FileMetadata file = table(directory, manifest);
          numbers.add(file.number());
          manifest.commit(adding(file));
          acknowledged[0] = ++commits;
        }
      }
    }
    disk.onOperation(operation -> {});
    crash.run();

    assertThat(crashes).hasSizeGreaterThan(500);
    for (Crash crashed : crashes) {
      try (StoreDirectory after =
          StoreDirectory.lock(crashed.image().getPath("/store"), StoreKind.LSM, true)) {
        if (!Manifest.exists(after)) {
          assertThat(crashed.acknowledged()).isEqualTo(-1);
          continue;
        }
        try (Manifest manifest = recover(after)) {
          List<FileMetadata> files = manifest.current().files();
          assertThat((long) files.size())
              .isBetween(crashed.acknowledged(), crashed.acknowledged() + 1);
          for (FileMetadata file : files) {
            assertThat(after.table(file.number())).hasBinaryContent(CONTENT);
          }
          assertThat(after.numbers(FileKind.TABLE)).as("no orphans").hasSameSizeAs(files);
          assertThat(after.numbers(FileKind.MANIFEST)).hasSize(1);
          assertThat(crashed.numbers()).doesNotContain(manifest.newFileNumber());
        }
      }
    }
  }

  @Test
  void fileNumberIsNotReusedAfterACrash() {
    Manifest manifest = Manifest.create(directory, Entry.ORDER, null);
    Set<Long> before = new TreeSet<>();
    for (int i = 0; i < 250; i++) {
      before.add(manifest.newFileNumber());
    }

    CrashFileSystem image = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1));

    try (StoreDirectory after = StoreDirectory.lock(image.getPath("/store"), StoreKind.LSM, false);
        Manifest recovered = recover(after)) {
      assertThat(before).hasSize(250).doesNotContain(recovered.newFileNumber());
    }
  }

  @Test
  void beginsANewFileWhenTheOldOneHasGrown() throws IOException {
    Manifest manifest = Manifest.create(directory, Entry.ORDER, null);
    long first = directory.numbers(FileKind.MANIFEST).get(0);
    byte[] longKey = new byte[100_000];
    FileMetadata file = SomeFiles.file(5, 1, KeyRange.closed(longKey, longKey), 0, 0);
    Files.write(directory.table(5), CONTENT);

    for (int i = 0; i < 20; i++) {
      manifest.commit(adding(file));
      manifest.commit(VersionEdit.builder().removed(0, 5).build());
    }
    manifest.commit(adding(file));

    assertThat(directory.numbers(FileKind.MANIFEST)).hasSize(1).doesNotContain(first);
    manifest.close();
    assertThat(recover(directory).current().files()).containsExactly(file);
  }

  @Test
  void failsPermanentlyAfterAFailedFsync() {
    Manifest manifest = Manifest.create(directory, Entry.ORDER, null);
    FileMetadata file = table(directory, manifest);
    disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);

    assertThatThrownBy(() -> manifest.commit(adding(file))).isInstanceOf(StorageException.class);

    assertThat(manifest.current().files()).isEmpty();
    long forces = disk.operationCount(OperationKind.FORCE);
    assertThatThrownBy(() -> manifest.commit(adding(file)))
        .hasMessageContaining("after an earlier failure");
    manifest.close();
    assertThat(disk.operationCount(OperationKind.FORCE)).isEqualTo(forces);
  }

  @Test
  void staysUsableAfterRejectingAnInconsistentEdit() {
    try (Manifest manifest = Manifest.create(directory, Entry.ORDER, null)) {
      assertThatThrownBy(() -> manifest.commit(VersionEdit.builder().removed(1, 1).build()))
          .isInstanceOf(IllegalStateException.class);

      manifest.commit(adding(table(directory, manifest)));

      assertThat(manifest.current().files()).hasSize(1);
    }
  }

  @Test
  void failedCreationCanBeRetried() {
    disk.inject(FileFault.noSpace(), OperationKind.WRITE);

    assertThatThrownBy(() -> Manifest.create(directory, Entry.ORDER, null))
        .isInstanceOf(StorageException.class);

    disk.clearFaults();
    Manifest.create(directory, Entry.ORDER, null).close();
  }

  @Test
  void readOnlyAccessChangesNoFiles() {
    FileMetadata file;
    try (Manifest manifest = Manifest.create(directory, Entry.ORDER, null)) {
      file = table(directory, manifest);
      manifest.commit(adding(file));
    }
    long operations = disk.operationCount(OperationKind.WRITE);

    Manifest manifest = recover(StoreDirectory.readOnly(directory.path()));

    assertThat(manifest.current().files()).containsExactly(file);
    assertThatThrownBy(() -> manifest.commit(adding(file))).hasMessageContaining("read-only");
    assertThatThrownBy(manifest::newFileNumber).isInstanceOf(IllegalStateException.class);
    manifest.close();
    assertThat(disk.operationCount(OperationKind.WRITE)).isEqualTo(operations);
  }

  @Test
  void closeIsIdempotent() {
    Manifest manifest = Manifest.create(directory, Entry.ORDER, null);
    manifest.close();
    manifest.close();

    assertThatThrownBy(manifest::newFileNumber).hasMessageContaining("closed");
  }

  @Test
  void noticesAMissingTable() throws IOException {
    try (Manifest manifest = Manifest.create(directory, Entry.ORDER, null)) {
      FileMetadata file = table(directory, manifest);
      manifest.commit(adding(file));
      Files.delete(directory.table(file.number()));
    }

    assertThatThrownBy(() -> recover(directory))
        .isInstanceOf(CorruptionException.class)
        .hasMessageContaining("is missing");
  }

  @Test
  void noticesEveryChangedByte() throws IOException {
    FileMetadata file;
    try (Manifest manifest = Manifest.create(directory, Entry.ORDER, null)) {
      for (int i = 0; i < 3; i++) {
        manifest.commit(adding(table(directory, manifest)));
      }
      file = manifest.current().level(0).get(0);
    }
    StoreDirectory copy = StoreDirectory.readOnly(directory.path());
    List<Path> paths =
        List.of(
            directory.current(), directory.manifest(directory.numbers(FileKind.MANIFEST).get(0)));

    int right = 0;
    for (Path path : paths) {
      byte[] bytes = Files.readAllBytes(path);
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] ^= 1;
        Files.write(path, bytes);
        bytes[i] ^= 1;
        try {
          List<FileMetadata> files = recover(copy).current().files();
          assertThat(files).as("%s at %d", path, i).hasSize(3).startsWith(file);
          right++;
        } catch (StorageException e) {
          assertThat(e).hasMessageContaining("/store/");
        }
      }
      Files.write(path, bytes);
    }
    assertThat(right).as("only the last record is not missed").isLessThan(30);
  }

  /** Another order than the store's. */
  private static final class Reversed implements KeyComparator {
    @Override
    public String name() {
      return "reversed";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      return Entry.ORDER.compare(b, bOffset, bLength, a, aOffset, aLength);
    }
  }

  @Test
  void staysUsableIfTheNextCurrentFileCannotBeCreated() {
    String longKey = "z".repeat(60_000);
    try (Manifest manifest = Manifest.create(directory, Entry.ORDER, null)) {
      List<Long> first = directory.numbers(FileKind.MANIFEST);
      disk.inject(
          FileFault.tooManyOpenFiles(),
          operation ->
              operation.kind() == OperationKind.CREATE
                  && operation.toString().contains("CURRENT.next"));
      for (int i = 0; i < 20; i++) {
        manifest.commit(adding(SomeFiles.file(table(directory, manifest).number(), "a", longKey)));
      }
      assertThat(directory.numbers(FileKind.MANIFEST)).isEqualTo(first);

      disk.clearFaults();
      manifest.commit(adding(table(directory, manifest)));

      assertThat(directory.numbers(FileKind.MANIFEST)).hasSize(1).isNotEqualTo(first);
    }
    try (Manifest manifest = recover(directory)) {
      assertThat(manifest.current().files()).hasSize(21);
    }
  }
}

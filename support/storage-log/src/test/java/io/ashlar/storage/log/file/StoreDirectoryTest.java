package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.Prerequisites;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreDirectoryTest {
  @TempDir private Path temporary;

  @Test
  void namesItsFiles() {
    try (StoreDirectory directory = StoreDirectory.readOnly(temporary)) {
      assertThat(directory.table(12)).isEqualTo(temporary.resolve("000012.sst"));
      assertThat(directory.log(1_234_567)).isEqualTo(temporary.resolve("1234567.log"));
      assertThat(directory.manifest(3)).isEqualTo(temporary.resolve("MANIFEST-000003"));
      assertThat(directory.current()).isEqualTo(temporary.resolve("CURRENT"));
      assertThat(directory.path()).isEqualTo(temporary);
      assertThat(directory.isReadOnly()).isTrue();
      assertThat(directory).hasToString(temporary.toString());
    }
  }

  @Test
  void findsItsFilesByNumberAndLeavesTheLockOut() throws IOException {
    try (StoreDirectory directory = StoreDirectory.lock(temporary, StoreKind.LOG, false)) {
      for (String name : new String[] {"000010.log", "000009.log", "000011.sst", "notes.log"}) {
        Files.createFile(temporary.resolve(name));
      }

      assertThat(directory.numbers(FileKind.LOG)).containsExactly(9L, 10L);
      assertThat(directory.numbers(FileKind.TABLE)).containsExactly(11L);
      assertThat(directory.numbers(FileKind.MANIFEST)).isEmpty();
      assertThat(directory.files()).hasSize(4).doesNotContain(temporary.resolve("LOCK"));
      assertThat(directory.isReadOnly()).isFalse();
    }
  }

  @Test
  void allowsMappingOnlyOnAFileSystemThatIsKnownToOverwriteInPlace() {
    assertThat(allowsMapping(CrashFileSystem.builder().mapping().build())).isTrue();
    assertThat(allowsMapping(CrashFileSystem.create())).isFalse();
  }

  @Test
  void opensWithoutMappingIfTheTypeOfTheFileSystemCannotBeDetermined() {
    CrashFileSystem disk = CrashFileSystem.builder().mapping().build();
    disk.failLookups(path -> isInside("getFileStore"));

    assertThat(allowsMapping(disk)).isFalse();
  }

  @Test
  void looksUpTheTypeOfTheFileSystemOnlyOnce() {
    CrashFileSystem disk = CrashFileSystem.builder().mapping().build();
    try (StoreDirectory directory = StoreDirectory.lock(disk.getPath("/a"), StoreKind.LOG, true)) {
      disk.failLookups(path -> true);

      assertThat(directory.allowsMapping()).isTrue();
    }
  }

  private static boolean allowsMapping(CrashFileSystem disk) {
    try (StoreDirectory directory = StoreDirectory.lock(disk.getPath("/a"), StoreKind.LOG, true)) {
      return directory.allowsMapping();
    }
  }

  private static boolean isInside(String method) {
    return StackWalker.getInstance()
        .walk(frames -> frames.anyMatch(frame -> frame.getMethodName().equals(method)));
  }

  @Test
  void createsADirectoryThatSurvivesALossOfPower() {
    CrashFileSystem disk = CrashFileSystem.create();

    StoreDirectory.lock(disk.getPath("/a/b/store"), StoreKind.LOG, true).close();

    CrashFileSystem left = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1));
    assertThat(left.getPath("/a/b/store")).isDirectory();
  }

  @Test
  @Tag("jdk")
  void rejectsAPathThatIsNotADirectory() throws IOException {
    Path file = Files.createFile(temporary.resolve("file"));

    assertThatThrownBy(() -> StoreDirectory.lock(temporary.resolve("none"), StoreKind.LOG, false))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("none");
    assertThatThrownBy(() -> StoreDirectory.lock(file.resolve("below"), StoreKind.LOG, true))
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("cannot create the directory");
    assertThatThrownBy(() -> StoreDirectory.readOnly(file).files())
        .isInstanceOf(StorageException.class)
        .hasMessageContaining("cannot list");
  }

  @Test
  void rejectsASecondStoreInThisProcessWhateverThePath() throws IOException {
    Path alias = Prerequisites.createSymbolicLink(temporary.resolveSibling("alias"), temporary);

    try (StoreDirectory first = StoreDirectory.lock(temporary, StoreKind.LOG, false)) {
      assertThatThrownBy(() -> StoreDirectory.lock(alias, StoreKind.LOG, false))
          .isInstanceOf(StorageException.class)
          .hasMessage("the store in " + alias + " is open in this process");
      assertThat(first.files()).isEmpty();
    } finally {
      Files.delete(alias);
    }
    StoreDirectory.lock(temporary, StoreKind.LOG, false).close();
  }

  @Test
  void rejectsADirectoryLockedByAnotherProcess() {
    try (ChildJvm other = ChildJvm.builder(Holder.class).arguments(temporary.toString()).start()) {
      other.awaitAcknowledged(1);

      assertThatThrownBy(() -> StoreDirectory.lock(temporary, StoreKind.LOG, false))
          .isInstanceOf(StorageException.class)
          .hasMessage("the store in " + temporary + " is open in another process");
    }
    StoreDirectory.lock(temporary, StoreKind.LOG, false).close();
  }

  /** Locks a directory, says whether it could, and holds it until it is killed. */
  static final class Holder {
    private Holder() {}

    public static void main(String[] arguments) throws IOException {
      try {
        StoreDirectory.lock(Path.of(arguments[0]), StoreKind.LOG, false);
        System.out.println("locked");
      } catch (StorageException e) {
        System.out.println("rejected");
      }
      while (System.in.read() >= 0) {
        // Until the other side is closed.
      }
    }
  }

  /**
   * What a rejected opener must not do: open the lock's file and close it again. Fails if it does,
   * with neither {@code HELD} to reject it before nor {@code KEPT} to keep the channel.
   */
  @Test
  void secondChannelClosedOnTheLockFileDoesNotDropTheLock() {
    try (StoreDirectory first = StoreDirectory.lock(temporary, StoreKind.LOG, false)) {
      assertThatThrownBy(() -> StoreDirectory.lock(temporary, StoreKind.LOG, false))
          .isInstanceOf(StorageException.class);

      assertThat(first.isReadOnly()).isFalse();
      assertThat(whatAnotherProcessIsTold()).isEqualTo("rejected");
    }
  }

  /**
   * The same where our own list of locked directories does not help, as the other opener came by
   * another class loader. Fails if {@code lock} closes the channel that it was rejected for.
   */
  @Test
  void lockOfAStoreByAnotherClassLoaderIsNotDropped() throws IOException {
    Path file = temporary.resolve("LOCK");
    try (FileChannel channel =
            FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = channel.lock()) {
      assertThatThrownBy(() -> StoreDirectory.lock(temporary, StoreKind.LOG, false))
          .isInstanceOf(StorageException.class)
          .hasMessageEndingWith("is open in this process");

      assertThat(lock.isValid()).isTrue();
      assertThat(whatAnotherProcessIsTold()).isEqualTo("rejected");
    }
  }

  private String whatAnotherProcessIsTold() {
    try (ChildJvm other = ChildJvm.builder(Holder.class).arguments(temporary.toString()).start()) {
      return other.awaitAcknowledged(1).get(0);
    }
  }

  @Test
  void lockingSurvivesAnInterruptAndPreservesTheFlag() {
    CrashFileSystem disk = CrashFileSystem.create();
    disk.injectAt(1, FileFault.interrupt(), OperationKind.LOCK);

    try (StoreDirectory directory = StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false)) {
      assertThat(Thread.interrupted()).isTrue();
      assertThat(directory.files()).isEmpty();
      assertThatThrownBy(() -> StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false))
          .isInstanceOf(StorageException.class);
    }
  }

  @Test
  void directoryCanBeLockedAfterAFailedAttempt() {
    CrashFileSystem disk = CrashFileSystem.create();
    disk.injectAt(1, FileFault.ioError(), OperationKind.LOCK);

    assertThatThrownBy(() -> StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false))
        .isInstanceOf(StorageException.class)
        .hasMessage("cannot lock /LOCK");

    StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false).close();
  }

  /** Fails if {@code HELD} keeps paths, which lead to their file system. */
  @Test
  void storeThatIsNeverClosedKeepsNoFileSystemAlive() {
    WeakReference<FileSystem> abandoned = lockAndForget();

    await()
        .until(() -> {
          System.gc();
          return abandoned.get() == null;
        });
  }

  private static WeakReference<FileSystem> lockAndForget() {
    CrashFileSystem disk = CrashFileSystem.create();
    StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false);
    return new WeakReference<>(disk);
  }

  @Test
  void closedDirectoryRejectsOperationsAndDoesNotAffectTheNextOwner() {
    StoreDirectory first = StoreDirectory.lock(temporary, StoreKind.LOG, false);
    first.close();

    try (StoreDirectory second = StoreDirectory.lock(temporary, StoreKind.LOG, false)) {
      first.close();

      assertThatThrownBy(first::files).isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(first::force)
          .isInstanceOf(IllegalStateException.class)
          .hasMessage("the store in " + temporary + " is closed");
      assertThatThrownBy(() -> StoreDirectory.lock(temporary, StoreKind.LOG, false))
          .isInstanceOf(StorageException.class);
      assertThat(second.files()).isEmpty();
    }
  }

  @Test
  void rejectsPathRequestsAfterItsFilesWereReplaced() throws IOException {
    try (StoreDirectory directory =
        StoreDirectory.lock(CrashFileSystem.create().getPath("/store"), StoreKind.LOG, true)) {
      Path lock = directory.resolve("LOCK");
      Files.delete(lock);
      assertThatThrownBy(directory::current).hasMessageContaining("deleted or moved");
      Files.createFile(lock);
      assertThatThrownBy(() -> directory.log(1)).hasMessageContaining("deleted or moved");
    }
  }

  @Test
  void rejectsTheDirectoryOfAnotherKindOfStoreWithoutTouchingIt() throws IOException {
    Files.createFile(temporary.resolve("pages"));

    assertThatThrownBy(() -> StoreDirectory.lock(temporary, StoreKind.LSM, true))
        .hasMessageContaining("holds a BTreeStore, not an LsmStore");
    assertThat(temporary.resolve("LOCK")).doesNotExist();
  }

  @Test
  void namesRocksDbInsteadOfReportingCorruption() throws IOException {
    Files.writeString(temporary.resolve("CURRENT"), "MANIFEST-000005\n");

    for (StoreKind kind : StoreKind.values()) {
      assertThatThrownBy(() -> StoreDirectory.lock(temporary, kind, true))
          .isExactlyInstanceOf(StorageException.class)
          .hasMessageContaining("holds a RocksDB or LevelDB database");
    }
    assertThat(temporary.resolve("LOCK")).doesNotExist();

    Files.writeString(temporary.resolve("CURRENT"), "MANIFEST-000005"); // ours, but cut short
    StoreDirectory.lock(temporary, StoreKind.LSM, true).close();
  }

  @Test
  void readerKeepsWritersOut() {
    StoreDirectory.lockToRead(temporary, StoreKind.LOG).close();
    assertThat(temporary).isEmptyDirectory();
    StoreDirectory.lock(temporary, StoreKind.LOG, false).close();

    try (StoreDirectory reader = StoreDirectory.lockToRead(temporary, StoreKind.LOG)) {
      assertThat(reader.isReadOnly()).isTrue();
      assertThat(whatAnotherProcessIsTold()).isEqualTo("rejected");
    }
  }

  @Test
  void reserveKeepsItsOldSizeIfItCannotGrow() {
    CrashFileSystem disk = CrashFileSystem.create();
    try (StoreDirectory directory = StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false)) {
      SpaceReserve reserve = new SpaceReserve(directory);
      assertThat(reserve.hold(2_000) && reserve.hold(1_000)).isTrue();
      disk.injectAt(2, FileFault.noSpace(), OperationKind.WRITE);

      assertThat(reserve.hold(1 << 20)).isFalse();
      assertThat(directory.resolve("RESERVE")).hasSize(1_000);
      assertThat(new SpaceReserve(directory).release()).as("after a restart").isTrue();
      assertThat(reserve.release()).isFalse();
    }
    assertThat(SpaceReserve.mayCure(new StorageException("cannot write", new IOException())))
        .isTrue();
    assertThat(SpaceReserve.mayCure(new StorageException("timeout", null))).isFalse();
  }
}

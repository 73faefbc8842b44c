package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Files that another program holds, in virtual time. */
class RetryingFilesTest {
  private CrashFileSystem disk = CrashFileSystem.builder().windows().build();
  private Duration now = Duration.ZERO;
  private final RetryingFiles.Cleanup cleanup =
      new RetryingFiles.Cleanup(nanos -> now = now.plusNanos(nanos));

  private Path heldUntil(long second, String name) throws IOException {
    Path file = Files.createFile(disk.getPath(name));
    disk.inject(
        FileFault.sharingViolation(),
        operation -> operation.path().equals(name) && now.toSeconds() < second);
    return file;
  }

  @Test
  void eachFileGetsItsOwnFiveSeconds() throws IOException {
    Path first = heldUntil(4, "/first");
    Path second = heldUntil(8, "/second");

    cleanup.rename(first, disk.getPath("/renamed"));
    cleanup.delete(second);

    assertThat(first).doesNotExist();
    assertThat(second).doesNotExist();
  }

  @Test
  void restOfACleanupGetsOneAttemptEachOnceAFileHasUsedUpItsTime() throws IOException {
    Path first = heldUntil(60, "/first");
    Path free = heldUntil(0, "/free");
    Path last = heldUntil(60, "/last");

    assertThatThrownBy(() -> cleanup.delete(first)).isInstanceOf(FileSystemException.class);
    long attempts = disk.operationCount(OperationKind.DELETE);
    assertThat(cleanup.delete(free)).isTrue();
    assertThatThrownBy(() -> cleanup.delete(last)).isInstanceOf(FileSystemException.class);

    assertThat(now.toSeconds()).isEqualTo(5);
    assertThat(disk.operationCount(OperationKind.DELETE)).isEqualTo(attempts + 2);
  }

  @Test
  void otherSystemsGetOneAttempt() throws IOException {
    disk = CrashFileSystem.create();
    Path file = heldUntil(1, "/file");

    assertThatThrownBy(() -> cleanup.delete(file)).isInstanceOf(FileSystemException.class);

    assertThat(now).isZero();
  }

  @Test
  void cleanupWithoutRetriesMakesOneAttempt() throws IOException {
    Path file = heldUntil(1, "/file");

    assertThatThrownBy(() -> RetryingFiles.Cleanup.withoutRetries().delete(file))
        .isInstanceOf(FileSystemException.class);

    assertThat(disk.operationCount(OperationKind.DELETE)).isOne();
  }

  @Test
  void missingFileIsNotAwaited() throws IOException {
    Path missing = disk.getPath("/missing");

    assertThat(cleanup.delete(missing)).isFalse();
    assertThatThrownBy(() -> cleanup.rename(missing, disk.getPath("/renamed")))
        .isInstanceOf(NoSuchFileException.class);

    assertThat(now).isZero();
  }

  @Test
  void interruptedThreadRetriesAndKeepsItsStatus() throws IOException {
    Path file = Files.createFile(disk.getPath("/file"));
    disk.injectAt(1, FileFault.sharingViolation(), OperationKind.DELETE);

    Thread.currentThread().interrupt();
    boolean isDeleted = RetryingFiles.delete(file);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(isDeleted).isTrue();
  }
}

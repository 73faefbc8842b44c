package io.ashlar.storage.log.file;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** {@link AppendableFile} writes, {@link ReadableFile} reads. */
class AppendableFileTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path path = disk.getPath("/000001.sst");

  private static void append(AppendableFile file, String text) {
    file.append(text.getBytes(US_ASCII), 0, text.length());
  }

  @Test
  void readsBackWhatWasAppended() {
    try (AppendableFile file = AppendableFile.create(path)) {
      append(file, "hello ");
      file.append("a new world".getBytes(US_ASCII), 6, 5);
      file.force();
      assertThat(file.size()).isEqualTo(11);
      assertThat(file.path()).isEqualTo(path);
    }

    try (ReadableFile file = ReadableFile.open(path)) {
      byte[] target = new byte[7];
      file.read(4, target, 1, 5);
      assertThat(new String(target, US_ASCII)).isEqualTo("\0o wor\0");
      assertThat(file.size()).isEqualTo(11);
      assertThat(file).hasToString("/000001.sst");
    }
  }

  @Test
  void fileThatEndsTooEarlyIsCorrupt() throws IOException {
    Files.writeString(path, "short");

    try (ReadableFile file = ReadableFile.open(path)) {
      assertThatThrownBy(() -> file.read(3, new byte[10], 0, 10))
          .isInstanceOf(CorruptionException.class)
          .hasMessage("/000001.sst ends at 5, before 13");
    }
  }

  @Test
  void neverWritesToAFileThatExists() throws IOException {
    Files.writeString(path, "of a checkpoint, too");

    assertThatThrownBy(() -> AppendableFile.create(path)).isInstanceOf(StorageException.class);

    assertThat(Files.readString(path)).isEqualTo("of a checkpoint, too");
  }

  /**
   * Fails if {@code attempt} forgets the failure: the second fsync succeeds, and the bytes are
   * lost.
   */
  @Test
  void fsyncErrorIsNeverRetried() {
    try (AppendableFile file = AppendableFile.create(path)) {
      append(file, "precious");
      disk.injectAt(1, FileFault.ioError(), OperationKind.FORCE);

      assertThatThrownBy(file::force).isInstanceOf(StorageException.class);

      assertThatThrownBy(file::force)
          .isInstanceOf(StorageException.class)
          .hasMessage("/000001.sst is unusable after an earlier failure")
          .hasStackTraceContaining("Input/output error");
      assertThat(disk.operationCount(OperationKind.FORCE)).isEqualTo(1);
    }
  }

  @Test
  void rejectsAppendsAfterAFailedAppend() {
    try (AppendableFile file = AppendableFile.create(path)) {
      disk.injectAt(1, FileFault.shortTransfer(3), OperationKind.WRITE);
      disk.injectAt(2, FileFault.noSpace(), OperationKind.WRITE);

      assertThatThrownBy(() -> append(file, "half of it")).isInstanceOf(StorageException.class);

      assertThatThrownBy(() -> append(file, "more"))
          .hasMessageContaining("is unusable after an earlier failure");
      assertThat(file.size()).isZero();
    }
  }

  @Test
  void fsyncedFileSurvivesALossOfPower() throws IOException {
    try (StoreDirectory directory = StoreDirectory.lock(disk.getPath("/"), StoreKind.LOG, false);
        AppendableFile file = AppendableFile.create(path)) {
      append(file, "precious");
      file.force();
      directory.force();
      append(file, "unforced");
    }

    Path left = disk.crash(CrashPolicy.LOSE_UNSYNCED, new SplittableRandom(1)).getPath("/");
    assertThat(Files.readString(left.resolve("000001.sst"))).isEqualTo("precious");
  }
}

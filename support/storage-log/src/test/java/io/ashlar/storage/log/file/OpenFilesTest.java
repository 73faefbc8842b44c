package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.OperationKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenFilesTest {
  private static ReadableFile open(Path directory, int number, OpenFiles bound) throws IOException {
    Path path = directory.resolve("file" + number);
    Files.write(path, new byte[] {(byte) number});
    return ReadableFile.open(path, bound);
  }

  private static int read(ReadableFile file) {
    byte[] target = new byte[1];
    file.read(0, target, 0, 1);
    return target[0];
  }

  /** Fails if no file is closed: then none is opened again. */
  @Test
  void closesTheFileThatWasOpenedFirstUntilItIsRead() throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    OpenFiles bound = new OpenFiles(2);
    ReadableFile first = open(disk.getPath("/"), 1, bound);
    ReadableFile second = open(disk.getPath("/"), 2, bound);
    ReadableFile third = open(disk.getPath("/"), 3, bound);
    long opened = disk.operationCount(OperationKind.OPEN);

    assertThat(read(third)).isEqualTo(3);
    assertThat(read(second)).isEqualTo(2);
    assertThat(disk.operationCount(OperationKind.OPEN)).isEqualTo(opened);

    assertThat(read(first)).isEqualTo(1);
    assertThat(disk.operationCount(OperationKind.OPEN)).isEqualTo(opened + 1);
    assertThat(read(second)).isEqualTo(2);
    assertThat(disk.operationCount(OperationKind.OPEN)).isEqualTo(opened + 2);

    second.close();
    assertThat(read(third)).isEqualTo(3);
    assertThat(read(first)).as("a closed file does not count").isEqualTo(1);
    assertThat(disk.operationCount(OperationKind.OPEN)).isEqualTo(opened + 3);
  }

  @Test
  void threadsReadFilesThatOthersCloseMeanwhile(@TempDir Path directory) throws IOException {
    OpenFiles bound = new OpenFiles(3);
    List<ReadableFile> files = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      files.add(open(directory, i, bound));
    }

    List<CompletableFuture<Void>> readers = new ArrayList<>();
    for (int thread = 0; thread < 4; thread++) {
      int first = thread;
      readers.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 2_000; i++) {
              int number = (first + i) % files.size();
              assertThat(read(files.get(number))).isEqualTo(number);
            }
          }));
    }

    readers.forEach(CompletableFuture::join);
    files.forEach(ReadableFile::close);
  }
}

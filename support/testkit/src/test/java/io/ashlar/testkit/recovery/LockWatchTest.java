package io.ashlar.testkit.recovery;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class LockWatchTest {
  @Test
  void noticesAChangeAfterTheLockWasReleased() throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    LockWatch watch = new LockWatch("/store");
    watch.watch(disk);
    Path data = Files.createDirectory(disk.getPath("/store")).resolve("data");
    assertThat(watch.hasSeenLock()).isFalse();
    try (FileChannel lock = FileChannel.open(data.resolveSibling("LOCK"), CREATE, WRITE)) {
      lock.lock();
      Files.writeString(data, "under the lock");
    }
    assertThat(watch.hasSeenLock()).isTrue();
    watch.verify();
    long changes = LockWatch.changes(disk);

    Files.delete(data);

    assertThat(LockWatch.changes(disk)).isEqualTo(changes + 1);
    assertThatThrownBy(watch::verify).hasMessageContaining("DELETE /store/data");
  }
}

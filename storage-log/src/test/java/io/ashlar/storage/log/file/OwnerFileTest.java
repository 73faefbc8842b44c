package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A backup job once released a store's lock by reading it, and a second process then destroyed
 * synced writes.
 */
class OwnerFileTest {
  @TempDir Path directory;

  static final class ReadingOwner {
    public static void main(String[] arguments) throws IOException {
      try (StoreDirectory locked = StoreDirectory.lock(Path.of(arguments[0]), false)) {
        Files.readAllBytes(locked.path().resolve("LOCK"));
        System.out.println("read");
        System.in.read();
      }
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void secondProcessIsRejectedUntilTheOwnerHasDied(@TempDir Path backup) throws IOException {
    try (ChildJvm owner =
        ChildJvm.builder(ReadingOwner.class)
            .jvmArguments("-XX:TieredStopAtLevel=1")
            .arguments(directory.toString())
            .start()) {
      owner.awaitAcknowledged(1);

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> StoreDirectory.lock(directory, false))
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("is open in process " + owner.pid());
      }
      Files.copy(directory.resolve("OWNER"), backup.resolve("OWNER"));
      StoreDirectory.lock(backup, false).close();

      owner.kill();
      StoreDirectory.lock(directory, false).close();
      assertThat(directory.resolve("OWNER")).doesNotExist();
    }
  }

  @Test
  void ownerFileThatCannotBeWrittenDoesNotPreventOpening() throws IOException {
    Files.createDirectories(directory.resolve("OWNER/obstruction"));

    try (StoreDirectory locked = StoreDirectory.lock(directory, false)) {
      assertThat(locked.files()).isEmpty();
    }
  }
}

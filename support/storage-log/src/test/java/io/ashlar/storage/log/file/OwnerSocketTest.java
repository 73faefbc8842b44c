package io.ashlar.storage.log.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * A backup job can release a store's lock by reading it. A second process must still be kept out.
 */
class OwnerSocketTest {
  @TempDir Path parent;

  static final class ReadingOwner {
    public static void main(String[] arguments) throws IOException {
      try (StoreDirectory locked =
          StoreDirectory.lock(Path.of(arguments[0]), StoreKind.LOG, false)) {
        Files.readAllBytes(locked.path().resolve("LOCK"));
        System.out.println("read");
        System.in.read();
      }
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void secondProcessIsRejectedUntilTheOwnerHasDied(@TempDir Path backup) throws IOException {
    Path directory =
        Files.createDirectory(parent.resolve("longer-than-the-path-of-a-socket-may-be".repeat(3)));
    try (ChildJvm owner =
        ChildJvm.builder(ReadingOwner.class)
            .jvmArguments("-XX:TieredStopAtLevel=1")
            .arguments(directory.toString())
            .start()) {
      owner.awaitAcknowledged(1);

      for (int attempt = 0; attempt < 2; attempt++) {
        assertThatThrownBy(() -> StoreDirectory.lock(directory, StoreKind.LOG, false))
            .isInstanceOf(StorageException.class)
            .hasMessageContaining("is open in another process");
      }
      try (DirectoryStream<Path> sockets = Files.newDirectoryStream(directory, "OWNER-*")) {
        Path socket = sockets.iterator().next();
        Files.createLink(backup.resolve(socket.getFileName()), socket);
      }
      StoreDirectory.lock(backup, StoreKind.LOG, false).close();

      owner.kill();
      StoreDirectory.lock(directory, StoreKind.LOG, false).close();
      assertThat(directory).isDirectoryNotContaining("glob:**/OWNER-*");
    }
  }

  @Test
  void socketThatCannotBeCreatedDoesNotPreventOpening() throws IOException {
    Files.createDirectories(parent.resolve("OWNER-1/obstruction"));

    try (StoreDirectory locked = StoreDirectory.lock(parent, StoreKind.LOG, false)) {
      assertThat(locked.files()).isEmpty();
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void displacedOwnerLeavesTheSocketOfItsSuccessorAlone() {
    OwnerSocket displaced = Objects.requireNonNull(OwnerSocket.claim(parent));
    OwnerSocket successor = Objects.requireNonNull(OwnerSocket.claim(parent));

    displaced.close();

    assertThat(OwnerSocket.isClaimed(parent)).isTrue();
    successor.close();
  }
}

package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** On a full disk, the space reserve becomes the next segment. */
class ReserveSegmentTest {
  private static WriteAheadLog open(Path directory) {
    return WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {});
  }

  /** A power loss can undo the reserve's renaming, and keep what was then written to the file. */
  @Test
  void recordsOfAnEarlierUseOfTheReserveDoNotReturn() throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    try (WriteAheadLog other = open(disk.getPath("/other"))) {
      other.append(new byte[10]);
    }
    byte[] segment = Files.readAllBytes(disk.getPath("/other/000001.log"));
    Path directory = Files.createDirectory(disk.getPath("/log"));
    Files.write(directory.resolve("RESERVE"), Arrays.copyOf(segment, 512));
    disk.sync();
    disk.inject(
        FileFault.noSpace(),
        operation -> operation.kind() == OperationKind.CREATE && operation.path().endsWith(".log"));
    assertThat(open(directory).recovery().records()).isZero();

    // Some of these power losses keep the new name, but not the header that was written afterwards.
    for (int seed = 0; seed < 50; seed++) {
      CrashFileSystem image = disk.crash(CrashPolicy.TORN_SECTORS, SeededRandom.of(seed));
      try (WriteAheadLog log = open(image.getPath("/log"))) {
        assertThat(log.recovery().records()).as("seed %d", seed).isZero();
      }
    }
  }
}

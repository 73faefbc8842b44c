package io.ashlar.testkit.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The file operations of a storage engine: a log, pages, and a file that is replaced. */
class StorageMixTest {
  private final CrashFileSystem disk = CrashFileSystem.create();
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void anImageAtEachOperationDoesNotDisturbSyncedData() throws IOException {
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(operation -> images.add(disk.crash(CrashPolicy.RANDOM_SUBSET, random)));

    try (FileChannel log = FileChannel.open(disk.getPath("/log"), CREATE, WRITE);
        FileChannel pages = FileChannel.open(disk.getPath("/pages"), CREATE, WRITE);
        FileChannel root = FileChannel.open(disk.getPath("/"), READ)) {
      for (int round = 0; round < 16; round++) {
        log.write(ByteBuffer.allocate(100));
        log.force(false);
        pages.write(ByteBuffer.allocate(4096), round * 4096L);
        pages.force(true);
        try (FileChannel next = FileChannel.open(disk.getPath("/next"), CREATE, WRITE)) {
          next.write(ByteBuffer.allocate(round + 1));
          next.force(true);
        }
        Files.move(disk.getPath("/next"), disk.getPath("/current"), StandardCopyOption.ATOMIC_MOVE);
        root.force(true);
      }
    }
    Files.write(disk.getPath("/unsynced"), new byte[100]);

    assertThat((long) images.size()).isEqualTo(disk.operationCount());
    CrashFileSystem afterwards = disk.crash(CrashPolicy.LOSE_UNSYNCED, random);
    assertThat(Files.size(afterwards.getPath("/log"))).isEqualTo(16 * 100);
    assertThat(Files.size(afterwards.getPath("/pages"))).isEqualTo(16 * 4096);
    assertThat(Files.size(afterwards.getPath("/current"))).isEqualTo(16);
    assertThat(Files.exists(afterwards.getPath("/unsynced"))).isFalse();
  }
}

package io.ashlar.testkit.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileChannel.MapMode;
import java.nio.file.Files;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class MappingTest {
  private final CrashFileSystem disk = CrashFileSystem.builder().mapping().build();

  private byte[] after(CrashPolicy policy) throws IOException {
    return Files.readAllBytes(disk.crash(policy, new SplittableRandom(1)).getPath("/file"));
  }

  @Test
  void storeSurvivesAKillAndIsDurableOnlyAfterAnFsync() throws IOException {
    try (FileChannel file = FileChannel.open(disk.getPath("/file"), CREATE, READ, WRITE)) {
      file.write(ByteBuffer.wrap(new byte[] {1, 2, 3}));
      disk.sync();
      file.map(MapMode.READ_WRITE, 1, 2).put((byte) 9);

      assertThat(after(CrashPolicy.PROCESS_KILL)).containsExactly(1, 9, 3);
      assertThat(after(CrashPolicy.LOSE_UNSYNCED)).containsExactly(1, 2, 3);
      file.force(false);
      assertThat(after(CrashPolicy.LOSE_UNSYNCED)).containsExactly(1, 9, 3);
    }
  }

  @Test
  void reportsTheTypeOfARamDiskAndCountsItsMappings() throws IOException {
    try (FileChannel file = FileChannel.open(disk.getPath("/file"), CREATE, READ, WRITE)) {
      file.write(ByteBuffer.allocate(3));
      assertThat(disk.mappingCount()).isZero();

      file.map(MapMode.READ_WRITE, 0, 3);
    }

    assertThat(disk.mappingCount()).isOne();
    assertThat(Files.getFileStore(disk.getPath("/")).type()).isEqualTo("tmpfs");
  }

  @Test
  void memoryShowsWritesThroughTheChannel() throws IOException {
    try (FileChannel file = FileChannel.open(disk.getPath("/file"), CREATE, READ, WRITE)) {
      file.write(ByteBuffer.allocate(3));
      ByteBuffer memory = file.map(MapMode.READ_WRITE, 1, 2);
      file.write(ByteBuffer.wrap(new byte[] {4, 5}), 0);
      memory.put(1, (byte) 6);

      assertThat(memory.get(0)).isEqualTo((byte) 5);
      assertThat(after(CrashPolicy.PROCESS_KILL)).containsExactly(4, 5, 6);
      assertThatThrownBy(() -> file.map(MapMode.READ_WRITE, 0, 4))
          .isInstanceOf(UnsupportedOperationException.class);
    }
  }
}

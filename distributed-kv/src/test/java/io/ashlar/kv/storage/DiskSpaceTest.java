package io.ashlar.kv.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.memory.Watermark;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  private static final long MIB = 1 << 20;

  @TempDir Path directory;

  /** The space that other files leave to the reserve file. */
  private final AtomicLong left = new AtomicLong(100 * MIB);

  private long reserveBytes() {
    return directory.resolve("kv-reserve").toFile().length();
  }

  private DiskSpace open() {
    return new DiskSpace(directory, () -> left.get() - reserveBytes());
  }

  @Test
  void leavesRoomToCopyTheDataAndRejectsNewValuesFirst() {
    DiskSpace space = open();
    space.measure(60 * MIB);
    assertThat(space.isFull()).isFalse();

    space.measure(72 * MIB);
    assertThat(space.fits(1, Watermark.NEW_VALUE)).isFalse();
    assertThat(space.fits(1, Watermark.ADMITTED)).isTrue();

    space.measure(80 * MIB);
    assertThat(space.fits(1, Watermark.ADMITTED)).isFalse();
    assertThat(space.fits(1, Watermark.PULLED)).isTrue();

    space.measure(90 * MIB);
    assertThat(space.fits(1, Watermark.PULLED)).isFalse();
    assertThat(space.fits(1, Watermark.RECOVERY)).isTrue();
  }

  @Test
  void givesUpItsReserveWhenAnotherProgramTakesTheRest() {
    DiskSpace space = open();
    space.measure(0);
    assertThat(reserveBytes()).isEqualTo(8 * MIB);

    left.set(8 * MIB);
    space.measure(0);
    space.measure(0);
    assertThat(reserveBytes()).isZero();
    assertThat(space.isFull()).isTrue();

    left.set(100 * MIB);
    space.measure(0);
    assertThat(reserveBytes()).isEqualTo(8 * MIB);

    left.set(8 * MIB);
    open();
    assertThat(reserveBytes()).as("after a start on a full disk").isZero();
  }

  @Test
  void ampleDiskGetsNoReserve() {
    left.set(Long.MAX_VALUE);
    DiskSpace space = open();
    space.measure(1L << 40);

    assertThat(space.isFull()).isFalse();
    assertThat(directory).isEmptyDirectory();
  }
}

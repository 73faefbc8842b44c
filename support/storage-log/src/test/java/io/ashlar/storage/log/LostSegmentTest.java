package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Synced records never disappear without a report. */
class LostSegmentTest {
  private CrashFileSystem disk = CrashFileSystem.create();

  private WriteAheadLog open(RecoveryMode mode) {
    return WriteAheadLog.open(
        disk.getPath("/log"),
        LogOptions.synced(),
        0,
        mode,
        (position, bytes, offset, length) -> {});
  }

  private void appendAndGetKilled(RecoveryMode mode) {
    WriteAheadLog log = open(mode);
    log.sync(log.append(new byte[10]));
    disk = disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1));
  }

  /** This is what logrotate's copytruncate does to a file named {@code *.log}. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void emptiedSegmentIsCorruption(int segment) throws IOException {
    for (int i = 0; i < 3; i++) {
      appendAndGetKilled(RecoveryMode.POINT_IN_TIME);
    }
    Files.write(disk.getPath("/log/00000" + segment + ".log"), new byte[0]);

    assertThatThrownBy(() -> open(RecoveryMode.POINT_IN_TIME))
        .isInstanceOf(CorruptionException.class);
    try (WriteAheadLog log = open(RecoveryMode.SKIP_CORRUPT)) {
      assertThat(log.recovery().records()).isEqualTo(2);
      assertThat(log.recovery().corruption()).isNotNull();
    }
  }

  @Test
  void skippingCorruptionLeavesAHealthyLogHealthy() {
    appendAndGetKilled(RecoveryMode.POINT_IN_TIME);
    appendAndGetKilled(RecoveryMode.SKIP_CORRUPT);

    try (WriteAheadLog log = open(RecoveryMode.POINT_IN_TIME)) {
      assertThat(log.recovery().corruption()).isNull();
      assertThat(log.recovery().records()).isEqualTo(2);
    }
  }

  /** If it were taken as a segment number, the position would release every unread segment. */
  @Test
  void releaseRejectsAPosition() {
    try (WriteAheadLog log = open(RecoveryMode.POINT_IN_TIME)) {
      assertThatThrownBy(() -> log.release(log.written()))
          .hasMessageContaining("LogPosition.segment");
    }
  }

  @Test
  void closedLogThatHasLostItsEndIsCorrupt() throws IOException {
    try (WriteAheadLog log = open(RecoveryMode.POINT_IN_TIME)) {
      log.sync(log.append(new byte[1_000]));
    }
    Path segment = disk.getPath("/log/000001.log");
    Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), 500));

    assertThatThrownBy(() -> open(RecoveryMode.POINT_IN_TIME))
        .isInstanceOf(CorruptionException.class);
  }

  @Test
  void recordsThatARecoveryMadeDurableCannotDisappear() throws IOException {
    open(RecoveryMode.POINT_IN_TIME).append(new byte[10]);
    disk = disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(1));
    try (WriteAheadLog log = open(RecoveryMode.POINT_IN_TIME)) {
      assertThat(log.recovery().records()).isOne();
    }
    Files.delete(disk.getPath("/log/000001.log"));
    Files.deleteIfExists(disk.getPath("/log/000002.log"));

    assertThatThrownBy(() -> open(RecoveryMode.POINT_IN_TIME))
        .isInstanceOf(CorruptionException.class);
  }
}

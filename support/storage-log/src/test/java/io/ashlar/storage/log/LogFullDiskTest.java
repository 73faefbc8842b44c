package io.ashlar.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log on a full disk opens, and frees space when records are released. */
class LogFullDiskTest extends StandaloneLogFixture {
  /** The space between the two copies in the control file, which no record can use. */
  private static final long CONTROL_GAP = 4_096 - 28;

  private static final long CAPACITY = CONTROL_GAP + 19_500;

  private final Map<String, Long> sizes = new HashMap<>();

  private long used() {
    return sizes.values().stream().mapToLong(Long::longValue).sum();
  }

  /** A write that does not fit takes the rest of the space. */
  private boolean exceedsCapacity(FileOperation operation) {
    String file = operation.path();
    switch (operation.kind()) {
      case WRITE -> {
        long end = operation.position() + operation.length();
        long size = sizes.getOrDefault(file, 0L);
        return sizes.merge(file, Math.min(end, size + CAPACITY - used()), Math::max) < end;
      }
      case TRUNCATE -> sizes.merge(file, operation.position(), Math::min);
      case RENAME -> {
        sizes.put(operation.target(), sizes.getOrDefault(file, 0L));
        sizes.remove(file);
      }
      case DELETE -> sizes.remove(file);
      default -> {}
    }
    return false;
  }

  private static int fill(WriteAheadLog log) {
    for (int records = 0; ; records++) {
      try {
        log.append(new byte[700]);
      } catch (StorageException e) {
        assertThat(e).hasRootCauseMessage("No space left on device");
        return records;
      }
    }
  }

  /** Guards against this pitfall: the way out of a full disk needs disk space. */
  @ParameterizedTest
  @ValueSource(longs = {4_000, LogOptions.NO_ROLLING})
  void releaseFreesSpaceOnAFullDisk(long segmentBytes) {
    disk.inject(FileFault.noSpace(), this::exceedsCapacity);
    LogOptions options = SMALL.withSegmentBytes(segmentBytes);
    try (WriteAheadLog log = open(path, options, 0, RecoveryMode.POINT_IN_TIME)) {
      for (int round = 0; round < 3; round++) {
        assertThat(fill(log)).isGreaterThan(20);

        log.release(log.roll());

        assertThat(used()).isLessThan(CONTROL_GAP + 2_500);
      }
    }
  }

  @Test
  void opensOnAFullDisk() {
    disk.inject(FileFault.noSpace(), this::exceedsCapacity);
    try (WriteAheadLog log = open()) {
      fill(log);
    }
    sizes.put("another program", CAPACITY - used());

    open().close();
    for (int restart = 0; restart < 3; restart++) {
      try (WriteAheadLog log = open()) {
        assertThatThrownBy(() -> log.append(new byte[10])).hasMessageContaining("release records");
      }
    }

    try (WriteAheadLog log = open()) {
      log.release(log.segment());

      assertThat(fill(log)).isGreaterThan(20);
    }
  }

  @Test
  void spareSegmentsAreDeletedWhenTheCurrentSegmentNeedsSpace() {
    disk.inject(FileFault.noSpace(), this::exceedsCapacity);
    try (WriteAheadLog log = open()) {
      log.append(new byte[15_000]);
      log.release(log.roll());

      assertThat(fill(log)).isGreaterThan(20);
    }
  }
}

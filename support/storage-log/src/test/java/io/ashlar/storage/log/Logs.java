package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.file.StoreDirectory;
import io.ashlar.storage.log.record.LogLayout;
import io.ashlar.storage.log.segment.LogRecovery;
import io.ashlar.storage.log.segment.SegmentedLog;
import io.ashlar.testkit.random.SeededRandom;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Logs whose records are texts. */
public final class Logs {
  private Logs() {}

  public static long append(WriteAheadLog log, String record) {
    return append(Internals.of(log), record);
  }

  public static long append(SegmentedLog log, String record) {
    byte[] bytes = record.getBytes(UTF_8);
    return log.append(bytes, 0, bytes.length);
  }

  /** Returns a length with which the next record ends within a few bytes of the end of a block. */
  public static int lengthToEndOfBlock(WriteAheadLog log, SeededRandom random) {
    int left =
        LogLayout.BLOCK_BYTES - (int) (LogPosition.offset(log.written()) % LogLayout.BLOCK_BYTES);
    int length = left - LogLayout.HEADER_BYTES - random.nextInt(-2, LogLayout.HEADER_BYTES + 3);
    return Math.max(2 * Integer.BYTES, length);
  }

  /** Recovers a log that may be open: nothing in its directory is changed. */
  public static List<String> look(Path directory, long oldest, RecoveryMode mode) {
    return replay(StoreDirectory.readOnly(directory), oldest, mode);
  }

  /** Reads a log, and asserts that it does not even have a torn tail. */
  public static List<String> lookAtIntact(Path directory, long oldest) {
    RecoveryResult result =
        LogRecovery.replay(
            StoreDirectory.readOnly(directory),
            oldest,
            0,
            RecoveryMode.POINT_IN_TIME,
            (bytes, offset, length) -> {});
    assertThat(result.corruption()).isNull();
    return look(directory, oldest, RecoveryMode.POINT_IN_TIME);
  }

  public static List<String> look(Path directory) {
    return look(directory, 1, RecoveryMode.POINT_IN_TIME);
  }

  public static List<String> replay(StoreDirectory directory, long oldest, RecoveryMode mode) {
    List<String> records = new ArrayList<>();
    LogRecovery.replay(
        directory,
        oldest,
        0,
        mode,
        (bytes, offset, length) -> records.add(new String(bytes, offset, length, UTF_8)));
    return records;
  }
}

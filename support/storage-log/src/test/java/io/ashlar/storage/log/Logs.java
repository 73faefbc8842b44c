package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.log.file.StoreDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Logs whose records are texts. */
final class Logs {
  private Logs() {}

  static long append(WriteAheadLog log, String record) {
    byte[] bytes = record.getBytes(UTF_8);
    return log.append(bytes, 0, bytes.length);
  }

  /** Recovers a log that may be open: nothing in its directory is changed. */
  static List<String> look(Path directory, long oldest, RecoveryMode mode) {
    return replay(StoreDirectory.readOnly(directory), oldest, mode);
  }

  static List<String> look(Path directory) {
    return look(directory, 1, RecoveryMode.POINT_IN_TIME);
  }

  static List<String> replay(StoreDirectory directory, long oldest, RecoveryMode mode) {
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

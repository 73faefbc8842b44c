package io.ashlar.benchmarks.suites.log;

import io.ashlar.benchmarks.harness.fork.Conformance;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Checks that a log returns exactly the records that were appended, in their order. */
public final class LogConformance implements Conformance {
  private static final int RECORDS = 60;
  private static final int TIMES = 3;

  /** Creates a check. The child calls it by name. */
  public LogConformance() {}

  @Override
  public void check(String adapter) {
    for (boolean forced : new boolean[] {false, true}) {
      check(adapter, forced);
    }
  }

  private static void check(String adapter, boolean forced) {
    List<byte[]> appended = new ArrayList<>();
    List<byte[]> read = new ArrayList<>();
    try (TemporaryFolder folder = TemporaryFolder.create()) {
      try (LogSubject log = LogSubject.named(adapter)) {
        log.open(folder.path(), forced, (bytes, offset, length) -> read.add(bytes));
        if (!read.isEmpty()) {
          throw new AssertionError(adapter + ": a new log has " + read.size() + " records");
        }
        for (int i = 1; i <= RECORDS; i++) {
          byte[] record = record(i);
          boolean alone = i % 2 == 0;
          if (alone) {
            log.force(record);
          } else {
            log.append(record, TIMES);
          }
          for (int time = 0; time < (alone ? 1 : TIMES); time++) {
            appended.add(record);
          }
        }
      }
      try (LogSubject log = LogSubject.named(adapter)) {
        log.open(
            folder.path(),
            forced,
            (bytes, offset, length) ->
                read.add(Arrays.copyOfRange(bytes, offset, offset + length)));
      }
    }
    if (!Arrays.deepEquals(appended.toArray(), read.toArray())) {
      throw new AssertionError(
          adapter
              + ": "
              + read.size()
              + " records read are not the "
              + appended.size()
              + " appended");
    }
  }

  /** Returns a record that differs from its neighbours and does not begin with a zero. */
  static byte[] record(int number) {
    byte[] record = new byte[LogSubject.RECORD_BYTES];
    Arrays.fill(record, (byte) number);
    return record;
  }
}

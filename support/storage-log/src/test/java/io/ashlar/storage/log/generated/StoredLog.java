package io.ashlar.storage.log.generated;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.recovery.RecoverableLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The log as {@link io.ashlar.testkit.recovery.WriteAheadLogContract} sees it. */
final class StoredLog implements RecoverableLog {
  private static final int RECORDS_A_SEGMENT = 5;

  private final List<byte[]> recovered = new ArrayList<>();
  private final WriteAheadLog log;
  private int records;
  private long end;

  StoredLog(Path path, LogOptions options) {
    log =
        WriteAheadLog.open(
            path,
            options,
            (bytes, offset, length) ->
                recovered.add(Arrays.copyOfRange(bytes, offset, offset + length)));
  }

  @Override
  public List<byte[]> recovered() {
    return recovered;
  }

  @Override
  public void append(byte[] record) {
    if (records == RECORDS_A_SEGMENT) {
      log.roll();
      records = 0;
    }
    end = log.append(record);
    records++;
  }

  @Override
  public void sync() {
    log.sync(end);
  }

  @Override
  public void recycle() {
    log.release(log.roll());
    records = 0;
  }

  @Override
  public void close() {
    log.close();
  }
}

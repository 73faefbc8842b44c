package io.ashlar.benchmarks.suites.log;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.WriteAheadLog;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Our log. */
public final class AshlarLog implements LogSubject {
  /** The log requires that one thread at a time appends. */
  private final ReentrantLock appending = new ReentrantLock();

  private @Nullable WriteAheadLog opened; // set once, before any other call

  /** Creates a log that is not open yet. */
  public AshlarLog() {}

  @Override
  public void open(Path folder, boolean forced, Reader reader) {
    opened =
        WriteAheadLog.open(
            folder, forced ? LogOptions.synced() : LogOptions.buffered(), reader::read);
  }

  private WriteAheadLog log() {
    return Objects.requireNonNull(opened, "not open");
  }

  @Override
  public void append(byte[] record, int times) {
    WriteAheadLog log = log();
    for (int i = 0; i < times; i++) {
      log.append(record);
    }
  }

  @Override
  public void force(byte[] record) {
    WriteAheadLog log = log();
    long position;
    appending.lock();
    try {
      position = log.append(record);
    } finally {
      appending.unlock();
    }
    log.sync(position);
  }

  @Override
  public void release() {
    log().release(log().roll());
  }

  @Override
  public void close() {
    log().close();
  }
}

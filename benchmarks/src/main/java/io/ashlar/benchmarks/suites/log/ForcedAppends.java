package io.ashlar.benchmarks.suites.log;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * Times appends that are fsynced to disk, and compares them with a plain file.
 *
 * <p>The time of an fsync depends on what else uses the disk and the processors. Between two
 * processes it changes by much more than two logs differ. The log and the file therefore take turns
 * in one process, record by record, and the log's median is given as a multiple of the file's.
 */
public final class ForcedAppends implements Counting {
  /** The median relative to that of a {@link RawFile}. */
  static final String TIMES_PLAIN = "times-plain-file";

  static final String MEDIAN = "median";

  /**
   * Enough for the JIT compiler. Records that are not fsynced take no time to wait for the disk.
   */
  private static final int UNFORCED_BATCHES = 50;

  private static final int BATCH = 1000;
  private static final long WARM_UP = TimeUnit.MILLISECONDS.toNanos(1500);
  private static final long COUNTED = TimeUnit.MILLISECONDS.toNanos(1500);
  private static final double NANOS_PER_MICRO = 1e3;
  private static final byte[] RECORD = LogConformance.record(1);

  private final long warmUp;
  private final long counted;

  /** Creates a count. The child calls it by name. */
  public ForcedAppends() {
    this(WARM_UP, COUNTED);
  }

  ForcedAppends(long warmUp, long counted) {
    this.warmUp = warmUp;
    this.counted = counted;
  }

  @Override
  public Map<String, Double> count(String adapter) throws IOException {
    try (TemporaryFolder folder = TemporaryFolder.create();
        LogSubject log = opened(LogSubject.named(adapter), folder.path().resolve("log"));
        LogSubject plain = opened(new RawFile(), folder.path().resolve("plain"))) {
      for (int i = 0; i < UNFORCED_BATCHES; i++) {
        log.append(RECORD, BATCH);
        plain.append(RECORD, BATCH);
      }
      takeTurns(log, plain, warmUp);
      return takeTurns(log, plain, counted);
    }
  }

  private static LogSubject opened(LogSubject log, Path folder) throws IOException {
    log.open(Files.createDirectory(folder), true, (bytes, offset, length) -> {});
    return log;
  }

  private static Map<String, Double> takeTurns(LogSubject log, LogSubject plain, long length) {
    Histogram logTimes = new Histogram(3);
    Histogram plainTimes = new Histogram(3);
    long start = System.nanoTime();
    do {
      logTimes.recordValue(force(log));
      plainTimes.recordValue(force(plain));
    } while (System.nanoTime() - start < length);
    double median = logTimes.getValueAtPercentile(50);
    return Map.of(
        TIMES_PLAIN,
        median / plainTimes.getValueAtPercentile(50),
        MEDIAN,
        median / NANOS_PER_MICRO);
  }

  private static long force(LogSubject log) {
    long start = System.nanoTime();
    log.force(RECORD);
    return System.nanoTime() - start;
  }
}

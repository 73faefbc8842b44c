package io.ashlar.benchmarks.suites.log;

import io.ashlar.benchmarks.harness.fork.TemporaryFolder;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures a write-ahead log. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LogBenchmark {
  private static final int BATCH = 1000;
  private static final int BATCHES_KEPT = 500;
  private static final int REPLAYED = 200_000;
  private static final byte[] RECORD = LogConformance.record(1);

  /** A log that is open while it is measured. */
  @State(Scope.Benchmark)
  public static class Opened {
    /** Class name of the adapter. */
    @Param("io.ashlar.benchmarks.suites.log.AshlarLog")
    public String adapter = "";

    /** Whether records are fsynced to disk. */
    @Param("false")
    public boolean forced;

    private final TemporaryFolder folder = TemporaryFolder.create();
    private @Nullable LogSubject opened; // set once, before any measurement
    private int batches;

    /** Opens the log. */
    @Setup
    public void open() {
      LogSubject log = LogSubject.named(adapter);
      log.open(folder.path(), forced, (bytes, offset, length) -> {});
      opened = log;
    }

    private LogSubject log() {
      return Objects.requireNonNull(opened, "not open");
    }

    /** Closes the log and deletes its files. */
    @TearDown
    public void delete() {
      log().close();
      folder.close();
    }
  }

  /** Appends a record, and from time to time frees the space of the old ones. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public void append(Opened state) {
    LogSubject log = state.log();
    log.append(RECORD, BATCH);
    if (++state.batches % BATCHES_KEPT == 0) {
      log.release();
    }
  }

  /** Appends a record and fsyncs it to disk. */
  @Benchmark
  public void force(Opened state) {
    state.log().force(RECORD);
  }

  /** A closed log with records. */
  @State(Scope.Benchmark)
  public static class Written {
    /** Class name of the adapter. */
    @Param("io.ashlar.benchmarks.suites.log.AshlarLog")
    public String adapter = "";

    private final TemporaryFolder folder = TemporaryFolder.create();

    /** Writes the records. */
    @Setup
    public void write() {
      try (LogSubject log = LogSubject.named(adapter)) {
        log.open(folder.path(), false, (bytes, offset, length) -> {});
        for (int i = 0; i < REPLAYED; i += BATCH) {
          log.append(RECORD, BATCH);
        }
      }
    }

    /** Deletes the files. */
    @TearDown
    public void delete() {
      folder.close();
    }
  }

  /** Opens a log, reads one of its records, and closes it. */
  @Benchmark
  @OperationsPerInvocation(REPLAYED)
  public long replay(Written state) {
    long[] read = new long[1];
    try (LogSubject log = LogSubject.named(state.adapter)) {
      log.open(
          state.folder.path(), false, (bytes, offset, length) -> read[0] += bytes[offset] * length);
    }
    if (read[0] != (long) REPLAYED * LogSubject.RECORD_BYTES) {
      throw new AssertionError(read[0] + " bytes, must be those of " + REPLAYED + " records");
    }
    return read[0];
  }
}

package io.ashlar.benchmarks.suites.testkit;

import java.io.IOException;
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

/**
 * Measures the instruments per operation. An invocation is a whole {@link Work}. Its time is
 * divided by a fixed number of operations. If the instrument has counted another number, the fork
 * ends.
 */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class TestkitBenchmark {
  private static final String PACKAGE = "io.ashlar.benchmarks.suites.testkit.";

  /** The simulation's network. */
  @State(Scope.Benchmark)
  public static class Network {
    /** Class name of the work. */
    @Param(PACKAGE + "MessageRing")
    public String adapter = "";

    @Nullable Work work;

    /** Creates the work. */
    @Setup
    public void begin() {
      work = Work.named(adapter);
    }
  }

  /** The crash file system. */
  @State(Scope.Benchmark)
  public static class Disk {
    /** Class name of the work. */
    @Param({PACKAGE + "CrashFiles", PACKAGE + "CrashFilesWithImages"})
    public String adapter = "";

    @Nullable Work work;

    /** Creates the work. */
    @Setup
    public void begin() {
      work = Work.named(adapter);
    }
  }

  /** The linearizability checker. */
  @State(Scope.Benchmark)
  public static class Checker {
    /** Class name of the work. */
    @Param(PACKAGE + "LongHistory")
    public String adapter = "";

    @Nullable Work work;

    /** Creates the work and the history to be checked. */
    @Setup
    public void begin() {
      work = Work.named(adapter);
    }
  }

  /** One message, from sending to delivery, with its trace. */
  @Benchmark
  @OperationsPerInvocation(MessageRing.MESSAGES)
  public long messages(Network state) throws IOException {
    return done(state.work, MessageRing.MESSAGES);
  }

  /** One operation on the crash file system. */
  @Benchmark
  @OperationsPerInvocation(StorageMix.OPERATIONS)
  public long crashFiles(Disk state) throws IOException {
    return done(state.work, StorageMix.OPERATIONS);
  }

  /** One checked operation of a history. */
  @Benchmark
  @OperationsPerInvocation(LongHistory.OPERATIONS)
  public long history(Checker state) throws IOException {
    return done(state.work, LongHistory.OPERATIONS);
  }

  private static long done(@Nullable Work work, int divisor) throws IOException {
    long operations = Objects.requireNonNull(work).run();
    if (operations != divisor) {
      throw new IllegalStateException("operations=" + operations + ", must be " + divisor);
    }
    return operations;
  }
}

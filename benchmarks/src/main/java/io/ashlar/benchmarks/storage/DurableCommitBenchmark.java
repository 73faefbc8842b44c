package io.ashlar.benchmarks.storage;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Commits that overwrite one random entry and wait for an fsync, with 64 MiB of memory. The
 * measurement is long enough to include the B+tree's checkpoints.
 *
 * <p>Add {@code -t 16 -si false} to let commits share an fsync. JMH adds up the rates of its
 * threads, and the second option makes them all start their clocks together. Without it, a thread
 * that starves on an unfair lock starts late, and the sum can exceed what the disk can do.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 2, time = 2)
@Measurement(iterations = 5, time = 2)
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class DurableCommitBenchmark extends StoreBenchmark {
  @Param({"btree", "lsm", "je", "lmdb", "rocksdb", "sqlite", "fsync"})
  public String library;

  @Param("100000")
  public int entries;

  @Setup
  public void fill() throws Exception {
    filled = new FilledStore(library, entries, true, 64);
  }

  @Benchmark
  public void commit() throws Exception {
    filled.commit(filled.randomEntry());
  }
}

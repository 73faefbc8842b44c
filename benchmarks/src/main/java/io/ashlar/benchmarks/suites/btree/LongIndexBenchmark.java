package io.ashlar.benchmarks.suites.btree;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Measures lookups in a map of a million primitive numbers. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@State(Scope.Benchmark)
public class LongIndexBenchmark {
  /** Class name of the adapter. */
  @Param("io.ashlar.benchmarks.suites.btree.LongIndex$Ashlar")
  public String adapter = "";

  /** Null until the only adapter on the class path is known; no other can be loaded. */
  private @Nullable LongIndex index;

  /** Fills the index. */
  @Setup
  public void fill() {
    LongIndex filled = LongIndex.named(adapter);
    for (int i = 1; i <= Numbers.ENTRIES; i++) {
      filled.put(Numbers.of(i), i);
    }
    index = filled;
  }

  /** Gets the values of present keys in random order. */
  @Benchmark
  public long get(IndexBenchmark.Requests requests) {
    return Objects.requireNonNull(index).get(requests.nextNumber());
  }
}

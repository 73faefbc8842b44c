package io.ashlar.benchmarks.suites.capacity;

import io.ashlar.capacity.scalability.LoadPoint;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;

/** Measures the fit of a load test. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class CapacityBenchmark {

  /** The measurements. */
  @State(Scope.Benchmark)
  public static class Measured {
    /** Class name of the work. */
    @Param("io.ashlar.benchmarks.suites.capacity.CapacityWork")
    public String adapter = "";

    final List<LoadPoint> points = CapacityWork.loadTest();
  }

  /** Fits three laws to 32 points, chooses one and computes its intervals. */
  @Benchmark
  public double fit(Measured state) {
    return CapacityWork.fit(state.points);
  }
}

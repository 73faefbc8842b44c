package io.ashlar.benchmarks.suites.spring;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** Measures a call of an annotated method through its proxy. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@State(Scope.Benchmark)
@SuppressWarnings("NullAway.Init") // set up by JMH
public class SpringBenchmark {
  private static final int KEYS = 1024;

  /** Class name of the adapter. */
  @Param("io.ashlar.benchmarks.suites.spring.AshlarStarter$Caching")
  public String adapter = "";

  private final Integer[] keys = IntStream.range(0, KEYS).boxed().toArray(Integer[]::new);
  private SpringSubject subject;
  private SpringSubject.Lookup lookup;
  private int next;

  /** Starts the application, and fills its cache if it has one. */
  @Setup
  public void start() {
    subject = SpringSubject.named(adapter);
    lookup = subject.start();
    for (Integer key : keys) {
      lookup.find(key);
    }
  }

  /** Makes a call that succeeds, or hits the cache. */
  @Benchmark
  public String call() {
    return lookup.find(keys[next++ & (KEYS - 1)]);
  }

  /** Stops the application. */
  @TearDown
  public void stop() {
    subject.close();
  }
}

package io.ashlar.benchmarks.loadbalancer;

import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * A choice among 100 servers with Spring Cloud's weights, by the starter's default policy and by
 * Spring's round robin. Spring repeats each server by its weight in a list that it computes while
 * it is read, and its round robin reads half of that list on average.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 4, time = 1)
@Measurement(iterations = 3, time = 1)
@Fork(
    value = 1,
    jvmArgs = {"-Xms1g", "-Xmx1g"})
@SuppressWarnings("NullAway.Init") // JMH sets the parameters and calls the setup methods.
public class WeightedChoiceBenchmark {
  @Param({"ashlar-spring", "spring"})
  public String library;

  /**
   * Whether Spring keeps that list, as with {@code withWeighted().withCaching()}. With {@code
   * configurations=weighted}, it builds a new one for each choice.
   */
  @Param("false")
  public boolean cached;

  private MeasuredBalancer balancer;

  @Setup
  public void create() {
    balancer = MeasuredBalancer.weighted(library, 100, cached);
  }

  @Benchmark
  public Object choose() {
    return balancer.choose();
  }
}

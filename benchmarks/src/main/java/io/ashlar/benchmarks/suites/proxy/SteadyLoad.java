package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.load.ServerProcess;
import io.ashlar.benchmarks.harness.load.generator.Arrivals;
import io.ashlar.benchmarks.harness.load.generator.ClosedLoop;
import io.ashlar.benchmarks.harness.load.generator.Generator;
import io.ashlar.benchmarks.harness.load.generator.LoadResult;
import io.ashlar.benchmarks.harness.load.generator.LoadStage;
import io.ashlar.benchmarks.suites.echo.EchoClient;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/**
 * A warm proxy on 64 connections: first as many requests as it can serve, then 10,000 per second.
 */
public final class SteadyLoad implements Counting {
  static final String CPU = "cpu";
  static final String RATE = "rate";
  static final String P99 = "p99";

  private static final int LINES = 64;
  private static final double FIXED_RATE = 10_000;
  private static final long DRAIN_NANOS = 5_000_000_000L;
  private static final long SEED = 33;
  private static final double MICROSECOND = 1e3;

  private final double fixedRate;
  private final Duration longestWarmUp;
  private final Duration measuring;

  /** Called by name. */
  public SteadyLoad() {
    this(FIXED_RATE, Duration.ofMinutes(1), Duration.ofSeconds(4));
  }

  SteadyLoad(double fixedRate, Duration longestWarmUp, Duration measuring) {
    this.fixedRate = fixedRate;
    this.longestWarmUp = longestWarmUp;
    this.measuring = measuring;
  }

  @Override
  public Map<String, Double> count(String program) throws IOException {
    long needed = ProxyProgram.valueOf(program).warmUp().toNanos();
    Duration warmUp = Duration.ofNanos(Math.min(needed, longestWarmUp.toNanos()));
    long nanos = measuring.toNanos();
    try (Origin origin = Origin.start(LINES, measuring.dividedBy(2));
        ServerProcess proxy = ProxyProcess.start(program, origin.port());
        EchoClient client = new EchoClient()) {
      client.open(proxy.address(), LINES);
      ClosedLoop.Result most = ClosedLoop.run(client, LINES, proxy.pid(), warmUp, measuring);
      LoadResult fixed =
          new Generator(client, 0, DRAIN_NANOS)
              .run(new LoadStage(fixedRate, Arrivals.POISSON, SEED, LINES, nanos / 4, nanos));
      return Map.of(
          CPU,
          most.cpuNanosPerRequest() / MICROSECOND,
          RATE,
          most.rate(),
          P99,
          fixed.latency().getValueAtPercentile(99) / MICROSECOND,
          "p50",
          fixed.latency().getValueAtPercentile(50) / MICROSECOND,
          "generator-lag-p99",
          fixed.lag().getValueAtPercentile(99) / MICROSECOND,
          "achieved",
          fixed.achievedRate());
    }
  }
}

package io.ashlar.benchmarks.suites.proxy;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.load.ServerProcess;
import io.ashlar.benchmarks.harness.load.generator.Arrivals;
import io.ashlar.benchmarks.harness.load.generator.Generator;
import io.ashlar.benchmarks.harness.load.generator.LoadResult;
import io.ashlar.benchmarks.harness.load.generator.LoadStage;
import io.ashlar.benchmarks.suites.echo.EchoClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/** 2,000 requests per second in the three seconds after a proxy has served its first one. */
public final class FirstSeconds implements Counting {
  static final String P99 = "p99";
  static final String START = "start";

  private static final int LINES = 64;
  private static final double RATE = 2_000;
  private static final long DRAIN_NANOS = 5_000_000_000L;
  private static final long SEED = 33;
  private static final double MILLISECOND = 1e6;
  private static final double SECOND = 1e9;

  private final Duration measuring;

  /** Called by name. */
  public FirstSeconds() {
    this(Duration.ofSeconds(3));
  }

  FirstSeconds(Duration measuring) {
    this.measuring = measuring;
  }

  @Override
  public Map<String, Double> count(String program) throws IOException {
    try (Origin origin = Origin.start(LINES, measuring)) {
      // The generator is compiled, too, before the proxy starts.
      load(new InetSocketAddress(InetAddress.getLoopbackAddress(), origin.port()));
      long start = System.nanoTime();
      try (ServerProcess proxy = ProxyProcess.start(program, origin.port())) {
        double startSeconds = (System.nanoTime() - start) / SECOND;
        LoadResult result = load(proxy.address());
        return Map.of(
            P99,
            result.latency().getValueAtPercentile(99) / MILLISECOND,
            START,
            startSeconds,
            "generator-lag-p99",
            result.lag().getValueAtPercentile(99) / MILLISECOND);
      }
    }
  }

  private LoadResult load(InetSocketAddress address) throws IOException {
    try (EchoClient client = new EchoClient()) {
      client.open(address, LINES);
      return new Generator(client, 0, DRAIN_NANOS)
          .run(new LoadStage(RATE, Arrivals.POISSON, SEED, LINES, 0, measuring.toNanos()));
    }
  }
}

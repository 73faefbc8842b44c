package io.ashlar.benchmarks.suites.proxy;

import com.sun.management.ThreadMXBean;
import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.benchmarks.harness.load.generator.ClosedLoop;
import io.ashlar.benchmarks.suites.echo.EchoClient;
import io.ashlar.loadbalancer.proxy.ReverseProxy;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;

/** The heap memory that the threads of our proxy allocate for a request, once it is compiled. */
public final class RequestAllocation implements Counting {
  static final String ALLOCATION = "allocation";

  private static final int LINES = 64;
  private static final String THREADS = "ashlar-proxy";

  private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private final Duration warmUp;
  private final Duration measuring;

  /** Called by name. */
  public RequestAllocation() {
    this(Duration.ofSeconds(10), Duration.ofSeconds(2));
  }

  RequestAllocation(Duration warmUp, Duration measuring) {
    this.warmUp = warmUp;
    this.measuring = measuring;
  }

  @Override
  public Map<String, Double> count(String program) throws IOException {
    try (Origin origin = Origin.start(LINES, measuring);
        ReverseProxy proxy = ReverseProxy.start(AshlarProxy.config(0, origin.port()));
        EchoClient client = new EchoClient()) {
      client.open(proxy.address(), LINES);
      ClosedLoop.run(client, LINES, 0, Duration.ZERO, warmUp);
      long before = allocatedBytes();
      ClosedLoop.Result counted = ClosedLoop.run(client, LINES, 0, Duration.ZERO, measuring);
      long bytes = allocatedBytes() - before;
      return Map.of(ALLOCATION, (double) bytes / counted.responses());
    }
  }

  private long allocatedBytes() {
    long[] ids =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith(THREADS))
            .mapToLong(Thread::getId)
            .toArray();
    return Arrays.stream(threads.getThreadAllocatedBytes(ids)).sum();
  }
}

package io.ashlar.benchmarks.suites.rpc;

import io.ashlar.benchmarks.harness.fork.Adapters;
import io.ashlar.benchmarks.harness.fork.Counting;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;

/** The size of a record, and the time to encode and decode it. Each result is checked. */
public final class RoundTrips implements Counting {
  private final long nanos;

  /** Called by name. */
  public RoundTrips() {
    this(Duration.ofMillis(500));
  }

  RoundTrips(Duration counted) {
    this.nanos = counted.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) throws IOException {
    Encoding encoding = Adapters.create(adapter, Encoding.class);
    for (int i = 0; i < 4; i++) {
      double unused = time(encoding);
    }
    return Map.of("time", time(encoding), "size", (double) encoding.encode().length);
  }

  private double time(Encoding encoding) throws IOException {
    long start = System.nanoTime();
    long count = 0;
    do {
      if (encoding.decode(encoding.encode()) != Schema.SAMPLE.fields().size()) {
        throw new AssertionError("the record has changed");
      }
      count++;
    } while (System.nanoTime() - start < nanos);
    return (double) (System.nanoTime() - start) / count;
  }
}

package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.Map;
import org.openjdk.jol.info.GraphLayout;

/**
 * Measures the bytes of one more circuit breaker by walking object graphs with JOL: the size of
 * several breakers together, without that of the first one. So the result contains nothing that all
 * of them share, such as a clock, a common configuration or a timer. Each breaker has made calls,
 * so objects that are created on first use are included.
 */
public final class BreakerFootprint implements Counting {
  static final String BYTES = "bytes";

  private static final int MORE = 100;
  private static final int CALLS = 2 * Settings.WINDOW_CALLS;

  /** Creates a count. The child calls it by name. */
  public BreakerFootprint() {}

  @Override
  public Map<String, Double> count(String adapter) {
    Guard guard = Guard.named(adapter);
    Object[] all = new Object[1 + MORE];
    for (int i = 0; i < all.length; i++) {
      all[i] = used(guard);
    }
    long first = GraphLayout.parseInstance(all[0]).totalSize();
    long together = GraphLayout.parseInstance(all).totalSize();
    return Map.of(BYTES, (double) (together - first) / MORE);
  }

  private static Object used(Guard guard) {
    Guard.Guarded guarded = guard.around(() -> "done");
    for (int i = 0; i < CALLS; i++) {
      String unused = guarded.call().get();
    }
    return guarded.mechanism();
  }
}

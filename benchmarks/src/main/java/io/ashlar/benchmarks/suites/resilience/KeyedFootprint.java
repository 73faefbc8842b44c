package io.ashlar.benchmarks.suites.resilience;

import io.ashlar.benchmarks.harness.fork.Counting;
import java.util.Map;
import org.openjdk.jol.info.GraphLayout;

/**
 * Measures with JOL how many bytes per key a limiter for many keys takes when all keys are in use.
 */
public final class KeyedFootprint implements Counting {
  static final String BYTES = "bytes-per-key";

  /**
   * A tenth of the timed number, because JOL keeps a record of every object that it visits. Tests
   * set a quarter of that, for which the tables are as full.
   */
  static final int KEYS = Integer.getInteger("ashlar.keyed.keys", Keyed.KEYS / 10);

  /** Creates a count. The child calls it by name. */
  public KeyedFootprint() {}

  @Override
  public Map<String, Double> count(String adapter) {
    Keyed.Limited limited = Keyed.named(adapter).plenty(KEYS);
    for (int number = 0; number < KEYS; number++) {
      if (!limited.tryAcquire().test(Keyed.key(number))) {
        throw new IllegalStateException("permit rejected, must be granted");
      }
    }
    long bytes = GraphLayout.parseInstance(limited.mechanism()).totalSize();
    return Map.of(BYTES, (double) bytes / KEYS);
  }
}

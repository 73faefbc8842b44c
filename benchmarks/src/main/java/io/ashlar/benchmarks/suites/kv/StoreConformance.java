package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Conformance;
import java.util.Arrays;

/** Checks that each node returns what was written at another one, also if the value is replaced. */
public final class StoreConformance implements Conformance {
  private static final int CHECKED = 300;

  /** Called by name. */
  public StoreConformance() {}

  @Override
  public void check(String adapter) {
    start(adapter).close();
  }

  /** Starts a cluster and checks it. */
  static LocalCluster start(String adapter) {
    LocalCluster cluster = LocalCluster.start(adapter);
    try {
      check(adapter, cluster);
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Checks entries that {@link LoopFigures#fill} has written. */
  static void checkFilled(String adapter, StoreNode reader) {
    for (int number = 0; number < CHECKED; number++) {
      check(adapter, reader, number, Entries.value(number));
    }
  }

  private static void check(String adapter, LocalCluster cluster) {
    for (int shift = 0; shift < 2; shift++) {
      for (int number = 0; number < CHECKED; number++) {
        StoreNode writer = cluster.nodes().get(number % cluster.nodes().size());
        writer.put(Entries.key(number), Entries.value(number + shift)).join();
      }
      for (int number = 0; number < CHECKED; number++) {
        StoreNode reader = cluster.nodes().get((number + 1) % cluster.nodes().size());
        check(adapter, reader, number, Entries.value(number + shift));
      }
    }
    cluster.first().putAndWait(Entries.key(0), Entries.value(0));
    check(adapter, cluster.first(), 0, Entries.value(0));
  }

  private static void check(String adapter, StoreNode reader, int number, byte[] expected) {
    byte[] key = Entries.key(number);
    if (!Arrays.equals(reader.get(key).join(), expected)
        || !Arrays.equals(reader.getAndWait(key), expected)) {
      throw new AssertionError(adapter + " does not return the value of entry " + number);
    }
  }
}

package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.KvNode;
import java.util.Map;

/** The bytes and the time from the start of a node that has missed 1,000 writes until it serves. */
public final class CatchUpCost implements Counting {
  static final String BYTES = "bytes";
  static final String TIME = "time";

  private static final int MISSED = 1_000;

  private final int keys;

  /** Called by name. */
  public CatchUpCost() {
    this(5_000_000);
  }

  /** Creates a count with fewer keys, for tests. */
  CatchUpCost(int keys) {
    this.keys = keys;
  }

  @Override
  public Map<String, Double> count(String adapter) {
    try (Transfers cluster = new Transfers(keys)) {
      cluster.nodes.remove(2).close();
      for (int i = 0; i < MISSED; i++) {
        cluster.bucket.put(Transfers.key((long) i * keys / MISSED), cluster.value());
      }
      double before = cluster.bytes();
      long start = System.nanoTime();
      KvNode returned = cluster.start(2);
      cluster.nodes.add(returned);
      AshlarStore.await(returned::isReadable);
      Map<String, Double> figures =
          Map.of(TIME, (System.nanoTime() - start) / 1e9, BYTES, (cluster.bytes() - before) / 1e6);
      // The node may have caught up from the second one before the first has connected with it.
      AshlarStore.await(() -> cluster.nodes.get(0).status().isHealthy());
      for (int i = 0; i < MISSED; i++) {
        Explanation replicas = cluster.bucket.explain(Transfers.key((long) i * keys / MISSED));
        if (!replicas.replicas().stream()
            .allMatch(replica -> replica.state().equals("is current"))) {
          throw new AssertionError("a write was not copied: " + replicas);
        }
      }
      return figures;
    }
  }
}

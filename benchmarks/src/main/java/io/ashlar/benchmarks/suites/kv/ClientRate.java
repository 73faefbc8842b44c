package io.ashlar.benchmarks.suites.kv;

import io.ashlar.benchmarks.harness.fork.Counting;
import io.ashlar.testkit.process.ChildJvm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Calls a second of a client that holds no data, half of them puts, to nodes in three processes.
 */
public final class ClientRate implements Counting {
  static final String MIXED = "mixed-64";

  private final long second;

  /** Called by name. */
  public ClientRate() {
    this(Duration.ofSeconds(1));
  }

  /** Creates a count with another unit of its durations, for tests. */
  ClientRate(Duration second) {
    this.second = second.toNanos();
  }

  @Override
  public Map<String, Double> count(String adapter) {
    List<Integer> ports = LocalCluster.freePorts();
    List<ChildJvm> nodes = new ArrayList<>();
    try {
      for (int index = 0; index < ports.size(); index++) {
        nodes.add(NodeMain.start(adapter, index, ports));
      }
      try (StoreNode client = StoreSystem.named(adapter).connect(ports)) {
        client.awaitAll();
        LoopFigures.fill(client);
        StoreConformance.checkFilled(adapter, client);
        return Map.of(MIXED, LoopFigures.rate(client, Request.MIXED, 12 * second, 3 * second / 2));
      }
    } finally {
      nodes.forEach(ChildJvm::close);
    }
  }
}

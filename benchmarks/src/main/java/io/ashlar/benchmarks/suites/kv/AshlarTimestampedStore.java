package io.ashlar.benchmarks.suites.kv;

import io.ashlar.kv.KvNode;
import java.util.List;

/** Ashlar in memory, with a bucket in which the last write wins. */
public final class AshlarTimestampedStore implements StoreSystem {
  /** Called by name. */
  public AshlarTimestampedStore() {}

  @Override
  public StoreNode start(int index, List<Integer> ports) {
    return AshlarStore.Node.of(
        KvNode.builder(AshlarStore.cluster(index, ports)).build(),
        "entries",
        AshlarStore.LAST_WRITE_WINS);
  }
}

package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.storage.Shard;
import io.ashlar.testkit.simulation.CrashKind;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A simulated cluster that takes many inputs of a fuzzer, because forming one for each is too slow.
 */
final class FuzzedCluster {
  private static final int INPUTS_PER_CLUSTER = 300;

  private final Consumer<Scripts> setup;
  private @Nullable Scripts cluster;
  private int inputs;

  FuzzedCluster(Consumer<Scripts> setup) {
    this.setup = setup;
  }

  /** Returns the cluster for the next input. */
  Scripts next() {
    if (++inputs == INPUTS_PER_CLUSTER) {
      checkAndRelease();
    }
    if (cluster == null) {
      cluster = Scripts.form(BucketStorage.MEMORY, Scripts.PARTITIONS);
      setup.accept(cluster);
    }
    return cluster;
  }

  /** Checks that a node can copy whatever the inputs have stored. */
  void checkAndRelease() {
    Scripts used = cluster;
    cluster = null;
    inputs = 0;
    if (used != null) {
      try {
        used.restart("n1", CrashKind.PROCESS_KILL);
        used.nodes.await("all agree", used.nodes::haveConverged);
        Map<String, Set<String>> copies = new TreeMap<>();
        used.nodes
            .members()
            .forEach(
                node -> used.nodes.server(node).shards().forEach(shard -> addCells(shard, copies)));
        assertThat(copies)
            .allSatisfy((key, cells) -> assertThat(cells).as("the copies of " + key).hasSize(1));
      } finally {
        used.nodes.release();
      }
    }
  }

  /** Reads the cells themselves, because equal trees would not reveal a fault of the trees. */
  private static void addCells(Shard shard, Map<String, Set<String>> copies) {
    HexFormat hex = HexFormat.of();
    shard.scan(
        shard.prefix,
        (key, cell) -> {
          copies
              .computeIfAbsent(hex.formatHex(key), unused -> new HashSet<>())
              .add(hex.formatHex(cell.toByteArray()));
          return true;
        });
  }
}

package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.node.Server;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.storage.MerkleTree;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Looks at the cells that nodes hold, between two events. Keys and values are strings. */
public final class StoredCells {
  private static final Format<Object> TEXT = CompactCodec.ofDefaults().format((Type) String.class);

  private StoredCells() {}

  static byte[] keyOf(Topology topology, String bucket, String key) {
    return KeyLayout.of(topology.bucket(bucket).id(), topology.partitions(), TEXT.encode(key));
  }

  public static ReplicaSet replicasOf(Topology topology, String bucket, String key) {
    return topology
        .tableOf(topology.bucket(bucket))
        .get(KeyLayout.partition(keyOf(topology, bucket, key)));
  }

  static @Nullable Cell cellOf(Server server, byte[] key) {
    for (Shard shard : server.shards()) {
      if (Arrays.equals(shard.prefix, 0, KeyLayout.PREFIX_SIZE, key, 0, KeyLayout.PREFIX_SIZE)) {
        return shard.get(key);
      }
    }
    return null;
  }

  /** Returns the cell that a disk would have after a power loss at this moment. */
  static @Nullable Cell durableCellOf(CrashFileSystem disk, byte[] key) {
    Path image = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(0)).getPath("/data/kv");
    LsmOptions options =
        LsmOptions.builder().executor(Runnable::run).reserveBytes(0).memTableBytes(1 << 18).build();
    try (LsmStore store = LsmStore.open(image, options)) {
      byte[] bytes = store.get(key);
      return bytes == null ? null : Cell.of(bytes);
    }
  }

  static List<String> valuesOf(@Nullable Cell cell) {
    if (cell == null || cell.isTombstone()) {
      return List.of();
    }
    Collection<byte[]> payloads =
        cell.hasSiblings() ? SiblingSet.of(cell).values() : List.of(Fields.rest(cell.payload()));
    return payloads.stream()
        .map(payload -> (String) TEXT.decode(Arrays.copyOfRange(payload, 1, payload.length)))
        .toList();
  }

  /**
   * Checks that the replicas of each shard have equal cells, which their trees and counts describe.
   */
  static void requireEqualReplicas(Collection<Server> servers) {
    Map<String, List<Integer>> contents = new HashMap<>();
    for (Server server : servers) {
      for (Shard shard : server.shards()) {
        List<Integer> content = checkedContentOf(shard);
        assertThat(
                content.equals(
                    contents.computeIfAbsent(Arrays.toString(shard.prefix), unused -> content)))
            .as("whether replicas with one root have the same cells")
            .isTrue();
      }
    }
  }

  private static List<Integer> checkedContentOf(Shard shard) {
    List<Integer> values = new ArrayList<>();
    long[] root = {0};
    long[] tombstones = {0};
    shard.scan(
        shard.prefix,
        (key, cell) -> {
          root[0] += MerkleTree.hash(key, cell);
          tombstones[0] += cell.isTombstone() ? 1 : 0;
          assertThat(cell.counter()).as("a counter of a shard").isLessThanOrEqualTo(shard.high());
          assertThat(Arrays.equals(cell.toByteArray(), shard.get(key).toByteArray()))
              .as("whether a lookup and a scan agree")
              .isTrue();
          return values.add(Arrays.hashCode(key) + Arrays.hashCode(cell.toByteArray()));
        });
    assertThat(List.of(shard.tree.root(), shard.tombstones(), shard.values()))
        .as("the root, the tombstones and the values of a shard")
        .containsExactly(root[0], tombstones[0], values.size() - tombstones[0]);
    return values;
  }
}

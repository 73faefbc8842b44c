package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.Consistency;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.Versions;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.kv.node.Server;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Progress;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A bucket whose keys are written once and never again, because a rewrite would hide a loss.
 *
 * <p>After every event of the simulation, this class checks the purge floor invariant: a shard
 * whose floor has passed the initial writes holds exactly the values that were not deleted. That
 * applies to every shard, including those of nodes that are still copying.
 */
final class ColdKeys {
  static final String INVARIANT = "a shard has every value below its purge floor";
  static final String BUCKET = "cold";
  private static final int BATCH = 500;

  /** Longer than a run, and shorter than the error of a wrong clock. */
  private static final Duration TIME_TO_LIVE = Duration.ofMinutes(50);

  /** The shards of one node, which change only with its layout. */
  private record NodeShards(Server server, long layout, long incarnation, List<Shard> shards) {}

  private final Simulation simulation;
  private final SimulatedNodes nodes;
  private final SwarmConfiguration configuration;
  private final Map<String, NodeShards> shardsByNode = new HashMap<>();

  /** For each partition: the last counter of the initial writes, and the number of values. */
  private final long[] lastCounters;

  private final long[] valueCounts;

  /** Opened once, in the client, which never crashes. */
  private @Nullable Bucket<Integer, String> bucket;

  private @Nullable SiblingBucket<Integer, String> siblings;

  ColdKeys(Simulation simulation, SimulatedNodes nodes, SwarmConfiguration configuration) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.configuration = configuration;
    this.lastCounters = new long[configuration.partitions()];
    this.valueCounts = new long[configuration.partitions()];
  }

  void write() {
    forEachKey(this::put);
    nodes.await("the cold keys are on all replicas", nodes::haveConverged);
  }

  /** Deletes every fourth key, which raises the purge floors, and starts to check the invariant. */
  void deleteSomeAndWatch() {
    forEachKey(
        (at, key) -> isDeleted(key) ? delete(at, key) : CompletableFuture.completedFuture(null));
    nodes.await("the deletions are on all replicas", nodes::haveConverged);
    for (Server server : nodes.servers().values()) {
      for (Shard shard : coldShards(server)) {
        int partition = KeyLayout.partition(shard.prefix);
        lastCounters[partition] = shard.high();
        valueCounts[partition] = shard.values();
      }
    }
    simulation.always(INVARIANT, this::holdsInvariant);
  }

  /** Reads every key through the API. */
  void check() {
    List<Integer> wrong = new ArrayList<>();
    forEachKey((at, key) ->
        get(at, key)
            .thenAccept(values -> {
              if (!values.equals(isDeleted(key) ? List.of() : List.of(valueOf(key)))) {
                wrong.add(key);
              }
            }));
    assertThat(wrong).as("cold keys that are lost or revived").isEmpty();
  }

  private boolean holdsInvariant() {
    for (Map.Entry<String, Server> node : nodes.servers().entrySet()) {
      for (Shard shard : cachedShards(node.getKey(), node.getValue())) {
        int partition = KeyLayout.partition(shard.prefix);
        if (shard.purged() >= lastCounters[partition] && shard.values() != valueCounts[partition]) {
          return false;
        }
      }
    }
    return true;
  }

  private List<Shard> cachedShards(String name, Server server) {
    Progress progress = server.progress();
    NodeShards cached = shardsByNode.get(name);
    if (cached == null
        || !cached.server.equals(server)
        || cached.layout != progress.layout()
        || cached.incarnation != progress.incarnation()) {
      cached =
          new NodeShards(server, progress.layout(), progress.incarnation(), coldShards(server));
      shardsByNode.put(name, cached);
    }
    return cached.shards;
  }

  private static List<Shard> coldShards(Server server) {
    BucketDefinition bucket = server.topology().bucket(BUCKET);
    return server.shards().stream()
        .filter(shard -> bucket != null && KeyLayout.bucket(shard.prefix) == bucket.id())
        .toList();
  }

  private void forEachKey(BiFunction<Incarnation, Integer, CompletableFuture<?>> call) {
    for (int first = 0; first < configuration.coldKeys(); first += BATCH) {
      IntStream keys = IntStream.range(first, Math.min(configuration.coldKeys(), first + BATCH));
      nodes
          .call(
              SimulatedNodes.CLIENT,
              at ->
                  CompletableFuture.allOf(
                      keys.mapToObj(key -> call.apply(at, key))
                          .toArray(CompletableFuture<?>[]::new)))
          .join();
    }
  }

  private static boolean isDeleted(int key) {
    return key % 4 == 0;
  }

  private String valueOf(int key) {
    return key + "v".repeat(configuration.valueBytes());
  }

  private CompletableFuture<?> put(Incarnation at, int key) {
    if (configuration.coldModel() == Model.SIBLINGS) {
      return siblings(at).putAsync(key, valueOf(key), siblings(at).emptyContext(key));
    }
    return key % 3 == 0
        ? bucket(at).putAsync(key, valueOf(key), TIME_TO_LIVE)
        : bucket(at).putAsync(key, valueOf(key));
  }

  private CompletableFuture<?> delete(Incarnation at, int key) {
    return configuration.coldModel() == Model.SIBLINGS
        ? siblings(at)
            .getAsync(key)
            .thenCompose(read -> siblings(at).deleteAsync(key, read.context()))
        : bucket(at).deleteAsync(key);
  }

  private CompletableFuture<List<String>> get(Incarnation at, int key) {
    return configuration.coldModel() == Model.SIBLINGS
        ? siblings(at).getAsync(key).thenApply(Versions::values)
        : bucket(at).getAsync(key).thenApply(value -> Stream.ofNullable(value).toList());
  }

  private Bucket<Integer, String> bucket(Incarnation at) {
    if (bucket == null && configuration.coldModel() == Model.CONDITIONAL) {
      bucket = at.store().conditionalBucket(BUCKET, Integer.class, String.class, options());
    } else if (bucket == null) {
      bucket =
          at.store()
              .bucket(
                  BUCKET,
                  Integer.class,
                  String.class,
                  options().withConsistency(Consistency.valueOf(configuration.coldModel().name())));
    }
    return bucket;
  }

  private SiblingBucket<Integer, String> siblings(Incarnation at) {
    if (siblings == null) {
      siblings = at.store().siblingBucket(BUCKET, Integer.class, String.class, options());
    }
    return siblings;
  }

  private BucketOptions options() {
    return BucketOptions.ofDefaults().withStorage(configuration.storage());
  }
}

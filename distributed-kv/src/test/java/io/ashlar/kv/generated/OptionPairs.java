package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.Explanation;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.KvStoreBuilder;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Model;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulationCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs buckets with random options in a cluster with other options, and counts their pairs. */
final class OptionPairs {
  /** This many consecutive seeds cover every pair of the cluster's options. */
  static final int SEEDS = 16;

  private static final int BUCKETS = 12;
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(3);

  /** The options of a cluster, each of which has its default or another value. */
  private enum Setting {
    NO_DIRECTORIES,
    ZONES,
    WEIGHTS,
    ONE_PARTITION,
    MAX_CALLS,
    MEMORY_BYTES,
    STORE_MEMORY_BYTES,
    REPAIR_RATE,
    TIMEOUT,
    STARTUP_WAIT,
    MAX_CLOCK_SKEW
  }

  private enum Quorum {
    MAJORITY,
    LEAST,
    ALL;

    int of(Model model, int replicas) {
      return this == ALL
          ? replicas
          : this == LEAST && model != Model.LINEARIZABLE ? 1 : replicas / 2 + 1;
    }
  }

  private record Choice(
      Model model,
      int replicas,
      Quorum read,
      Quorum write,
      BucketStorage storage,
      boolean expires) {
    Stream<String> labels() {
      return Stream.of(
          model.name(),
          "N=" + replicas,
          "R=" + read,
          "W=" + write,
          storage.name(),
          "expires=" + expires);
    }

    boolean isValid(boolean hasDirectories) {
      return !(expires && model == Model.SIBLINGS)
          && (model != Model.CONDITIONAL || (read == Quorum.MAJORITY && write == Quorum.MAJORITY))
          && (hasDirectories || storage == BucketStorage.MEMORY);
    }

    BlockingBucket open(KvStore store, String name) {
      BucketOptions options =
          BucketOptions.ofDefaults().withReplicas(replicas).withStorage(storage);
      options =
          read == Quorum.MAJORITY ? options : options.withReadQuorum(read.of(model, replicas));
      options =
          write == Quorum.MAJORITY ? options : options.withWriteQuorum(write.of(model, replicas));
      return BlockingBucket.open(
          store, name, model, expires ? options.withTimeToLive(TIME_TO_LIVE) : options);
    }
  }

  private final Stage stage;
  private final long seed;

  private OptionPairs(Stage stage) {
    this.stage = stage;
    this.seed = stage.simulation.seed();
  }

  static SimulationCheck check() {
    return Episode.check(stage -> new OptionPairs(stage).run());
  }

  /** Returns all pairs of options that are valid together. */
  static Set<String> all() {
    Set<String> pairs = new HashSet<>();
    for (int seed = 0; seed < SEEDS; seed++) {
      for (Choice choice : choicesOf(seed)) {
        pairs.addAll(pairsOf(seed, choice));
      }
    }
    return pairs;
  }

  /** The settings are the columns of an orthogonal array. */
  private static boolean has(long seed, Setting setting) {
    return Long.bitCount(seed & (setting.ordinal() + 1)) % 2 == 1;
  }

  private static List<Choice> choicesOf(long seed) {
    List<Choice> choices = new ArrayList<>();
    for (Model model : Model.values()) {
      for (int replicas = 1; replicas <= 5; replicas++) {
        for (Quorum read : Quorum.values()) {
          for (Quorum write : Quorum.values()) {
            for (BucketStorage storage : BucketStorage.values()) {
              choices.add(new Choice(model, replicas, read, write, storage, false));
              choices.add(new Choice(model, replicas, read, write, storage, true));
            }
          }
        }
      }
    }
    choices.removeIf(choice -> !choice.isValid(!has(seed, Setting.NO_DIRECTORIES)));
    return choices;
  }

  private static List<String> pairsOf(long seed, Choice choice) {
    List<String> labels =
        Stream.concat(
                choice.labels(),
                Stream.of(Setting.values()).map(setting -> setting + "=" + has(seed, setting)))
            .toList();
    List<String> pairs = new ArrayList<>();
    for (int i = 0; i < labels.size(); i++) {
      for (String other : labels.subList(i + 1, labels.size())) {
        pairs.add(labels.get(i) + " & " + other);
      }
    }
    return pairs;
  }

  private void configure(KvStoreBuilder<?> builder) {
    builder
        .maxCalls(has(seed, Setting.MAX_CALLS) ? 3 : 4_096)
        .memoryBytes(has(seed, Setting.MEMORY_BYTES) ? 2 << 20 : 256 << 20)
        .timeout(Duration.ofSeconds(has(seed, Setting.TIMEOUT) ? 1 : 3))
        .startupWait(Duration.ofSeconds(has(seed, Setting.STARTUP_WAIT) ? 4 : 10))
        .maxClockSkew(Duration.ofMillis(has(seed, Setting.MAX_CLOCK_SKEW) ? 100 : 5_000));
    if (builder instanceof KvNodeBuilder node) {
      node.storeMemoryBytes(has(seed, Setting.STORE_MEMORY_BYTES) ? 8 << 20 : 128 << 20)
          .repairBytesPerSecond(has(seed, Setting.REPAIR_RATE) ? 4 << 10 : 64 << 20);
    }
  }

  private void run() {
    stage.founders = 5;
    stage.storage = BucketStorage.MEMORY;
    stage.hasDirectories = !has(seed, Setting.NO_DIRECTORIES);
    stage.zones = has(seed, Setting.ZONES) ? "abcab" : "";
    stage.hasWeights = has(seed, Setting.WEIGHTS);
    stage.partitions = has(seed, Setting.ONE_PARTITION) ? 1 : 5;
    stage.nodeOptions = this::configure;
    stage.clientOptions = this::configure;
    stage.form();
    stage.drawDelays(List.of(1, 3, 8));
    Map<String, Choice> buckets = new TreeMap<>();
    for (int i = 0; i < BUCKETS; i++) {
      Model model = Model.values()[i % Model.values().length];
      Choice choice =
          stage.any(choicesOf(seed).stream().filter(each -> each.model == model).toList());
      buckets.put("bucket " + i, choice);
      use("bucket " + i, choice);
      pairsOf(seed, choice).forEach(stage.simulation::reached);
    }
    stage.restart(stage.any(stage.nodes.members()), CrashKind.PROCESS_KILL);
    stage.simulation.runFor(TIME_TO_LIVE);
    stage.finish();
    buckets.forEach((name, choice) -> {
      if (choice.replicas > 1 || choice.storage != BucketStorage.MEMORY) {
        Map<Integer, String> found =
            stage.blocking(CLIENT, at -> choice.open(at.store(), name).scan());
        assertThat(found).as("%s", choice).hasSize(choice.expires ? 0 : 5);
      }
    });
  }

  private void use(String name, Choice choice) {
    Map<Integer, String> entries =
        IntStream.range(0, 6).boxed().collect(Collectors.toMap(key -> key, key -> "value " + key));
    int read = choice.read.of(choice.model, choice.replicas);
    int write = choice.write.of(choice.model, choice.replicas);
    stage.administer(
        stage.any(stage.processes()),
        store -> {
          BlockingBucket bucket = choice.open(store, name);
          bucket.putAll(entries);
          assertThat(countCopies(name))
              .as("acknowledged copies with %s", choice)
              .isGreaterThanOrEqualTo((long) write * entries.size());
        });
    stage.run(50);
    stage.administer(
        stage.any(stage.processes()),
        store -> {
          BlockingBucket bucket = choice.open(store, name);
          bucket.delete(0);
          entries.remove(0);
          if (read + write > choice.replicas) {
            assertThat(bucket.getAll(List.of(0, 1, 2, 3, 4, 5)))
                .as("%s", choice)
                .isEqualTo(entries);
          }
          Explanation explanation = bucket.explain(1);
          assertThat(explanation.readQuorum()).isEqualTo(read);
          assertThat(explanation.replicas()).hasSize(choice.replicas);
          assertThat(
                  explanation.replicas().stream()
                      .map(replica -> stage.hostOf(replica.node()).zone())
                      .distinct())
              .as("the zones of %s", choice)
              .hasSize(stage.zones.isEmpty() ? 1 : Math.min(3, choice.replicas));
        });
  }

  private long countCopies(String bucket) {
    int id = stage.nodes.topology().bucket(bucket).id();
    return stage.nodes.servers().values().stream()
        .flatMap(server -> server.shards().stream())
        .filter(shard -> KeyLayout.bucket(shard.prefix) == id)
        .mapToLong(Shard::values)
        .sum();
  }
}

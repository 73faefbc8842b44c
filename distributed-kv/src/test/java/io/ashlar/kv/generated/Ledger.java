package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownOutcomeException;
import io.ashlar.kv.Versions;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.kv.node.Server;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.ReplicaSet;
import io.ashlar.kv.topology.Topology;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes calls on the buckets of {@link SimulatedNodes}, and knows what each key may hold. A key has
 * one writer at a time, except that siblings can be added concurrently.
 *
 * <p>It checks each result, and does not wait for a read to expose a loss. After every event, these
 * invariants hold on the replicas themselves:
 *
 * <ul>
 *   <li>A majority has each acknowledged write, and each value that a linearizable read returned.
 *       During a {@link Background#MOVE}, so has a majority of the future replicas.
 *   <li>A node that begins to serve has every write that was acknowledged before its start.
 *   <li>A new replica has every write that was acknowledged before its move.
 * </ul>
 */
final class Ledger {
  /** A key in the bucket of a model. */
  record Key(Model model, String name) {
    String bucket() {
      return switch (model) {
        case LINEARIZABLE -> "linear";
        case LAST_WRITE_WINS -> "last";
        case SIBLINGS -> "all";
        case CONDITIONAL -> "conditional";
      };
    }
  }

  /** The kinds of writes. */
  enum Change {
    PUT,
    DELETE,
    /** A put that has read nothing, and so replaces no sibling. */
    ADD
  }

  private static final String NOTHING = "nothing";

  /** Heartbeats take time, so clocks are compared only this exactly. */
  private static final Duration CLOCK_ERROR = Duration.ofMillis(20);

  private static final Duration LONGER_THAN_A_RUN = Duration.ofDays(30);

  /** What is known about a key. */
  private static final class Entry {
    /** The value of the last acknowledged write; or the siblings that must exist. */
    final Set<String> certain = new TreeSet<>();

    /** What writes in progress, or with an unknown outcome, may have left instead or besides. */
    final List<String> possible = new ArrayList<>();

    /**
     * The possible values of a conditional key whose writes have failed, which a later write rules
     * out.
     */
    final List<String> abandoned = new ArrayList<>();

    long acknowledgedNanos;
    long expiryNanos = Long.MAX_VALUE;
  }

  /** The size of the values that are written from now on, or 0 for a random one each time. */
  int valueBytes;

  /** The time to live of the values that are written from now on, except for siblings. */
  @Nullable Duration timeToLive;

  private final Simulation simulation;
  private final SimulatedNodes nodes;
  private final SeededRandom random;
  private final Map<Key, Entry> entries = new LinkedHashMap<>();
  private final List<Runnable> dueChecks = new ArrayList<>();

  /** When each epoch was first seen. */
  private final Map<Long, Long> epochNanos = new HashMap<>();

  private Topology topology = Topology.NONE;
  private int written;

  Ledger(Simulation simulation, SimulatedNodes nodes) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.random = simulation.random("ledger");
    simulation.always("the replicas have the acknowledged writes", this::checkReplicas);
  }

  Key newKey(Model model) {
    Key key = new Key(model, "key " + entries.size());
    Entry entry = new Entry();
    if (model != Model.SIBLINGS) {
      entry.certain.add(NOTHING);
    }
    entries.put(key, entry);
    return key;
  }

  List<Key> newKeys(Model model, int count) {
    return Stream.generate(() -> newKey(model)).limit(count).toList();
  }

  /** Returns keys of all models in turn. */
  List<Key> newKeys(int count) {
    Model[] models = Model.values();
    return IntStream.range(0, count).mapToObj(i -> newKey(models[i % models.length])).toList();
  }

  List<Key> keys() {
    return List.copyOf(entries.keySet());
  }

  private long now() {
    return simulation.elapsed().toNanos();
  }

  /** A value is its number, its size, and padding. Only the first two appear in the ledger. */
  private static String nameOf(String value) {
    int end = value.indexOf(':');
    assertThat(value.substring(0, end))
        .as("a value with its size")
        .endsWith("/" + (value.length() - end - 1));
    return value.substring(0, end);
  }

  private static List<String> namesOf(Collection<String> values) {
    return values.stream().map(Ledger::nameOf).toList();
  }

  // Calls. Their futures yield null after a success, and otherwise the documented failure.

  CompletableFuture<@Nullable Throwable> beginWrite(String process, Key key, Change change) {
    int size =
        valueBytes != 0
            ? valueBytes
            : SwarmConfiguration.any(random, List.of(5, 5, 5, 5, 300, 300, 2_000, 40_000));
    String value =
        change == Change.DELETE ? null : "v" + ++written + "/" + size + ":" + "x".repeat(size);
    Duration duration =
        timeToLive == null && random.nextInt(5) == 0 ? LONGER_THAN_A_RUN : timeToLive;
    return outcomeOf(
        change + " " + key.model,
        nodes.begin(
            process,
            at -> {
              if (key.model != Model.SIBLINGS) {
                return write(at.bucketOf(key.model), key, value, duration);
              } else if (change == Change.ADD) {
                return write(
                    at, key, value, new Versions<>(List.of(), at.all().emptyContext(key.name)));
              }
              return at.all().getAsync(key.name).thenCompose(read -> write(at, key, value, read));
            }));
  }

  private CompletableFuture<Void> write(
      Bucket<String, String> bucket, Key key, @Nullable String value, @Nullable Duration duration) {
    Entry entry = entries.get(key);
    String name = value == null ? NOTHING : nameOf(value);
    long expiry =
        value == null || duration == null
            ? Long.MAX_VALUE
            : now() + duration.minus(CLOCK_ERROR).toNanos();
    entry.possible.add(name);
    entry.expiryNanos = Math.min(entry.expiryNanos, expiry);
    List<String> abandoned = List.copyOf(entry.abandoned);
    boolean isUpdate = key.model == Model.CONDITIONAL && duration == null && random.nextBoolean();
    CompletableFuture<Void> call =
        isUpdate
            ? update((ConditionalBucket<String, String>) bucket, key, value)
            : value == null
                ? bucket.deleteAsync(key.name)
                : duration == null
                    ? bucket.putAsync(key.name, value)
                    : bucket.putAsync(key.name, value, duration);
    return call.whenComplete((done, failure) -> {
      if (failure == null) {
        abandoned.stream().filter(entry.abandoned::remove).forEach(entry.possible::remove);
        entry.expiryNanos = isUpdate || entry.possible.size() > 1 ? entry.expiryNanos : expiry;
        settle(key, name);
      } else if (hadNoEffect(failure) && !entry.possible.remove(name)) {
        dueChecks.add(
            () -> assertThat(failure).as("the outcome of a write that was read").isNull());
      } else if (key.model == Model.CONDITIONAL
          && !hadNoEffect(failure)
          && !failure.getMessage().contains("was closed")) {
        entry.abandoned.add(name);
      }
    });
  }

  private CompletableFuture<Void> update(
      ConditionalBucket<String, String> bucket, Key key, @Nullable String value) {
    return bucket
        .updateAsync(
            key.name,
            found -> {
              requirePossible("an update", key, Stream.ofNullable(found).toList());
              return value;
            })
        .thenAccept(result -> assertThat(result).isEqualTo(value));
  }

  private void settle(Key key, String name) {
    Entry entry = entries.get(key);
    entry.possible.remove(name);
    entry.certain.clear();
    entry.certain.add(name);
    acknowledge(key);
  }

  private void acknowledge(Key key) {
    entries.get(key).acknowledgedNanos = now();
    dueChecks.add(() ->
        requireMajority(
            key, replicaSetOf(topology, key).current(), "", node -> valuesAt(node, key)));
    if (nodes.slowReceiver != null) {
      List<Integer> targets = replicaSetOf(topology, key).target();
      dueChecks.add(
          () -> requireMajority(key, targets, " after the move", node -> valuesAt(node, key)));
    }
  }

  private CompletableFuture<Void> write(
      Incarnation at, Key key, @Nullable String value, Versions<String> read) {
    Entry entry = entries.get(key);
    List<String> added = namesOf(Stream.ofNullable(value).toList());
    List<String> seen = namesOf(read.values());
    List<String> replaced = seen.stream().filter(entry.certain::remove).toList();
    entry.possible.addAll(replaced);
    entry.possible.addAll(added);
    CompletableFuture<Void> call =
        value == null
            ? at.all().deleteAsync(key.name, read.context())
            : at.all().putAsync(key.name, value, read.context());
    return call.whenComplete((done, failure) -> {
      if (failure == null) {
        entry.possible.removeAll(seen);
        entry.possible.removeAll(added);
        entry.certain.addAll(added);
        acknowledge(key);
      } else if (hadNoEffect(failure)) {
        entry.possible.removeAll(replaced);
        entry.possible.removeAll(added);
        entry.certain.addAll(replaced);
      }
    });
  }

  private static Throwable causeOf(Throwable failure) {
    return failure instanceof CompletionException ? failure.getCause() : failure;
  }

  private static boolean hadNoEffect(Throwable failure) {
    return !(causeOf(failure) instanceof UnknownOutcomeException);
  }

  /** The key must not be written meanwhile, except by a write that is stuck. */
  CompletableFuture<@Nullable Throwable> beginRead(String process, Key key) {
    return outcomeOf(
        "GET " + key.model,
        nodes
            .begin(
                process,
                at ->
                    key.model == Model.SIBLINGS
                        ? at.all().getAsync(key.name).thenApply(Versions::values)
                        : at.bucketOf(key.model)
                            .getAsync(key.name)
                            .thenApply(value -> Stream.ofNullable(value).toList()))
            .thenAccept(values -> observe("a read through " + process, key, values)));
  }

  /** Checks the result of a read. If it is linearizable, it decides a write in progress. */
  void observe(String source, Key key, List<String> values) {
    requirePossible(source, key, values);
    String name = values.isEmpty() ? NOTHING : nameOf(values.get(0));
    Entry entry = entries.get(key);
    if (key.model.isLinearizable() && !entry.certain.contains(name) && now() < entry.expiryNanos) {
      simulation.reached("a read has returned a write in progress");
      settle(key, name);
    }
  }

  /** Rules out the writes with an unknown outcome, because a later ballot has been decided. */
  void forgetUndecided(Key key) {
    entries.get(key).possible.clear();
  }

  private CompletableFuture<@Nullable Throwable> outcomeOf(String kind, CompletableFuture<?> call) {
    return call.handle((result, failure) -> {
      Throwable cause = failure == null ? null : causeOf(failure);
      simulation.reached(cause == null ? kind : cause.getClass().getSimpleName());
      boolean isDocumented =
          cause == null
              || cause instanceof OverloadedException
              || (cause instanceof KvException && cause.getClass() != KvException.class)
              || String.valueOf(cause.getMessage()).endsWith("is closed");
      if (!isDocumented) {
        dueChecks.add(() -> {
          throw new AssertionError(kind + ": " + cause, cause);
        });
      }
      return cause;
    });
  }

  // Checks

  /** Returns what is wrong with some values of a key. */
  private List<String> faultsOf(Key key, List<String> values) {
    Entry entry = entries.get(key);
    List<String> names = namesOf(values);
    if (key.model != Model.SIBLINGS) {
      String name = names.isEmpty() ? NOTHING : names.get(0);
      boolean isPossible =
          entry.certain.contains(name)
              || entry.possible.contains(name)
              || (names.isEmpty() && now() >= entry.expiryNanos);
      return isPossible ? List.of() : List.of("lacks " + entry.certain);
    }
    List<String> faults = new ArrayList<>();
    entry.certain.stream()
        .filter(name -> !names.contains(name))
        .forEach(name -> faults.add("lacks " + name));
    for (String name : names) {
      if ((!entry.certain.contains(name) && !entry.possible.contains(name))
          || Collections.frequency(names, name) > 1) {
        faults.add("has " + name);
      }
    }
    return faults;
  }

  void requirePossible(String source, Key key, List<String> values) {
    List<String> faults = faultsOf(key, values);
    if (!faults.isEmpty()) {
      throw new AssertionError(
          "%s has %s for %s, and so %s".formatted(source, namesOf(values), key, faults));
    }
  }

  private List<String> valuesAt(String node, Key key) {
    return StoredCells.valuesOf(
        StoredCells.cellOf(
            nodes.servers().get(node), StoredCells.keyOf(topology, key.bucket(), key.name)));
  }

  /** Returns whether a running node holds the effect of a write that is not acknowledged. */
  boolean hasUnacknowledged(String node, Key key) {
    Entry entry = entries.get(key);
    List<String> names = namesOf(valuesAt(node, key));
    if (key.model == Model.SIBLINGS) {
      return names.contains("v" + written + "/" + valueBytes)
          || (!entry.possible.isEmpty() && names.isEmpty());
    }
    return entry.possible.contains(names.isEmpty() ? NOTHING : names.get(0));
  }

  private boolean serves(Member member) {
    Server server = nodes.servers().get(member.name());
    return server != null && member.isServing() && member.run() == server.run();
  }

  private ReplicaSet replicaSetOf(Topology version, Key key) {
    return StoredCells.replicasOf(version, key.bucket(), key.name);
  }

  List<String> replicasOf(Key key) {
    return replicaSetOf(topology, key).current().stream().map(topology::nameOf).toList();
  }

  /** Checks that a majority of the replicas after the current move has a key now. */
  void requireMajorityOfTargets(Key key) {
    List<Integer> targets = replicaSetOf(topology, key).target();
    assertThat(
            targets.stream()
                .map(topology::nameOf)
                .filter(name ->
                    nodes.servers().containsKey(name)
                        && faultsOf(key, valuesAt(name, key)).isEmpty()))
        .as("the future replicas that have %s", key)
        .hasSizeGreaterThan(targets.size() / 2);
  }

  /** Checks that a key would survive if all nodes lost power now. */
  void requireDurable(Key key) {
    byte[] stored = StoredCells.keyOf(topology, key.bucket(), key.name);
    requireMajority(
        key,
        replicaSetOf(topology, key).current(),
        " after a power loss",
        node ->
            StoredCells.valuesOf(
                StoredCells.durableCellOf(
                    (CrashFileSystem) simulation.node(node).fileSystem(), stored)));
  }

  /** Replicas that do not serve may have had the key. */
  private void requireMajority(
      Key key, List<Integer> replicas, String when, Function<String, List<String>> values) {
    List<String> faults = new ArrayList<>();
    for (Member member : topology.members()) {
      if (replicas.contains(member.id()) && serves(member)) {
        faults.addAll(faultsOf(key, values.apply(member.name())));
      }
    }
    for (String fault : faults) {
      int count = Collections.frequency(faults, fault);
      if (count > (replicas.size() - 1) / 2) {
        throw new AssertionError(
            "%s%s: each of %d of %d replicas %s"
                .formatted(key, when, count, replicas.size(), fault));
      }
    }
  }

  private boolean checkReplicas() {
    Topology last = topology;
    Topology newest = nodes.topology();
    if (newest.isNewerThan(last)) {
      topology = newest;
      epochNanos.putIfAbsent(newest.epoch(), now());
      newest.members().stream()
          .filter(this::serves)
          .forEach(member -> checkNewDuties(last, member));
    }
    if (!dueChecks.isEmpty()) {
      dueChecks.forEach(Runnable::run);
      dueChecks.clear();
    }
    return true;
  }

  private void checkNewDuties(Topology last, Member member) {
    Member before = last.member(member.name());
    boolean hasCaughtUp = before != null && before.served() != member.served();
    if (!hasCaughtUp && last.layout() == topology.layout()) {
      return;
    }
    entries.forEach((key, entry) -> {
      if (replicaSetOf(topology, key).isCurrent(member.id())) {
        boolean isNew = !replicaSetOf(last, key).isCurrent(member.id());
        long since = epochNanos.getOrDefault(isNew ? last.layout() : member.incarnation(), 0L);
        if ((isNew || hasCaughtUp) && entry.acknowledgedNanos < since) {
          requirePossible(
              member.name() + (isNew ? " at the switch" : " after its catch-up"),
              key,
              valuesAt(member.name(), key));
        }
      }
    });
  }

  /** Checks every replica of every key, after they have converged. */
  void requireAllReplicas() {
    entries
        .keySet()
        .forEach(key ->
            replicasOf(key).forEach(node -> requirePossible(node, key, valuesAt(node, key))));
  }

  /** Scans and counts all buckets in a blocking call, and returns the number of values. */
  long requireScans(Incarnation at) {
    long values = 0;
    for (Model model : Model.values()) {
      Map<String, List<String>> found =
          model == Model.SIBLINGS
              ? at.all().entries().stream()
                  .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().values()))
              : at.bucketOf(model).entries().stream()
                  .collect(Collectors.toMap(Map.Entry::getKey, entry -> List.of(entry.getValue())));
      List<Key> keys = entries.keySet().stream().filter(key -> key.model == model).toList();
      keys.forEach(key -> requirePossible("a scan", key, found.getOrDefault(key.name, List.of())));
      if (keys.stream().allMatch(key -> entries.get(key).possible.isEmpty())) {
        long size = model == Model.SIBLINGS ? at.all().size() : at.bucketOf(model).size();
        long expiring =
            keys.stream()
                .filter(key -> found.containsKey(key.name) && now() >= entries.get(key).expiryNanos)
                .count();
        assertThat(size)
            .as("the size of %s", model)
            .isBetween(found.size() - expiring, (long) found.size());
      }
      values += found.values().stream().mapToLong(List::size).sum();
    }
    return values;
  }
}

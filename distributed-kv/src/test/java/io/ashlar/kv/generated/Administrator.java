package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvException;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.topology.Model;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the blocking calls of the API through any process, one after the other, and compares the
 * results with a model. It has a bucket of each consistency model, and writes each key only once.
 */
final class Administrator {
  /** The operations. Each is counted under its name when it succeeds. */
  enum Operation {
    PUT,
    PUT_ALL,
    PUT_WITH_EXPIRY,
    GET,
    CONTAINS_KEY,
    GET_ALL,
    WITH_QUORUMS,
    DELETE,
    CLEAR,
    SCAN,
    ABANDONED_SCAN,
    SIZE,
    EXPLAIN,
    STATUS,
    DROP,
    DROP_BUCKET,
    BACKUP,
    RESTORE
  }

  static final String OUTDATED = " through an outdated node";
  static final String REJECTED_RESTORE = "a restore over values was rejected";

  /** Why a call may be rejected when it has an outdated view, or races with another change. */
  private static final String[] REJECTIONS = {
    "has values",
    "was dropped",
    "cancelled by a later change",
    "no progress",
    "is not among",
    "would remain"
  };

  /** What is known about a bucket. A key that is in neither set is absent. */
  private static final class Contents {
    final Set<Integer> present = new TreeSet<>();

    /** The keys of calls with an unknown outcome, which may take effect at any later time. */
    final Set<Integer> uncertain = new TreeSet<>();

    /** Whether a drop has failed. It may still take effect, so nothing is known. */
    boolean isInDoubt;

    void verify(String source, Collection<Integer> asked, Map<Integer, String> found) {
      found.forEach((key, value) -> assertThat(value).isEqualTo(valueOf(key)));
      for (int key : asked) {
        if (!isInDoubt && !uncertain.contains(key)) {
          assertThat(found.containsKey(key))
              .as("whether %s has the key %d", source, key)
              .isEqualTo(present.contains(key));
        }
      }
    }
  }

  /** A backup of this class's buckets alone, and the keys in it. */
  private record Archive(Path file, Map<Model, Set<Integer>> keys) {}

  private final Simulation simulation;
  private final SimulatedNodes nodes;
  private final SwarmConfiguration configuration;
  private final SeededRandom random;
  private final Map<Model, Contents> buckets = new EnumMap<>(Model.class);
  private final List<Operation> deck = new ArrayList<>();
  private final List<Integer> keys = new ArrayList<>();
  private @Nullable Archive archive;

  Administrator(Simulation simulation, SimulatedNodes nodes, SwarmConfiguration configuration) {
    this.simulation = simulation;
    this.nodes = nodes;
    this.configuration = configuration;
    this.random = simulation.random("administrator");
    Stream.of(Model.values()).forEach(model -> buckets.put(model, new Contents()));
  }

  private <T> T any(List<T> choices) {
    return SwarmConfiguration.any(random, choices);
  }

  private static String valueOf(int key) {
    // Every other value is so large that replicas may send its digest or its header instead.
    return "value " + key + ".".repeat(key % 2 == 0 ? 0 : 300);
  }

  private static String nameOf(Model model) {
    return "administered " + model;
  }

  private BlockingBucket open(KvStore store, Model model) {
    return BlockingBucket.open(store, nameOf(model), model, configuration.storage());
  }

  /** Makes the next call. All operations take turns, in a random order. */
  void step() {
    if (deck.isEmpty()) {
      deck.addAll(List.of(Operation.values()));
    }
    Operation operation = deck.remove(random.nextInt(deck.size()));
    Model model = any(List.of(Model.values()));
    String node = any(nodes.members());
    if (operation.compareTo(Operation.DROP) < 0) {
      attempt(operation, model, random.nextInt(3) == 0 ? SimulatedNodes.CLIENT : node);
      return;
    }
    if (operation == Operation.RESTORE && random.nextInt(3) > 0) {
      buckets.keySet().forEach(each -> attempt(Operation.DROP_BUCKET, each, node));
    }
    boolean isOutdated = random.nextBoolean() && createBucketWithout(node, model);
    if (attempt(operation, model, node) && isOutdated) {
      simulation.reached(operation + OUTDATED);
    }
    attempt(Operation.GET_ALL, model, any(nodes.members()));
  }

  /** Creates a bucket anew while a node is cut off, and reconnects that node. */
  private boolean createBucketWithout(String node, Model model) {
    List<String> others = nodes.members().stream().filter(name -> !name.equals(node)).toList();
    attempt(Operation.DROP_BUCKET, model, node);
    Disturbance partition = simulation.network().partition(List.of(node), others);
    boolean isCreated = attempt(Operation.PUT, model, any(others));
    partition.end();
    return isCreated;
  }

  /** Returns whether an operation has succeeded. */
  private boolean attempt(Operation operation, Model model, String process) {
    boolean hasSucceeded = attempt(process, store -> perform(operation, model, store));
    if (hasSucceeded) {
      simulation.reached(operation.name());
    }
    return hasSucceeded;
  }

  /** Makes a blocking call, which may fail in the documented ways. Returns whether it succeeded. */
  boolean attempt(String process, Consumer<KvStore> call) {
    try {
      return nodes.incarnation(process) != null
          && nodes.callBlocking(
              process,
              store -> {
                call.accept(store);
                return true;
              });
    } catch (KvException
        | OverloadedException
        | DeadlineExceededException
        | SimulatedNodes.ProcessDied e) {
      if (e.getClass() == KvException.class) {
        assertThat(e.getMessage()).as("the reason for a rejection").containsAnyOf(REJECTIONS);
      }
      simulation.reached("a blocking call has failed with " + e.getClass().getSimpleName());
      return false;
    }
  }

  private void perform(Operation operation, Model model, KvStore store) {
    Contents contents = buckets.get(model);
    switch (operation) {
      case PUT -> write(contents, 1, one -> one.forEach(open(store, model)::put));
      case PUT_ALL -> write(contents, 1 + random.nextInt(8), open(store, model)::putAll);
      case PUT_WITH_EXPIRY -> {
        Bucket<Integer, String> bucket = open(store, Model.LINEARIZABLE).plain();
        write(
            buckets.get(Model.LINEARIZABLE),
            1,
            one -> one.forEach((key, value) -> bucket.put(key, value, Duration.ofMinutes(50))));
      }
      case GET -> get(open(store, model), contents);
      case WITH_QUORUMS -> get(open(store, model).withQuorums(3, 3), contents);
      case GET_ALL -> {
        List<Integer> recent = keys.subList(Math.max(0, keys.size() - 5), keys.size());
        contents.verify("getAll", recent, open(store, model).getAll(recent));
      }
      case DELETE -> delete(open(store, model), model);
      case CLEAR -> clear(open(store, model), model);
      case CONTAINS_KEY -> {
        int key = keys.isEmpty() ? -1 : any(keys);
        boolean isFound = open(store, model).containsKey(key);
        contents.verify(
            "containsKey", List.of(key), isFound ? Map.of(key, valueOf(key)) : Map.of());
      }
      case ABANDONED_SCAN ->
          open(store, model)
              .firstKey()
              .ifPresentOrElse(
                  key -> contents.verify("a scan", List.of(key), Map.of(key, valueOf(key))),
                  () -> contents.verify("a scan", keys, Map.of()));
      case SCAN -> contents.verify("a scan", keys, open(store, model).scan());
      case SIZE -> {
        long size = open(store, model).size();
        long least =
            contents.present.stream().filter(key -> !contents.uncertain.contains(key)).count();
        if (!contents.isInDoubt) {
          assertThat(size).as("the size").isBetween(least, least + contents.uncertain.size());
        }
      }
      case EXPLAIN ->
          assertThat(open(store, model).explain(anyKey(contents)).replicas()).hasSize(3);
      case STATUS -> {
        assertThat(store.status().nodes()).hasSizeGreaterThanOrEqualTo(3);
        assertThat(store.status().toString()).contains("linear");
      }
      case DROP -> drop(model, () -> dropThroughHandle(store, model));
      case DROP_BUCKET -> drop(model, () -> store.dropBucket(nameOf(model)));
      case BACKUP -> backUp(store);
      case RESTORE -> restore(store);
    }
  }

  private void write(Contents contents, int count, Consumer<Map<Integer, String>> call) {
    Map<Integer, String> entries = new TreeMap<>();
    while (entries.size() < count) {
      entries.put(keys.size(), valueOf(keys.size()));
      keys.add(keys.size());
    }
    contents.uncertain.addAll(entries.keySet());
    call.accept(entries);
    contents.uncertain.removeAll(entries.keySet());
    contents.present.addAll(entries.keySet());
  }

  private int anyKey(Contents contents) {
    return contents.present.isEmpty() ? -1 : any(List.copyOf(contents.present));
  }

  private void get(BlockingBucket bucket, Contents contents) {
    int key = anyKey(contents);
    contents.verify(
        "get", List.of(key), bucket.get(key).map(value -> Map.of(key, value)).orElse(Map.of()));
  }

  private void delete(BlockingBucket bucket, Model model) {
    int key = anyKey(buckets.get(model));
    delete(model, Set.of(key), () -> bucket.delete(key));
  }

  private void clear(BlockingBucket bucket, Model model) {
    delete(model, Set.copyOf(buckets.get(model).present), bucket::clear);
  }

  private void delete(Model model, Set<Integer> deleted, Runnable call) {
    Contents contents = buckets.get(model);
    Set<Integer> wereCertain = new TreeSet<>(deleted);
    wereCertain.removeAll(contents.uncertain);
    contents.uncertain.addAll(deleted);
    call.run();
    contents.present.removeAll(deleted);
    // With timestamps, a deletion can lose to a write from a process whose clock is ahead.
    if (model != Model.LAST_WRITE_WINS) {
      contents.uncertain.removeAll(wereCertain);
    }
  }

  /** A handle drops only the bucket that it has used, so it must first find the current one. */
  private void dropThroughHandle(KvStore store, Model model) {
    BlockingBucket bucket = open(store, model);
    bucket.get(-1);
    bucket.drop();
  }

  private void drop(Model model, Runnable call) {
    buckets.get(model).isInDoubt = true;
    call.run();
    buckets.put(model, new Contents());
  }

  /** Restores the backup to a new cluster without faults, after a power loss at its disk. */
  private void backUp(KvStore store) {
    CrashFileSystem disk = CrashFileSystem.create();
    long values = store.backup(disk.getPath("/backup"));
    Path file = disk.crash(CrashPolicy.LOSE_UNSYNCED, random).getPath("/backup");
    SimulatedNodes other =
        new SimulatedNodes(SimulatedNodes.simulation(1), 3, configuration.storage());
    try {
      archive =
          other
              .form()
              .callBlocking(
                  "n0",
                  restored -> {
                    assertThat(restored.restore(file)).as("restored values").isEqualTo(values);
                    return verifyAndArchive(restored);
                  });
    } catch (KvException e) {
      throw new AssertionError("the backup cannot be restored", e);
    } finally {
      other.release();
    }
  }

  private Archive verifyAndArchive(KvStore restored) {
    assertThat(
            BlockingBucket.open(
                    restored, ColdKeys.BUCKET, configuration.coldModel(), configuration.storage())
                .size())
        .as("cold keys in the backup")
        .isEqualTo(configuration.coldKeys() * 3 / 4);
    Map<Model, Set<Integer>> found = new EnumMap<>(Model.class);
    buckets.forEach((model, contents) -> {
      Map<Integer, String> entries = open(restored, model).scan();
      contents.verify("the backup", keys, entries);
      found.put(model, entries.keySet());
    });
    // A restore of these buckets would be a write that their histories do not contain.
    Stream.of("linear", "last", "all", "conditional", ColdKeys.BUCKET)
        .forEach(restored::dropBucket);
    Path file = CrashFileSystem.create().getPath("/archive");
    restored.backup(file);
    return new Archive(file, found);
  }

  private void restore(KvStore store) {
    if (archive == null) {
      backUp(store);
    }
    boolean hasValues =
        buckets.values().stream()
            .anyMatch(contents ->
                !contents.isInDoubt && !contents.uncertain.containsAll(contents.present));
    try {
      store.restore(archive.file);
    } catch (RuntimeException e) {
      if (String.valueOf(e.getMessage()).contains("has values")) {
        simulation.reached(REJECTED_RESTORE);
      } else {
        archive.keys.forEach((model, restored) -> buckets.get(model).uncertain.addAll(restored));
      }
      throw e;
    }
    assertThat(hasValues).as("a restore has succeeded although a bucket had values").isFalse();
    archive.keys.forEach((model, restored) -> buckets.get(model).present.addAll(restored));
  }

  /** Reads all buckets of a healthy cluster. */
  void check() {
    for (Model model : Model.values()) {
      assertThat(attempt(Operation.SCAN, model, nodes.members().get(0)))
          .as("the last scan")
          .isTrue();
    }
  }
}

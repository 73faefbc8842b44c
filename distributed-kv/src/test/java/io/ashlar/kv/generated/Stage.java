package io.ashlar.kv.generated;

import static io.ashlar.kv.generated.SimulatedNodes.CLIENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.Internals;
import io.ashlar.kv.KvClientBuilder;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.KvStoreBuilder;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.generated.Ledger.Change;
import io.ashlar.kv.generated.Ledger.Key;
import io.ashlar.kv.generated.SimulatedNodes.Incarnation;
import io.ashlar.kv.link.Links;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.topology.Topology;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The cluster of one {@link Episode}, and the steps that episodes are made of. Its sizes and
 * options are random, and an episode narrows them before it calls {@link #form}.
 */
final class Stage {
  /** The ways in which one node fails. */
  enum Outage {
    KILLED,
    POWERED_OFF,
    WIPED,
    CUT_OFF,
    SUSPENDED,
    DISK_HUNG,
    DISK_FULL
  }

  /** Time enough to notice a fault. */
  static final int DETECTION_MILLIS = 2_000;

  /** Too little for any value, except one that a read must write back. */
  static final long SCARCE_BYTES = 3 << 20;

  private static final int LAG_MILLIS = 8;
  private static final int BATCH = 200;

  final Simulation simulation;
  final SeededRandom random;

  BucketStorage storage;
  int replicas;
  int founders;
  int partitions;
  boolean hasDirectories;
  boolean isClosable;
  boolean hasSlowFunctions;

  /** The zone of each node, as one letter for each; empty if there are no zones. */
  String zones;

  boolean hasWeights;
  Consumer<KvNodeBuilder> nodeOptions = builder -> {};
  Consumer<KvClientBuilder> clientOptions = builder -> {};

  /** What goes on throughout the episode. */
  final Set<Background> backgrounds = EnumSet.noneOf(Background.class);

  /** The node of {@link Background#LAGGING_REPLICA}. */
  @Nullable String laggard;

  SimulatedNodes nodes;
  Ledger ledger;

  private final List<String> started = new ArrayList<>();

  Stage(Simulation simulation) {
    this.simulation = simulation;
    random = simulation.random("episode");
    storage = any(List.of(BucketStorage.values()));
    replicas = any(List.of(3, 3, 3, 3, 3, 3, 4, 5));
    founders = random.nextInt(5) == 0 ? random.nextInt(replicas, 6) : replicas;
    partitions = any(List.of(1, 2, 4));
    hasDirectories = random.nextBoolean();
    zones = any(List.of("", "", "abcabca", "aabbcca"));
    hasWeights = random.nextInt(3) == 0;
  }

  <T> T any(List<T> choices) {
    return SwarmConfiguration.any(random, choices);
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> left = new ArrayList<>(items);
    return Stream.generate(() -> left.remove(random.nextInt(left.size())))
        .limit(items.size())
        .toList();
  }

  /** Returns the next choice in each round of episodes, so that a few rounds make them all. */
  <T> T inTurn(List<T> choices) {
    return choices.get(Math.floorMod(simulation.seed() / Episode.values().length, choices.size()));
  }

  Stage onDisk() {
    storage = storage == BucketStorage.MEMORY ? BucketStorage.SYNC : storage;
    return this;
  }

  /** Starts the nodes and the client, and waits until the buckets exist. */
  void form() {
    if (backgrounds.contains(Background.MOVE)) {
      founders = replicas; // The receiver then gains every partition.
    }
    hasDirectories |= storage != BucketStorage.MEMORY;
    nodes = new SimulatedNodes(simulation, founders, storage);
    nodes.partitions = partitions;
    nodes.bucketOptions = BucketOptions.ofDefaults().withReplicas(replicas);
    nodes.hasDirectories = hasDirectories;
    nodes.isClosable = isClosable;
    nodes.hasSlowFunctions = hasSlowFunctions;
    nodes.isClientLocal = true;
    nodes.options = this::configure;
    started.addAll(nodes.form().founders);
    nodes.add(CLIENT, nodes.founders);
    run(1);
    ledger = new Ledger(simulation, nodes);
    nodes
        .call(
            "n0",
            at ->
                CompletableFuture.allOf(
                        at.linear().getAsync(""), at.last().getAsync(""), at.all().getAsync(""))
                    .thenCompose(done -> at.conditional().getAsync("")))
        .join();
    run(300);
    simulation.reached(replicas + " replicas");
    simulation.reached(hasWeights ? "weights" : "no weights");
    simulation.reached(zones.isEmpty() ? "no zones" : "zones");
    simulation.reached(hasDirectories ? storage.name() : "no directories");
    for (Background background : backgrounds) {
      background.begin(this);
      simulation.reached(background.name());
    }
  }

  private void configure(KvStoreBuilder<?> builder) {
    if (builder instanceof KvNodeBuilder node) {
      nodes.founders.stream()
          .filter(Internals.clusterOf(node).members()::containsKey)
          .forEach(name -> node.host(hostOf(name)));
      nodeOptions.accept(node);
    } else {
      clientOptions.accept((KvClientBuilder) builder);
    }
  }

  Host hostOf(String name) {
    int number = Integer.parseInt(name.substring(1));
    return new Host(
        name,
        zones.isEmpty() ? "" : String.valueOf(zones.charAt(number % zones.length())),
        hasWeights ? 1 + number % 3 : 1);
  }

  /** Returns the name of the node that {@link #startNextNode} starts. */
  String nextNode() {
    return "n" + started.size();
  }

  void startNextNode() {
    String name = nextNode();
    started.add(name);
    nodes.configureAll(started);
    nodes.add(name, List.copyOf(started));
  }

  List<String> processes() {
    return Stream.concat(nodes.members().stream(), Stream.of(CLIENT)).toList();
  }

  static List<String> without(List<String> names, Collection<String> others) {
    return names.stream().filter(name -> !others.contains(name)).toList();
  }

  /** Returns how many replicas can fail without the loss of a quorum. */
  int minority() {
    return (replicas - 1) / 2;
  }

  // Time

  void run(int millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  /** Stops at the very event after which a condition holds. */
  void runUntil(String what, BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, Duration.ofSeconds(70)))
        .as(() -> what + ": " + nodes)
        .isTrue();
  }

  <T> T await(CompletableFuture<T> call) {
    runUntil("the call has ended", call::isDone);
    return call.join();
  }

  void converge() {
    nodes.await("all replicas agree", () -> nodes.haveConverged() && isQuiet());
  }

  /** Returns whether all members have one topology, in which their current starts serve. */
  private boolean isQuiet() {
    Topology newest = nodes.topology();
    return newest.members().stream()
        .allMatch(member -> nodes.server(member.name()).topology().version() == newest.version());
  }

  /** Waits until all tombstones are purged, unless a move in the background prevents that. */
  void purge() {
    converge();
    if (nodes.slowReceiver == null) {
      nodes.await(
          "all tombstones are purged", () -> nodes.haveConverged() && nodes.tombstones() == 0);
    }
  }

  // Faults

  Disturbance cut(List<String> some, List<String> others) {
    return simulation.network().partition(some, others);
  }

  Disturbance isolate(List<String> names) {
    return cut(
        names, without(simulation.nodes().stream().map(SimulatedNode::name).toList(), names));
  }

  void delay(String from, String to, int millis) {
    simulation
        .network()
        .conditions(from, to, Scripts.delay(millis + (to.equals(laggard) ? LAG_MILLIS : 0)));
  }

  /** Gives each direction of each link one of some delays. */
  void drawDelays(List<Integer> millis) {
    processes().forEach(from -> processes().forEach(to -> delay(from, to, any(millis))));
  }

  void crash(String name, CrashKind kind) {
    simulation.node(name).crash(kind);
  }

  void start(String name) {
    simulation.node(name).restart();
    runUntil(name + " has started", () -> nodes.incarnation(name) != null);
  }

  void restart(String name, CrashKind kind) {
    crash(name, kind);
    start(name);
  }

  /** Stops all nodes in the worst way that their storage survives, and waits for their return. */
  void crashAll() {
    List<String> members = nodes.members();
    CrashKind kind = storage == BucketStorage.SYNC ? CrashKind.POWER_LOSS : CrashKind.PROCESS_KILL;
    simulation.reached(kind + " of all nodes");
    members.forEach(name -> crash(name, kind));
    shuffled(members).forEach(this::start);
    nodes.awaitHealthy();
  }

  CrashFileSystem diskOf(String name) {
    return (CrashFileSystem) simulation.node(name).fileSystem();
  }

  /** Sets the free space of some disks, and waits until their nodes have measured it. */
  void setFreeSpace(List<String> names, long bytes) {
    names.forEach(name -> nodes.freeSpace.put(name, directory -> bytes));
    run(600);
  }

  /** Begins an outage, and returns the action that ends it. */
  Runnable begin(Outage outage, String name) {
    simulation.reached(outage.name());
    switch (outage) {
      case KILLED -> crash(name, CrashKind.PROCESS_KILL);
      case POWERED_OFF -> crash(name, CrashKind.POWER_LOSS);
      case WIPED -> crash(name, CrashKind.DISK_LOSS);
      case CUT_OFF -> {
        return isolate(List.of(name))::end;
      }
      case SUSPENDED -> {
        simulation.node(name).pause();
        return simulation.node(name)::resume;
      }
      case DISK_HUNG -> {
        nodes.hangDisk(name);
        return nodes::resumeDisks;
      }
      case DISK_FULL -> {
        setFreeSpace(List.of(name), SCARCE_BYTES);
        return () -> setFreeSpace(List.of(name), Long.MAX_VALUE);
      }
    }
    return () -> start(name);
  }

  /** Waits until the client and all members are connected again. */
  void reconnect() {
    nodes.await(
        "all processes are connected", () -> processes().stream().allMatch(this::hearsAllMembers));
    run(300);
  }

  private boolean hearsAllMembers(String process) {
    ClusterStatus status = blocking(process, at -> at.runtime().status());
    return (nodes.slowReceiver == null
            ? status.isHealthy()
            : status.isMoving()
                && status.nodes().stream().allMatch(node -> node.state() == NodeState.SERVING))
        && nodes.members().stream()
            .map(linksOf(process)::find)
            .allMatch(peer -> peer != null && !peer.isSuspected());
  }

  Links linksOf(String process) {
    return (Links) fieldOf(fieldOf(nodes.incarnation(process).runtime(), "engine"), "links");
  }

  static Object fieldOf(Object owner, String name) {
    try {
      return ReflectionSupport.tryToReadFieldValue(owner.getClass().getDeclaredField(name), owner)
          .get();
    } catch (Exception e) {
      throw new AssertionError("cannot read the field " + name, e);
    }
  }

  // Calls

  <T> T blocking(String process, Function<Incarnation, T> call) {
    return nodes.callBlocking(process, store -> call.apply(nodes.incarnation(process)));
  }

  void administer(String process, Consumer<KvStore> call) {
    blocking(
        process,
        at -> {
          call.accept(at.store());
          return true;
        });
  }

  /** Makes calls on some keys concurrently, and returns the failures. */
  List<Throwable> attempt(
      List<Key> keys, Function<Key, CompletableFuture<@Nullable Throwable>> call) {
    List<Throwable> failures = new ArrayList<>();
    for (int first = 0; first < keys.size(); first += BATCH) {
      List<CompletableFuture<@Nullable Throwable>> calls =
          keys.subList(first, Math.min(keys.size(), first + BATCH)).stream().map(call).toList();
      calls.stream().map(this::await).filter(Objects::nonNull).forEach(failures::add);
    }
    return failures;
  }

  private static void requireNone(List<Throwable> failures, String process) {
    if (!failures.isEmpty()) {
      throw new AssertionError(
          "a call through " + process + " has failed: " + failures.get(0), failures.get(0));
    }
  }

  void write(String process, List<Key> keys, Change change) {
    requireNone(attempt(keys, key -> ledger.beginWrite(process, key, change)), process);
  }

  CompletableFuture<@Nullable Throwable> beginAnyWrite(String process, Key key) {
    return ledger.beginWrite(process, key, any(List.of(Change.values())));
  }

  /** Makes a random write to each key. */
  void change(String process, List<Key> keys) {
    requireNone(attempt(keys, key -> beginAnyWrite(process, key)), process);
  }

  void read(String process, List<Key> keys) {
    requireNone(attempt(keys, key -> ledger.beginRead(process, key)), process);
  }

  /** Makes random writes and reads that may fail, but must not be wrong. */
  void tryCalls(String process, List<Key> keys) {
    attempt(
        keys,
        key -> random.nextBoolean() ? beginAnyWrite(process, key) : ledger.beginRead(process, key));
  }

  void scan(String process) {
    blocking(process, ledger::requireScans);
    simulation.reached("SCAN and SIZE");
  }

  /** Returns new keys that have a value on all their replicas. */
  List<Key> fill(int count) {
    return fillThrough(any(processes()), count);
  }

  List<Key> fillThrough(String process, int count) {
    List<Key> keys = ledger.newKeys(count);
    write(process, keys, Change.PUT);
    converge();
    return keys;
  }

  // The end

  /** Ends all faults, and checks that nothing is lost, revived or leaked. */
  void finish() {
    simulation.network().heal();
    nodes.resumeDisks();
    nodes.freeSpace.clear();
    converge();
    String receiver = nodes.slowReceiver;
    if (receiver != null) {
      assertThat(nodes.topology().isMoving()).as("whether the move is still open").isTrue();
      nodes.slowReceiver = null;
      restart(receiver, CrashKind.PROCESS_KILL); // with the usual repair rate
      converge();
    }
    reconnect();
    converge();
    checkAllKeys();
    if (random.nextInt(6) == 0) {
      purge();
      checkAllKeys();
    }
    for (String process : processes()) {
      KvRuntime runtime = nodes.incarnation(process).runtime();
      runUntil(
          process + " has released its calls and queues",
          () ->
              runtime.coordinator().admission.inFlight() == 0
                  && runtime.budget.used() == runtime.budget.stored());
    }
  }

  private void checkAllKeys() {
    ledger.requireAllReplicas();
    StoredCells.requireEqualReplicas(nodes.members().stream().map(nodes::server).toList());
    String process = any(processes());
    shuffled(ledger.keys()).stream().limit(20).forEach(key -> read(process, List.of(key)));
  }
}

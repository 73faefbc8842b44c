package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.Bucket;
import io.ashlar.kv.BucketOptions;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClusterChange;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.Consistency;
import io.ashlar.kv.Internals;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.KvNode;
import io.ashlar.kv.KvNodeBuilder;
import io.ashlar.kv.KvStore;
import io.ashlar.kv.KvStoreBuilder;
import io.ashlar.kv.NodeState;
import io.ashlar.kv.SiblingBucket;
import io.ashlar.kv.node.KvRuntime;
import io.ashlar.kv.node.Machine;
import io.ashlar.kv.node.Server;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.Member;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Topology;
import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.HandlerFactory;
import io.ashlar.network.Listener;
import io.ashlar.network.Transport;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.raft.engine.EngineObserver;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.NodeProgram;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The processes of a simulated cluster: nodes named n0, n1 and so on, and a client. They run the
 * code that ships, including the metadata group and the store on disk.
 */
public final class SimulatedNodes implements NodeProgram {
  public static final String CLIENT = "client";
  static final Duration MAX_SKEW = Duration.ofSeconds(5);

  /** One start of a process, with a bucket of each kind. */
  public record Incarnation(
      KvStore store,
      Bucket<String, String> linear,
      Bucket<String, String> last,
      SiblingBucket<String, String> all,
      ConditionalBucket<String, String> conditional) {
    KvRuntime runtime() {
      return Internals.runtimeOf(store);
    }

    /** Returns the bucket of a model that has no siblings. */
    Bucket<String, String> bucketOf(Model model) {
      return model == Model.LINEARIZABLE ? linear : model == Model.CONDITIONAL ? conditional : last;
    }
  }

  /** Ends a blocking call whose process has crashed. */
  static final class ProcessDied extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** Permits blocking calls from {@link #callBlocking}. */
  private final class CallerAwareTransport implements Transport {
    private final Transport transport;

    CallerAwareTransport(Transport transport) {
      this.transport = transport;
    }

    @Override
    public boolean isTransportThread() {
      return !isInCaller;
    }

    @Override
    public Connection connect(InetSocketAddress address, HandlerFactory handlers) {
      return transport.connect(address, handlers);
    }

    @Override
    public Listener listen(InetSocketAddress address, HandlerFactory handlers) {
      return transport.listen(
          address, connection -> handlers.create(isClientLocal ? local(connection) : connection));
    }

    @Override
    public ScheduledExecutorService executor() {
      ScheduledExecutorService loop = transport.executor();
      return isClosable || hasSlowFunctions ? intercepted(loop) : loop;
    }

    @Override
    public void close() {
      transport.close();
    }
  }

  public final List<String> founders;

  private final Simulation simulation;
  private final BucketStorage storage;
  private final Map<String, Incarnation> incarnations = new TreeMap<>();
  private final Map<String, List<String>> configurations = new HashMap<>();
  private final Map<String, CrashFileSystem> backups = new HashMap<>();
  private final Set<String> restoring = new HashSet<>();
  private final Map<String, CompletableFuture<Boolean>> stops = new HashMap<>();
  private final Map<String, Integer> boots = new HashMap<>();

  /** A dead process closes nothing, but this JVM must let go of its directories. */
  private final List<LsmStore> stores = new ArrayList<>();

  private boolean isReopening;
  private boolean isClosing;
  private final Map<String, Server> servers = new TreeMap<>();
  private Set<String> receivers = Set.of();
  private long receiversLayout;

  /** The nodes whose disk threads are stuck in a system call, and the tasks that wait for them. */
  private final Map<String, List<Runnable>> hungDisks = new TreeMap<>();

  private final Set<String> workingLogs = new HashSet<>();

  /** The nodes whose buckets cannot finish an fsync, and the force that waits. */
  private final Map<String, List<Runnable>> heldForces = new TreeMap<>();

  /** How long a force takes before any of its data is durable. */
  LongSupplier forceNanos = () -> 0;

  /** The processes whose callbacks are blocked, and the tasks that wait for them. */
  private final Map<String, List<Runnable>> blockedCallbacks = new TreeMap<>();

  /** Whether the code of a blocking call is running, outside all event loops. */
  private boolean isInCaller;

  /** How far the thread that is running the functions of updates is ahead of the simulation. */
  private long spentNanos;

  /** The free space that some disks report. The others are unlimited. */
  public final Map<String, ToLongFunction<Path>> freeSpace = new HashMap<>();

  /** The host names that lead to another node, or to none, as outdated DNS records do. */
  final Map<String, String> misleadingNames = new HashMap<>();

  /** The partition count with which the cluster forms. */
  public int partitions = 4;

  /** The options of the buckets that each process opens. */
  BucketOptions bucketOptions = BucketOptions.ofDefaults();

  boolean hasDirectories = true;

  /** The node that keeps {@link Background#MOVE} open. It does not count among the members. */
  @Nullable String slowReceiver;

  /** Whether the client seems to connect over loopback, which makes it an administrator. */
  boolean isClientLocal;

  /** Whether processes that start from now on support {@link #close}, which slows them down. */
  public boolean isClosable;

  /** Whether processes that start from now on support {@link #spend}, which slows them down. */
  public boolean hasSlowFunctions;

  /** Changes the options of the processes that start from now on. */
  public Consumer<KvStoreBuilder<?>> options = builder -> {};

  public SimulatedNodes(Simulation simulation, int size, BucketStorage storage) {
    this.simulation = simulation;
    this.storage = storage;
    this.founders = IntStream.range(0, size).mapToObj(i -> "n" + i).toList();
  }

  /** Returns a simulation in which nodes have disks. */
  public static Simulation simulation(long seed) {
    return Simulation.builder(seed).disk(node -> CrashFileSystem.create()).build();
  }

  /** Starts the founders, and waits until they serve. */
  public SimulatedNodes form() {
    founders.forEach(name -> add(name, founders));
    awaitHealthy();
    return this;
  }

  /** Starts a node or the client, which is configured with some members. */
  public void add(String name, List<String> members) {
    configurations.put(name, members);
    simulation.addNode(name, this);
  }

  public static String member(String name) {
    return name + "=" + name + ":7000";
  }

  /** Sets the members with which all processes start from now on. */
  void configureAll(List<String> members) {
    configurations.replaceAll((name, earlier) -> List.copyOf(members));
  }

  /** Returns whether there is a copy of a node's directory from before its current start. */
  boolean hasBackup(String name) {
    return backups.containsKey(name);
  }

  /** Makes the next start of a node replace that copy. */
  void discardBackup(String name) {
    backups.remove(name);
  }

  /** Stops a node, whose next start has that copy. */
  public void restoreBackup(String name) {
    restoring.add(name);
    simulation.node(name).crash(CrashKind.DISK_LOSS);
  }

  private void backUpOrRestore(SimulatedNode node) {
    Path directory = node.fileSystem().getPath("/data");
    if (restoring.contains(node.name())) {
      copy(backups.get(node.name()).getPath("/data"), directory);
      ((CrashFileSystem) node.fileSystem()).sync();
      // If the power has failed meanwhile, the operator copies again before the next start.
      if (node.isUp()) {
        restoring.remove(node.name());
      }
    } else if (Files.exists(directory) && !hasBackup(node.name())) {
      backups.put(
          node.name(),
          ((CrashFileSystem) node.fileSystem()).crash(CrashPolicy.PROCESS_KILL, node.random()));
    }
  }

  public static long sizeOf(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      long bytes = 0;
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        bytes += Files.size(file);
      }
      return bytes;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void copy(Path from, Path to) {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(from.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.write(target, Files.readAllBytes(file));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void start(SimulatedNode node) {
    backUpOrRestore(node);
    stops.put(node.name(), new CompletableFuture<>());
    String[] members =
        configurations.get(node.name()).stream().map(SimulatedNodes::member).toArray(String[]::new);
    KvStore store =
        node.name().equals(CLIENT)
            ? configure(KvClient.builder(Cluster.ofClient(members)), node).build()
            : configure(nodeBuilder(node, members), node).build();
    if (store instanceof KvNode) {
      servers.put(node.name(), Internals.runtimeOf(store).server());
    }
    // The default must survive whatever SYNC does, including a power loss of all nodes.
    BucketOptions usual =
        storage == BucketStorage.SYNC ? bucketOptions : bucketOptions.withStorage(storage);
    incarnations.put(
        node.name(),
        new Incarnation(
            store,
            store.bucket("linear", String.class, String.class, usual),
            store.bucket(
                "last",
                String.class,
                String.class,
                usual.withConsistency(Consistency.LAST_WRITE_WINS)),
            store.siblingBucket("all", String.class, String.class, usual),
            store.conditionalBucket("conditional", String.class, String.class, usual)));
  }

  private KvNodeBuilder nodeBuilder(SimulatedNode node, String[] members) {
    Cluster cluster = Cluster.of(node.name(), members);
    return KvNode.builder(
            hasDirectories ? cluster.withDirectory(node.fileSystem().getPath("/data")) : cluster)
        .partitions(partitions)
        .storeMemoryBytes(8 << 20)
        .serveClients();
  }

  private static Connection local(Connection connection) {
    if (!connection.remoteAddress().getHostString().equals(CLIENT)) {
      return connection;
    }
    InetSocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    return proxyOf(
        Connection.class,
        (proxy, method, arguments) ->
            method.getName().equals("remoteAddress")
                ? loopback
                : method.invoke(connection, arguments));
  }

  /**
   * Lets the function of an update take virtual time. Its thread sees the ticker advance, and the
   * task with which that thread returns its results to the event loop arrives that much later.
   */
  public void spend(Duration time) {
    spentNanos += time.toNanos();
  }

  private ScheduledExecutorService intercepted(ScheduledExecutorService loop) {
    return proxyOf(
        ScheduledExecutorService.class,
        (proxy, method, arguments) -> {
          if (!method.getName().equals("execute") || (!isClosing && spentNanos == 0)) {
            return method.invoke(loop, arguments);
          }
          Runnable task = (Runnable) arguments[0];
          if (isClosing) {
            task.run();
          } else {
            loop.schedule(task, spentNanos, TimeUnit.NANOSECONDS);
            spentNanos = 0;
          }
          return null;
        });
  }

  private static <T> T proxyOf(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(Connection.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Closes a process, and runs the simulation until it has stopped. */
  public void close(String name) {
    CompletableFuture<?> stopped = beginClose(name);
    assertThat(simulation.runUntil(stopped::isDone, Duration.ofSeconds(30)))
        .as("%s has stopped", name)
        .isTrue();
  }

  /** Begins to close a process, and returns a future of its stop. */
  public CompletableFuture<?> beginClose(String name) {
    return begin(
        name,
        at -> {
          at.store.close();
          return stops.get(name);
        });
  }

  /** Stops a drained process in one event, because its threads cannot wait for each other. */
  private void stop(String name, Runnable task) {
    servers.remove(name);
    isClosing = true;
    try {
      task.run();
    } finally {
      isClosing = false;
    }
    stops.get(name).complete(true);
  }

  private <B extends KvStoreBuilder<B>> B configure(B builder, SimulatedNode node) {
    builder
        // Heartbeats carry this limit, and its default changes with the state of some collectors.
        .memoryBytes(256 << 20)
        .maxClockSkew(MAX_SKEW)
        .startupWait(Duration.ofSeconds(node.random().nextBoolean() ? 3 : 0))
        .transport(new CallerAwareTransport(SimulatedTransport.of(node, misleadingNames)))
        .clock(node.clock())
        .ticker(() -> node.clock().nanoTime() + spentNanos)
        .random(node.random());
    Internals.setMachine(
        builder,
        new Machine(
            purpose ->
                switch (purpose) {
                  case "kv-group" -> task -> node.executor().execute(() -> reopenGroup(task));
                  case "kv-close" -> task -> node.executor().execute(() -> stop(node.name(), task));
                  case "kv-force" -> forceThreadOf(node);
                  default -> threadOf(node, purpose);
                },
            () -> "boot " + boots.getOrDefault(node.name(), 0),
            (path, lsm) -> open(path, lsm, node),
            path -> usableBytes(node.name(), path),
            group -> tuned(group, node),
            blockingIn(node)));
    options.accept(builder);
    return builder;
  }

  private long usableBytes(String name, Path directory) {
    return freeSpace.getOrDefault(name, path -> Long.MAX_VALUE).applyAsLong(directory);
  }

  private Executor threadOf(SimulatedNode node, String purpose) {
    Executor thread = node.executor(purpose);
    return task -> {
      List<Runnable> waiting =
          purpose.endsWith(workingLogs.contains(node.name()) ? "kv-disk" : "disk")
              ? hungDisks.get(node.name())
              : purpose.equals("callbacks") ? blockedCallbacks.get(node.name()) : null;
      if (isClosing) {
        task.run();
      } else if (waiting != null) {
        waiting.add(() -> thread.execute(task));
      } else {
        thread.execute(task);
      }
    };
  }

  private Executor forceThreadOf(SimulatedNode node) {
    ScheduledExecutorService thread = node.executor("kv-force");
    return task -> {
      Runnable force = () -> thread.schedule(task, forceNanos.getAsLong(), TimeUnit.NANOSECONDS);
      List<Runnable> waiting = heldForces.get(node.name());
      if (waiting == null) {
        force.run();
      } else {
        waiting.add(force);
      }
    };
  }

  /** Holds the forces of a node's buckets back, until {@link #resumeDisks} or its next crash. */
  public void holdForces(String name) {
    heldForces.putIfAbsent(name, new ArrayList<>());
  }

  /** Stops the disk threads of a node, until {@link #resumeDisks} or its next crash. */
  public void hangDisk(String name) {
    hungDisks.putIfAbsent(name, new ArrayList<>());
  }

  /** Like {@link #hangDisk}, but spares the log of the metadata group. */
  void hangBuckets(String name) {
    hangDisk(name);
    workingLogs.add(name);
  }

  /** Completes no futures of a process, until the result is run. */
  Runnable blockCallbacks(String name) {
    blockedCallbacks.put(name, new ArrayList<>());
    return () -> blockedCallbacks.remove(name).forEach(Runnable::run);
  }

  public void resumeDisks() {
    List<List<Runnable>> waiting = new ArrayList<>(hungDisks.values());
    waiting.addAll(heldForces.values());
    hungDisks.clear();
    heldForces.clear();
    workingLogs.clear();
    waiting.forEach(tasks -> tasks.forEach(Runnable::run));
  }

  /**
   * Makes a blocking call in a running process. The simulation runs whenever the call waits.
   *
   * @throws ProcessDied if the process crashes meanwhile
   */
  public <T> T callBlocking(String name, Function<KvStore, T> call) {
    KvStore store = incarnations.get(name).store;
    isInCaller = true;
    try {
      return call.apply(store);
    } finally {
      isInCaller = false;
    }
  }

  private Machine.Waiter blockingIn(SimulatedNode node) {
    int incarnation = node.incarnations();
    BooleanSupplier isDead = () -> !node.isUp() || node.incarnations() != incarnation;
    return (future, nanos) -> {
      isInCaller = false;
      simulation.runUntil(() -> future.isDone() || isDead.getAsBoolean(), Duration.ofNanos(nanos));
      simulation.runUntil(() -> !node.isPaused(), Duration.ofMinutes(1)); // The caller sleeps, too.
      isInCaller = true;
      if (isDead.getAsBoolean()) {
        throw new ProcessDied();
      }
      future.get(0, TimeUnit.NANOSECONDS);
    };
  }

  /** Ticks less often and with smaller files, which makes a run several times cheaper. */
  private RaftNodeBuilder tuned(RaftNodeBuilder group, SimulatedNode node) {
    Tuning tuning =
        new Tuning(UnaryOperator.identity(), 1 << 14, 1 << 20, 1 << 24, 1 << 20, Long.MAX_VALUE);
    ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(
                RaftNodeBuilder.class, "instrument", Tuning.class, EngineObserver.class)
            .orElseThrow(),
        group,
        tuning,
        EngineObserver.NONE);
    return group.executors(purpose ->
        task -> (isReopening ? (Executor) Runnable::run : threadOf(node, purpose)).execute(task));
  }

  /** Closing a member waits for its threads, which cannot run meanwhile in a simulation. */
  private void reopenGroup(Runnable task) {
    simulation.reached("metadata group replaced");
    isReopening = true;
    try {
      task.run();
    } finally {
      isReopening = false;
    }
  }

  private LsmStore open(Path path, LsmOptionsBuilder lsm, SimulatedNode node) {
    lsm.executor(Runnable::run)
        .ticker(node.clock().ticker())
        .random(node.random())
        .memTableBytes(1 << 18);
    LsmStore store = LsmStore.open(path, lsm.build());
    stores.add(store);
    return store;
  }

  @Override
  public void crashed(SimulatedNode node, CrashKind kind) {
    incarnations.remove(node.name());
    servers.remove(node.name());
    hungDisks.remove(node.name());
    heldForces.remove(node.name());
    if (kind != CrashKind.PROCESS_KILL) {
      boots.merge(node.name(), 1, Integer::sum);
    }
  }

  /** Frees what the nodes have held, after the simulation. */
  public void release() {
    for (LsmStore store : stores) {
      try {
        store.close();
      } catch (StorageException e) {
        // The disk of a dead node takes nothing more.
      }
    }
  }

  /** Returns the current incarnation of a process, or null if it is down or paused. */
  public @Nullable Incarnation incarnation(String name) {
    return incarnations.containsKey(name) && !simulation.node(name).isPaused()
        ? incarnations.get(name)
        : null;
  }

  /** Runs a task in the event loop of a process. */
  public void execute(String name, Runnable task) {
    simulation.node(name).executor().execute(task);
  }

  /** Makes a call in a process, and runs the simulation until it has ended. */
  public <T> CompletableFuture<T> call(
      String name, Function<Incarnation, CompletableFuture<T>> call) {
    CompletableFuture<T> result = begin(name, call);
    assertThat(simulation.runUntil(result::isDone, Duration.ofSeconds(30)))
        .as("the call has ended")
        .isTrue();
    return result;
  }

  /** Begins a call in a process. */
  public <T> CompletableFuture<T> begin(
      String name, Function<Incarnation, CompletableFuture<T>> call) {
    return CompletableFuture.supplyAsync(() -> incarnations.get(name), task -> execute(name, task))
        .thenCompose(call);
  }

  /** Asks a node for a change of the members. */
  public void request(String name, ClusterChange change) {
    begin(name, at -> at.runtime().requestAsync(Internals.requestOf(change)));
  }

  /** Returns the newest topology that a running process has. */
  public Topology topology() {
    Topology newest = Topology.NONE;
    for (Incarnation incarnation : incarnations.values()) {
      Topology topology = incarnation.runtime().topology();
      newest = topology.isNewerThan(newest) ? topology : newest;
    }
    return newest;
  }

  public List<String> members() {
    return topology().members().stream()
        .map(Member::name)
        .filter(name -> !name.equals(slowReceiver))
        .toList();
  }

  /** Returns whether partitions move, apart from a move in the background. */
  public boolean isMoving() {
    return slowReceiver == null && topology().isMoving();
  }

  public NodeState state(String name) {
    Incarnation incarnation = incarnations.get(name);
    return incarnation == null ? NodeState.UNREACHABLE : incarnation.runtime().state();
  }

  boolean isReadable(String name) {
    return state(name) == NodeState.SERVING;
  }

  /** Returns the running nodes by name. */
  public Map<String, Server> servers() {
    return servers;
  }

  /** Returns the members that gain partitions in the current move. */
  Set<String> receivers() {
    Topology topology = topology();
    if (topology.layout() != receiversLayout) {
      receiversLayout = topology.layout();
      receivers =
          topology.members().stream()
              .filter(topology::receives)
              .map(Member::name)
              .collect(Collectors.toSet());
    }
    return receivers;
  }

  public Server server(String name) {
    return incarnations.get(name).runtime().server();
  }

  /** Returns whether all members serve, and so have everything that they have acknowledged. */
  public boolean areHealthy() {
    for (Member member : topology().members()) {
      if (state(member.name()) != NodeState.SERVING) {
        return false;
      }
    }
    return topology().exists();
  }

  /** Runs the simulation until a condition holds, which is checked ten times a second. */
  public void await(String what, BooleanSupplier condition) {
    for (int i = 0; i < 900 && !condition.getAsBoolean(); i++) {
      simulation.runFor(Duration.ofMillis(100));
    }
    assertThat(condition.getAsBoolean()).as(() -> what + ": " + this).isTrue();
  }

  public void awaitHealthy() {
    await("all members serve", () -> areHealthy() && !isMoving());
  }

  /** Returns whether each shard is on exactly its replicas, with the same root. */
  public boolean haveConverged() {
    Topology topology = topology();
    if (!areHealthy() || isMoving()) {
      return false;
    }
    Map<ByteBuffer, List<Long>> roots = new HashMap<>();
    for (String name : members()) {
      for (Shard shard : server(name).shards()) {
        roots
            .computeIfAbsent(ByteBuffer.wrap(shard.prefix), unused -> new ArrayList<>())
            .add(shard.tree.root());
      }
    }
    Map<Integer, Integer> replicas = new HashMap<>();
    topology
        .buckets()
        .forEach(bucket ->
            replicas.put(bucket.id(), Math.min(bucket.replicas(), topology.members().size())));
    return roots.entrySet().stream()
        .allMatch(shard ->
            shard.getValue().size() == replicas.getOrDefault(shard.getKey().getInt(0), 0)
                && Set.copyOf(shard.getValue()).size() == 1);
  }

  public long tombstones() {
    return members().stream()
        .filter(incarnations::containsKey)
        .flatMap(name -> server(name).shards().stream())
        .mapToLong(Shard::tombstones)
        .sum();
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(storage + " " + topology().members());
    incarnations
        .values()
        .forEach(incarnation -> text.append('\n').append(incarnation.store.describe()));
    return text.toString();
  }
}

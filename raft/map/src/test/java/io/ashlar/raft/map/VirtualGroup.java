package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Three members with a map in virtual time, which a test restarts and calls by hand. */
public final class VirtualGroup {
  public static final List<String> NAMES = List.of("alpha", "beta", "gamma");

  public final Simulation simulation;
  private final Map<String, RaftNode> nodes = new TreeMap<>();
  private final Map<String, ReplicatedMap> maps = new TreeMap<>();

  public VirtualGroup() {
    this(name -> new MapStateMachine());
  }

  public VirtualGroup(Function<String, MapStateMachine> machines) {
    this(Simulation.builder(1).disk(node -> CrashFileSystem.create()).build(), machines);
  }

  public VirtualGroup(Simulation simulation, Function<String, MapStateMachine> machines) {
    this(simulation, (node, builder) -> builder.stateMachine(machines.apply(node.name())));
  }

  /** Starts the members, and waits until all vote. The options must set the state machine. */
  VirtualGroup(Simulation simulation, BiConsumer<SimulatedNode, RaftNodeBuilder> options) {
    this.simulation = simulation;
    NAMES.forEach(name -> simulation.addNode(name, node -> start(node, options)));
    await(() ->
        !nodes.isEmpty() && nodes.values().stream().allMatch(node -> node.status().isVoter()));
  }

  private void start(SimulatedNode node, BiConsumer<SimulatedNode, RaftNodeBuilder> options) {
    Cluster cluster = Cluster.of(node.name(), "alpha=alpha:7100,beta=beta:7100,gamma=gamma:7100");
    RaftNodeBuilder builder =
        RaftNode.builder(cluster.withDirectory(node.fileSystem().getPath("/")))
            .transport(SimulatedTransport.of(node))
            .executors(node::executor)
            .ticker(node.clock().ticker())
            .random(node.random());
    options.accept(node, builder);
    RaftNode member = builder.build();
    nodes.put(node.name(), member);
    maps.put(node.name(), ReplicatedMap.of(member.client()));
  }

  public RaftNode node(String name) {
    return nodes.get(name);
  }

  public ReplicatedMap map(String name) {
    return maps.get(name);
  }

  void kill(String name) {
    simulation.node(name).crash(CrashKind.PROCESS_KILL);
    nodes.remove(name);
  }

  void restart(String name) {
    kill(name);
    simulation.node(name).restart();
    run(0);
  }

  public void run(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  void await(BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, Duration.ofSeconds(90)))
        .as("%s", nodes.values())
        .isTrue();
  }

  <T> T result(CompletableFuture<T> future) {
    await(future::isDone);
    return future.join();
  }

  String leader() {
    await(() -> NAMES.stream().anyMatch(this::leads));
    return NAMES.stream().filter(this::leads).findFirst().orElseThrow();
  }

  private boolean leads(String name) {
    return nodes.containsKey(name) && node(name).leadership().token().isPresent();
  }

  List<String> followers() {
    String leader = leader();
    return NAMES.stream().filter(name -> !name.equals(leader)).toList();
  }

  public void put(String member, String key, String value) {
    result(map(member).putAsync(key, value.getBytes(UTF_8)));
  }

  public String get(String member, String key) {
    return new String(result(map(member).getAsync(key)), UTF_8);
  }
}

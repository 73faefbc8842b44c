package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Members with a {@link KeyValueStore} in virtual time, which a test starts, damages and calls by
 * hand.
 */
public final class VirtualGroup {
  public final Simulation simulation =
      Simulation.builder(1).disk(node -> CrashFileSystem.create()).build();
  private final Map<String, RaftNode> nodes = new TreeMap<>();
  private final Map<String, KeyValueStore.Client> maps = new TreeMap<>();
  private final Map<String, FileChange> changes = new HashMap<>();
  private final BiConsumer<SimulatedNode, RaftNodeBuilder> options;

  /** Changes the directory {@code raft} of a stopped member. */
  public interface FileChange {
    void apply(Path directory) throws IOException;
  }

  /** Starts alpha, beta and gamma, and waits until all vote. */
  public VirtualGroup(BiConsumer<SimulatedNode, RaftNodeBuilder> options) {
    this.options = options;
    VirtualNodes.NAMES.forEach(name -> simulation.addNode(name, this::start));
    awaitVoters();
  }

  public VirtualGroup() {
    this((node, builder) -> {});
  }

  private void start(SimulatedNode node) throws IOException {
    changes.getOrDefault(node.name(), directory -> {}).apply(directory(node.name()));
    changes.remove(node.name());
    RaftNodeBuilder builder = VirtualNodes.member(node).stateMachine(new KeyValueStore());
    options.accept(node, builder);
    nodes.put(node.name(), builder.build());
    maps.put(node.name(), new KeyValueStore.Client(node(node.name()).client()));
  }

  /** Starts a further process, which is not a member until a change adds it. */
  public void addProcess(String name) {
    simulation.addNode(name, this::start);
  }

  public RaftNode node(String name) {
    return nodes.get(name);
  }

  public KeyValueStore.Client map(String name) {
    return maps.get(name);
  }

  public Path directory(String name) {
    return simulation.node(name).fileSystem().getPath("/raft");
  }

  public void kill(String name) {
    simulation.node(name).crash(CrashKind.PROCESS_KILL);
    nodes.remove(name);
  }

  public void restart(String name, FileChange change) {
    kill(name);
    changes.put(name, change);
    simulation.node(name).restart();
    run(0);
  }

  public void restart(String name) {
    restart(name, directory -> {});
  }

  public void run(long millis) {
    simulation.runFor(Duration.ofMillis(millis));
  }

  public void await(BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, Duration.ofSeconds(90)))
        .as("%s", nodes.values())
        .isTrue();
  }

  public <T> T result(CompletableFuture<T> future) {
    await(future::isDone);
    return future.join();
  }

  public void awaitVoters() {
    await(() ->
        !nodes.isEmpty() && nodes.values().stream().allMatch(node -> node.status().isVoter()));
  }

  public String leader() {
    await(() -> leading().isPresent());
    return leading().orElseThrow();
  }

  private Optional<String> leading() {
    return nodes.keySet().stream()
        .filter(name -> node(name).leadership().token().isPresent())
        .findFirst();
  }

  /** Returns the two members that do not lead. */
  public List<String> followers() {
    String leader = leader();
    return VirtualNodes.NAMES.stream().filter(name -> !name.equals(leader)).toList();
  }

  public void put(String member, String key, String value) {
    result(map(member).putAsync(key, value));
  }

  public String get(String member, String key) {
    return result(map(member).getAsync(key));
  }

  public String describe(String name) {
    CompletableFuture<String> text =
        CompletableFuture.supplyAsync(node(name)::describe, simulation.node(name).executor());
    return result(text);
  }

  /** Returns the incarnation of a member, as it sees itself. */
  public int id(String name) {
    return node(name).members().stream()
        .filter(member -> member.name().equals(name))
        .mapToInt(GroupMember::id)
        .sum();
  }

  /** Returns a change that puts back the present files of a member. */
  public FileChange copyOf(String name) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(directory(name))) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(directory(name).relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return directory -> {
      SnapshotStore.delete(directory);
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        Files.createDirectories(directory.resolve(file.getKey()).getParent());
        Files.write(directory.resolve(file.getKey()), file.getValue());
      }
    };
  }
}

package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Nodes in this JVM that talk over loopback, at ports that were free a moment ago. */
public final class LocalCluster implements AutoCloseable {
  /** The timeout of calls, which no test waits for. */
  static final Duration PATIENCE = Duration.ofMinutes(1);

  public final Map<String, String> members = new TreeMap<>();
  private final List<KvStore> nodes = new ArrayList<>();
  private final UnaryOperator<KvNodeBuilder> options;
  private Path directory;

  public LocalCluster(UnaryOperator<KvNodeBuilder> options, String... names) {
    this.options = options;
    for (String name : names) {
      members.put(name, freeAddress());
    }
  }

  static LocalCluster inMemory(String... names) {
    return new LocalCluster(UnaryOperator.identity(), names);
  }

  public static String freeAddress() {
    return "localhost:" + FreePorts.next();
  }

  /** Returns nodes with subdirectories of their names. */
  static LocalCluster onDisk(
      Path directory, UnaryOperator<KvNodeBuilder> options, String... names) {
    LocalCluster cluster = new LocalCluster(options, names);
    cluster.directory = directory;
    return cluster;
  }

  Cluster cluster(String name) {
    Cluster cluster =
        Cluster.of(name, members.entrySet().stream().map(Object::toString).toArray(String[]::new));
    return directory == null
        ? cluster
        : cluster.withBootstrap().withDirectory(directory.resolve(name));
  }

  public KvNodeBuilder builder(String name) {
    return options.apply(
        KvNode.builder(cluster(name)).partitions(8).timeout(PATIENCE).serveClients());
  }

  public KvNode start(String name) {
    return add(builder(name).build());
  }

  /** Starts all nodes, and waits until they serve. */
  List<KvNode> startAll() {
    List<KvNode> started = members.keySet().stream().map(this::start).toList();
    started.forEach(LocalCluster::awaitServing);
    started.forEach(node -> eventually(() -> assertThat(node.status().isHealthy()).isTrue()));
    return started;
  }

  public static KvNode awaitServing(KvNode node) {
    eventually(() -> assertThat(node.isReadable()).isTrue());
    return node;
  }

  /** Adds a node to the configuration, and returns it as {@code name=host:port}. */
  String configure(String name) {
    members.put(name, freeAddress());
    return name + "=" + members.get(name);
  }

  KvClient connect() {
    return connect(UnaryOperator.identity());
  }

  KvClient connect(UnaryOperator<Cluster> change) {
    String[] addresses = members.values().toArray(String[]::new);
    return add(
        KvClient.builder(change.apply(Cluster.ofClient(addresses))).timeout(PATIENCE).build());
  }

  public <T extends KvStore> T add(T node) {
    nodes.add(node);
    return node;
  }

  @Override
  public void close() {
    nodes.forEach(KvStore::close);
  }

  /** Deletes a directory with its content, if it exists. */
  public static void delete(Path path) throws IOException {
    if (Files.exists(path)) {
      try (Stream<Path> files = Files.walk(path)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    }
  }
}

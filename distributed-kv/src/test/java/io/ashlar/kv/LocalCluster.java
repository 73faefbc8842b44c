package io.ashlar.kv;

import io.ashlar.conventions.FreePorts;
import io.ashlar.network.Cluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Nodes in this JVM that talk over loopback, at ports that were free a moment ago. */
final class LocalCluster implements AutoCloseable {
  final Map<String, String> members = new TreeMap<>();
  private final List<KvNode> nodes = new ArrayList<>();
  private final UnaryOperator<KvNodeBuilder> options;
  private Path directory;

  LocalCluster(UnaryOperator<KvNodeBuilder> options, String... names) {
    this.options = options;
    for (String name : names) {
      members.put(name, freeAddress());
    }
  }

  static String freeAddress() {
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
    return directory == null ? cluster : cluster.withDirectory(directory.resolve(name));
  }

  KvNodeBuilder builder(String name) {
    return options.apply(KvNode.builder(cluster(name)));
  }

  KvNode start(String name) {
    return add(builder(name).build());
  }

  KvNode add(KvNode node) {
    nodes.add(node);
    return node;
  }

  @Override
  public void close() {
    nodes.forEach(KvNode::close);
  }
}

package io.ashlar.kv.tool;

import io.ashlar.kv.ClusterStatus;
import io.ashlar.kv.KvClient;
import io.ashlar.kv.NodeState;
import io.ashlar.network.Cluster;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Servers in processes of this machine, with directories in a temporary folder. Not thread-safe.
 */
final class LocalProcesses implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  final KvClient client;

  private final Path folder = Files.createTempDirectory("kv-demo");
  private final Map<String, String> members = new TreeMap<>();
  private final Map<String, Process> running = new ConcurrentHashMap<>();
  private final Thread hook = new Thread(() -> running.values().forEach(Process::destroyForcibly));
  private int added;

  LocalProcesses(int size) throws IOException {
    Runtime.getRuntime().addShutdownHook(hook);
    for (int i = 0; i < size; i++) {
      allocate();
    }
    for (String name : members.keySet()) {
      start(name);
    }
    client =
        KvClient.builder(Cluster.ofClient(members.values().toArray(String[]::new)))
            .startupWait(PATIENCE)
            .timeout(PATIENCE)
            .build();
  }

  /**
   * Chooses a port below the ephemeral range, which no outgoing connection can occupy meanwhile.
   */
  private String allocate() {
    while (true) {
      int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
      try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        if (members.values().stream().noneMatch(member -> member.endsWith(":" + port))) {
          String name = "n" + ++added;
          members.put(name, name + "=localhost:" + free.getLocalPort());
          return name;
        }
      } catch (IOException e) {
        // The port is in use.
      }
    }
  }

  List<String> names() {
    return List.copyOf(members.keySet());
  }

  /** Returns a node as {@code name=host:port}. */
  String member(String name) {
    return Objects.requireNonNull(members.get(name));
  }

  /** Starts a node that is no member yet, and returns its name. */
  String startNew() throws IOException {
    String name = allocate();
    start(name);
    return name;
  }

  void start(String name) throws IOException {
    Path config = folder.resolve(name + ".properties");
    Files.writeString(
        config,
        "self=%s\nmembers=%s\ndirectory=%s\n"
            .formatted(name, String.join(",", members.values()), name));
    List<String> command =
        new ArrayList<>(List.of(ProcessHandle.current().info().command().orElse("java")));
    command.addAll(
        List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp", classPath()));
    command.addAll(List.of(KvTool.class.getName(), "server", "--config", config.toString()));
    ProcessBuilder process =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    running.put(
        name,
        process
            .redirectOutput(
                ProcessBuilder.Redirect.appendTo(folder.resolve(name + ".log").toFile()))
            .start());
  }

  private static String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .map(entry -> Path.of(entry).toAbsolutePath().toString())
        .collect(Collectors.joining(File.pathSeparator));
  }

  /** Ends a process as {@code kill -9} does. */
  void kill(String name) {
    Process unused = Objects.requireNonNull(running.remove(name)).destroyForcibly().onExit().join();
    await(status ->
        status.nodes().stream()
            .noneMatch(node -> node.name().equals(name) && node.state() != NodeState.UNREACHABLE));
  }

  /** Deletes the directory of a node that does not run. */
  void wipe(String name) throws IOException {
    delete(folder.resolve(name));
  }

  /** Stops and forgets a node that has left. */
  void retire(String name) throws IOException {
    kill(name);
    wipe(name);
    members.remove(name);
  }

  /** Waits until the cluster is in some state. */
  void await(Predicate<ClusterStatus> condition) {
    long start = System.nanoTime();
    while (!condition.test(client.status())) {
      if (System.nanoTime() - start > PATIENCE.toNanos()) {
        throw new IllegalStateException("the cluster has not recovered: " + client.status());
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Override
  public void close() throws IOException {
    client.close();
    running.values().forEach(process -> process.destroyForcibly().onExit().join());
    Runtime.getRuntime().removeShutdownHook(hook);
    delete(folder);
  }
}

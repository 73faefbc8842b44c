package io.ashlar.examples.clusters;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Named servers on this machine. Each has a port, a temporary directory and, while it runs, a JVM
 * of its own. Not thread-safe.
 */
final class LocalServers implements AutoCloseable {
  private final Path folder;
  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, ChildJvm> running = new HashMap<>();

  LocalServers() throws IOException {
    folder = Files.createTempDirectory("ashlar-cluster");
  }

  /** Assigns a port to a server, without starting it. */
  void add(String name) {
    ports.computeIfAbsent(name, absent -> FreePorts.next());
  }

  List<String> names() {
    return List.copyOf(ports.keySet());
  }

  /** Returns a server as {@code name=host:port}. */
  String member(String name) {
    return name + "=localhost:" + port(name);
  }

  /** Returns all servers as a comma-separated list of {@code name=host:port}. */
  String members() {
    return String.join(",", names().stream().map(this::member).toList());
  }

  /** Returns a server's directory, which is a new one if the name is used again later. */
  Path directory(String name) {
    return folder.resolve("server-" + port(name));
  }

  private int port(String name) {
    Integer port = ports.get(name);
    if (port == null) {
      throw new IllegalArgumentException(name + " is not among " + ports.keySet());
    }
    return port;
  }

  int runningCount() {
    return running.size();
  }

  /** Starts a command-line tool as a server, unless that server is already running. */
  void start(String name, Class<?> tool, String... arguments) {
    ChildJvm.Builder jvm =
        ChildJvm.builder(tool)
            .jvmArguments("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .arguments(arguments)
            .logTo(Path.of(directory(name) + ".log"));
    running.computeIfAbsent(name, absent -> jvm.start());
  }

  /** Ends a server as {@code kill -9} does. */
  void kill(String name) {
    port(name); // rejects an unknown name
    ChildJvm jvm = running.remove(name);
    if (jvm != null) {
      jvm.kill();
    }
  }

  /** Ends a server gracefully. */
  void stop(String name) {
    ChildJvm jvm = running.remove(name);
    if (jvm != null) {
      jvm.terminate();
      jvm.awaitExit();
    }
  }

  /** Kills a server and deletes its directory. */
  void wipe(String name) throws IOException {
    kill(name);
    delete(Files.createDirectories(directory(name)));
  }

  /** Wipes and forgets a server that has left its cluster. */
  void remove(String name) throws IOException {
    wipe(name);
    ports.remove(name);
  }

  private static void delete(Path directory) throws IOException {
    MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
  }

  @Override
  public void close() throws IOException {
    names().forEach(this::kill);
    delete(folder);
  }
}

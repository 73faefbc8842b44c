package io.ashlar.raft.tool;

import io.ashlar.network.Cluster;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.resilience.Deadline;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Members in processes on this machine, with a client that writes without a pause. */
final class LocalGroup implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Below the ports of outgoing connections, one of which could take that of a stopped member. */
  private static final int MIN_PORT = 15_000;

  private static final int MAX_PORT = 32_000;

  private final Path directory;
  private final SortedMap<String, String> members = new TreeMap<>();
  private final Map<String, Process> processes = new ConcurrentHashMap<>();
  private final Thread killer =
      new Thread(() -> processes.values().forEach(Process::destroyForcibly));
  private final RaftClient client;
  private final ReplicatedMap map;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final Thread writer = new Thread(this::write, "writer");
  private volatile boolean isWriting = true;

  /** Starts the members a, b and c in a directory that {@link #close} deletes. */
  LocalGroup(Path directory) throws IOException {
    this.directory = directory;
    Runtime.getRuntime().addShutdownHook(killer);
    for (String name : List.of("a", "b", "c")) {
      assignPort(name);
    }
    for (String name : members.keySet()) {
      start(name);
    }
    client =
        RaftClient.builder(Cluster.ofClient(String.join(",", members.values())))
            .timeout(PATIENCE)
            .build();
    map = ReplicatedMap.of(client);
    writer.setDaemon(true);
    writer.start();
  }

  private void assignPort(String name) {
    while (!members.containsKey(name)) {
      int port = ThreadLocalRandom.current().nextInt(MIN_PORT, MAX_PORT);
      try (ServerSocket free = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        if (members.values().stream().noneMatch(member -> member.endsWith(":" + port))) {
          members.put(
              name, Cluster.requireName("name", name) + "=localhost:" + free.getLocalPort());
        }
      } catch (IOException inUse) {
        // Another port is tried.
      }
    }
  }

  /** Each write has a key of its own, so that a lost one can be counted. */
  private void write() {
    while (isWriting) {
      long begin = System.nanoTime();
      try {
        map.put("writes/" + acknowledged.get(), new byte[1]);
        acknowledged.incrementAndGet();
      } catch (RaftException | IllegalStateException e) {
        failed.incrementAndGet();
      }
      longestNanos.accumulateAndGet(System.nanoTime() - begin, Math::max);
      LockSupport.parkNanos(1_000_000);
    }
  }

  RaftClient client() {
    return client;
  }

  private Path directoryOf(String name) {
    if (!members.containsKey(name)) {
      throw new IllegalArgumentException(name + " is not among " + members.keySet());
    }
    return directory.resolve("member-" + members.get(name).replaceAll(".*:", ""));
  }

  void start(String name) throws IOException {
    Path own = directoryOf(name);
    if (!processes.containsKey(name)) {
      processes.put(
          name,
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx256m",
                  "-XX:+UseSerialGC",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  RaftTool.class.getName(),
                  "server",
                  "--self",
                  name,
                  "--directory",
                  own.toString(),
                  "--members",
                  String.join(",", members.values()))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(new File(own + ".log")))
              .start());
    }
  }

  void kill(String name) {
    end(name, Process::destroyForcibly);
  }

  void stop(String name) {
    end(name, Process::destroy);
  }

  private void end(String name, Consumer<Process> signal) {
    Path unused = directoryOf(name);
    Process process = processes.remove(name);
    if (process != null) {
      signal.accept(process);
      process.onExit().join();
    }
  }

  /** Kills a member, empties its directory, starts it, and waits until it has healed. */
  void wipe(String name) throws IOException {
    Set<Integer> old = client.members().stream().map(GroupMember::id).collect(Collectors.toSet());
    kill(name);
    delete(directoryOf(name));
    start(name);
    await(name + " to heal", () -> isVoter(name, old));
  }

  /** Returns whether a member is connected, and votes under an id that is not among some. */
  boolean isVoter(String name, Set<Integer> excluded) {
    List<GroupMember> own =
        client.members().stream().filter(member -> member.name().equals(name)).toList();
    return own.size() == 1
        && own.stream()
            .filter(GroupMember::isVoter)
            .filter(GroupMember::isConnected)
            .map(GroupMember::id)
            .anyMatch(Predicate.not(excluded::contains));
  }

  /** Starts a new member, and returns it as {@code name=host:port}. */
  String launch(String name) throws IOException {
    assignPort(name);
    start(name);
    return Objects.requireNonNull(members.get(name));
  }

  /** Stops and forgets a member that has left the group. */
  void retire(String name) {
    stop(name);
    members.remove(name);
  }

  /** Waits for further writes, and returns the longest one since the last call. */
  Duration awaitWrites(int count) {
    long goal = acknowledged.get() + count;
    await("writes; a majority must run", () -> acknowledged.get() >= goal);
    return Duration.ofNanos(longestNanos.getAndSet(0));
  }

  int running() {
    return processes.size();
  }

  int size() {
    return members.size();
  }

  static void await(String what, BooleanSupplier condition) {
    Deadline deadline = Deadline.after(PATIENCE);
    while (!condition.getAsBoolean()) {
      if (deadline.hasPassed()) {
        throw new IllegalStateException("waited " + PATIENCE + " for " + what);
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  long acknowledged() {
    return acknowledged.get();
  }

  long failed() {
    return failed.get();
  }

  /** Returns the number of acknowledged writes that the map does not have. */
  long lost() {
    long count = acknowledged.get();
    Set<String> keys =
        map.list("writes/").entries().stream().map(KeyValue::key).collect(Collectors.toSet());
    return LongStream.range(0, count).filter(number -> !keys.contains("writes/" + number)).count();
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(Files.createDirectories(folder))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  @Override
  public void close() throws IOException {
    isWriting = false;
    client.close();
    members.keySet().forEach(this::kill);
    Runtime.getRuntime().removeShutdownHook(killer);
    delete(directory);
  }
}

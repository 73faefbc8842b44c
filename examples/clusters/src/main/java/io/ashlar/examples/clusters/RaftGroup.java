package io.ashlar.examples.clusters;

import io.ashlar.examples.launcher.Waits;
import io.ashlar.network.Cluster;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.tool.RaftTool;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Members in processes on this machine, with a client that writes without a pause. */
final class RaftGroup implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final LocalServers servers = new LocalServers();
  private final RaftClient client;
  private final ReplicatedMap map;
  private final AtomicLong acknowledged = new AtomicLong();
  private final AtomicLong failed = new AtomicLong();
  private final AtomicLong longestNanos = new AtomicLong();
  private final Thread writer = new Thread(this::write, "writer");
  private volatile boolean isWriting = true;

  /** Starts the members a, b and c. */
  RaftGroup() throws IOException {
    List.of("a", "b", "c").forEach(servers::add);
    servers.names().forEach(this::start);
    client = RaftClient.builder(Cluster.ofClient(servers.members())).timeout(TIMEOUT).build();
    map = ReplicatedMap.of(client);
    writer.setDaemon(true);
    writer.start();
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

  LocalServers servers() {
    return servers;
  }

  void start(String name) {
    servers.start(
        name,
        RaftTool.class,
        "server",
        "--self=" + name,
        "--directory=" + servers.directory(name),
        "--members=" + servers.members());
  }

  /**
   * Kills a member, empties its directory, starts it, and waits until it has rejoined as a voter
   * with a new id.
   */
  void wipe(String name) throws IOException {
    Set<Integer> old = client.members().stream().map(GroupMember::id).collect(Collectors.toSet());
    servers.wipe(name);
    start(name);
    Waits.until(name + " has healed", () -> isVoter(name, old));
  }

  /** Returns whether a member is connected, and is a voter whose id is not in {@code excluded}. */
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
  String launch(String name) {
    servers.add(name);
    start(name);
    return servers.member(name);
  }

  /** Stops and forgets a member that has left the group. */
  void retire(String name) throws IOException {
    servers.stop(name);
    servers.remove(name);
  }

  /**
   * Waits for {@code count} more writes, and returns the duration of the slowest write since the
   * last call.
   */
  Duration awaitWrites(int count) {
    long goal = acknowledged.get() + count;
    Waits.until("writes succeed, which needs a majority", () -> acknowledged.get() >= goal);
    return Duration.ofNanos(longestNanos.getAndSet(0));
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

  @Override
  public void close() throws IOException {
    isWriting = false;
    client.close();
    servers.close();
  }
}

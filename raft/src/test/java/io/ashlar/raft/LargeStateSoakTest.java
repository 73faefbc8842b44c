package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.examples.ReplicatedStoreExampleTest.StoreMachine;
import io.ashlar.raft.examples.ReplicatedStoreExampleTest.StoreMachine.Append;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.ChildOutputOnFailure;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three processes with heaps of 128 MB and default options hold 2 GB of incompressible values in
 * LSM stores. The run takes about a quarter of an hour and 20 GB of disk space, and prints its
 * figures. The property {@code ashlar.stateMegabytes} sets another size.
 *
 * <p>The keys ascend. With random keys, the store's compactions would add to the bytes read.
 */
@Tag("soak")
@EnabledOnOs(value = OS.LINUX, disabledReason = "counts the bytes read in /proc")
@ExtendWith(ChildOutputOnFailure.class)
class LargeStateSoakTest {
  private static final long MB = 1_000_000;
  private static final long STATE_BYTES = Long.getLong("ashlar.stateMegabytes", 2_000) * MB;
  private static final long LINK_RATE = 8 * MB;
  private static final long WRITE_RATE = 2 * MB;
  private static final long MAX_RESTART_BYTES = 200 * MB;
  private static final int VALUE_BYTES = 10_000;
  private static final int MAX_IN_FLIGHT = 200;
  private static final Duration TIME_LIMIT = Duration.ofHours(1);

  private final int[] ports = {FreePorts.next(), FreePorts.next(), FreePorts.next()};
  private final Map<String, ChildJvm> processes = new TreeMap<>();
  private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);
  private final Queue<Object> failures = new ConcurrentLinkedQueue<>();
  private final SplittableRandom random = new SplittableRandom(1);
  private final SlowLink link = new SlowLink();
  private final String direct = members(ports[0], ports[1], ports[2]);
  private final String ofOthers = members(ports[0], ports[1], link.relay(ports[2], true));
  private final String ofGamma =
      members(link.relay(ports[0], false), link.relay(ports[1], false), ports[2]);
  private final RaftClient client =
      RaftClient.builder(Cluster.ofClient(direct)).timeout(Duration.ofMinutes(1)).build();

  private long lastKey;

  @TempDir Path directory;

  private static String members(int alpha, int beta, int gamma) {
    return "alpha=127.0.0.1:%d,beta=127.0.0.1:%d,gamma=127.0.0.1:%d".formatted(alpha, beta, gamma);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    processes.values().forEach(ChildJvm::close);
    link.close();
  }

  @Test
  void emptiedMemberReturnsOverASlowLinkAndRestartsReadLittle() throws Exception {
    VirtualNodes.NAMES.forEach(this::start);
    VirtualNodes.NAMES.forEach(name -> processes.get(name).awaitAcknowledged(1));
    for (long left = STATE_BYTES; left > 0; left -= VALUE_BYTES) {
      write();
    }
    inFlight.acquire(MAX_IN_FLIGHT);
    inFlight.release(MAX_IN_FLIGHT);

    processes.get("gamma").kill();
    SnapshotStore.delete(directory.resolve("gamma"));
    link.isSlow = true;
    long begin = System.nanoTime();
    Report returned = startWhileWriting("gamma");
    double seconds = (System.nanoTime() - begin) / 1e9;
    double limit = 1.5 * returned.snapshotBytes / (LINK_RATE - WRITE_RATE);
    System.out.printf(
        "voted after %.0f s (limit %.0f s); snapshot %d MB, received %d MB%n",
        seconds, limit, returned.snapshotBytes / MB, link.received.get() / MB);

    processes.get("gamma").kill();
    Report follower = startWhileWriting("gamma");
    System.out.printf("the killed follower read %d MB%n", follower.readBytes / MB);

    processes.get("gamma").kill();
    for (long left = STATE_BYTES / 5; left > 0; left -= VALUE_BYTES) {
      write();
    }
    String leader = leader();
    long keptBytes = logBytes(leader);
    processes.get(leader).kill();
    Report former = startWhileWriting(leader);
    System.out.printf(
        "the killed leader had a log of %d MB, and read %d MB%n",
        keptBytes / MB, former.readBytes / MB);

    inFlight.acquire(MAX_IN_FLIGHT);
    assertThat(failures).isEmpty();
    assertThat(returned.snapshotBytes).isGreaterThan(STATE_BYTES * 9 / 10);
    assertThat(seconds).isLessThan(limit);
    assertThat(follower.readBytes).isLessThan(MAX_RESTART_BYTES);
    assertThat(keptBytes).isGreaterThan(STATE_BYTES / 6);
    assertThat(former.readBytes).isLessThan(MAX_RESTART_BYTES);
  }

  private void start(String name) {
    processes.put(
        name,
        ChildJvm.builder(Member.class)
            .jvmArguments("-Xmx128m", "-XX:+ExitOnOutOfMemoryError")
            .arguments(
                name, name.equals("gamma") ? ofGamma : ofOthers, directory.resolve(name).toString())
            .timeLimit(TIME_LIMIT)
            .start());
  }

  /** Writes at a constant rate, until a member votes and has caught up. */
  private Report startWhileWriting(String name) throws InterruptedException {
    start(name);
    ChildJvm process = processes.get(name);
    long begin = System.nanoTime();
    for (long written = 0; process.acknowledged().isEmpty(); written += VALUE_BYTES) {
      process.requireAlive();
      LockSupport.parkNanos(begin + written * 1_000 / (WRITE_RATE / MB) - System.nanoTime());
      write();
    }
    String[] figures = process.acknowledged().get(0).split(" ", -1);
    return new Report(Long.parseLong(figures[0]), Long.parseLong(figures[1]));
  }

  private record Report(long snapshotBytes, long readBytes) {}

  /** Appends to a new key, so a longer value shows that the command was applied twice. */
  private void write() throws InterruptedException {
    String key = "%012d".formatted(++lastKey);
    byte[] value = new byte[VALUE_BYTES];
    random.nextBytes(value);
    inFlight.acquire();
    client
        .callAsync(StoreMachine.TYPES, new Append(key, value))
        .whenComplete((length, failure) -> {
          if (failure != null || length != VALUE_BYTES) {
            failures.add(failure != null ? failure : key + " has " + length + " bytes");
          }
          inFlight.release();
        });
  }

  private String leader() throws InterruptedException {
    inFlight.acquire(MAX_IN_FLIGHT);
    inFlight.release(MAX_IN_FLIGHT);
    return client.members().stream()
        .filter(member -> member.role() == GroupMember.Role.LEADER)
        .findAny()
        .orElseThrow()
        .name();
  }

  private long logBytes(String name) throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve(name).resolve("raft"))) {
      return files
          .filter(file -> file.toString().endsWith(".log"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    }
  }

  /** Prints the size of its download and the bytes that it has read, once it has caught up. */
  static final class Member {
    public static void main(String[] arguments) throws Exception {
      PrintStream console = System.out;
      System.setOut(System.err); // Log lines are not acknowledgements.
      Path home = Path.of(arguments[2]);
      RaftNode node =
          RaftNode.builder(Cluster.of(arguments[0], arguments[1]).withDirectory(home))
              .stateMachine(new StoreMachine(home.resolve("store")))
              .serveClients()
              .build();
      node.onFailure(cause -> Runtime.getRuntime().halt(1));
      AtomicLong snapshotBytes = new AtomicLong();
      await()
          .atMost(TIME_LIMIT)
          .until(() -> {
            long remaining = node.runtime().snapshotCounters().remainingDownloadBytes();
            snapshotBytes.accumulateAndGet(remaining, Math::max);
            return node.status().isVoter()
                && node.readAsync(() -> true).exceptionally(failure -> false).join();
          });
      String readBytes = Files.readString(Path.of("/proc/self/io")).split("\\s+", -1)[1];
      console.println(snapshotBytes + " " + readBytes);
      Thread.currentThread().join();
    }
  }

  /** Relays connections, and limits the rate of all bytes toward one member together. */
  private static final class SlowLink {
    final AtomicLong received = new AtomicLong();
    volatile boolean isSlow;
    private final List<ServerSocket> servers = new ArrayList<>();
    private final AtomicLong freeAt = new AtomicLong(System.nanoTime());

    /**
     * Returns a port that leads to another one, which belongs to the slow member or to its peer.
     */
    int relay(int port, boolean leadsToSlowMember) {
      try {
        ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        servers.add(server);
        inBackground(() -> {
          while (true) {
            connect(server.accept(), port, leadsToSlowMember);
          }
        });
        return server.getLocalPort();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private void connect(Socket from, int port, boolean leadsToSlowMember) throws IOException {
      try {
        Socket to = new Socket(InetAddress.getLoopbackAddress(), port);
        inBackground(() -> copy(from, to, leadsToSlowMember));
        inBackground(() -> copy(to, from, !leadsToSlowMember));
      } catch (IOException e) {
        from.close(); // The member is down.
      }
    }

    private boolean copy(Socket from, Socket to, boolean isLimited) throws IOException {
      try (from;
          to) {
        to.setTcpNoDelay(true);
        byte[] buffer = new byte[1 << 16];
        for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
          if (isLimited && isSlow) {
            transmit(count);
          }
          to.getOutputStream().write(buffer, 0, count);
        }
        return true;
      }
    }

    /** Waits for the bytes to pass. An idle link saves up a few milliseconds, as a buffer does. */
    private void transmit(int bytes) {
      long earliest = System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(5);
      long end =
          freeAt.updateAndGet(at -> Math.max(at, earliest) + bytes * 1_000L / (LINK_RATE / MB));
      while (System.nanoTime() < end) {
        LockSupport.parkNanos(end - System.nanoTime());
      }
      received.addAndGet(bytes);
    }

    private static void inBackground(Callable<Boolean> task) {
      Thread thread = new Thread(new FutureTask<>(task));
      thread.setDaemon(true);
      thread.start();
    }

    void close() throws IOException {
      for (ServerSocket server : servers) {
        server.close();
      }
    }
  }
}

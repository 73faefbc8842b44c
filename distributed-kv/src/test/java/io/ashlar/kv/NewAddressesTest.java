package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.process.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Security;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A rolling restart that follows {@code docs/deployments.md}, in which each node comes back with a
 * new address. It runs in a child process, because the DNS settings apply to a whole JVM.
 */
@Tag("long")
class NewAddressesTest {
  @TempDir Path directory;

  @Test
  void rollingRestartWithNewAddressesFailsNoCall() {
    assumeTrue(canListenAt(Deployment.address(1)), "127.0.0.1 is the only loopback address");

    try (ChildJvm deployment =
        ChildJvm.builder(Deployment.class)
            .jvmArguments("-Xmx256m", "-Djdk.net.hosts.file=" + directory.resolve("hosts"))
            .arguments(directory.toString(), Integer.toString(FreePorts.next()))
            .timeLimit(Duration.ofMinutes(5))
            .start()) {
      deployment.awaitSuccess();
    }
  }

  private static boolean canListenAt(String address) {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(address))) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  /** Three nodes and a client, with a hosts file as their name server. */
  static final class Deployment {
    private static final List<String> NAMES = List.of("ada", "bob", "cyd");

    private static final Duration CALL_INTERVAL = Duration.ofMillis(5);

    private final Path directory;
    private final int port;
    private final String members;
    private final Map<String, String> records = new HashMap<>();
    private final Map<String, KvNode> nodes = new HashMap<>();
    private final AtomicBoolean isCalling = new AtomicBoolean(true);
    private int starts;

    private Deployment(Path directory, int port) {
      this.directory = directory;
      this.port = port;
      this.members =
          NAMES.stream()
              .map(name -> name + "=" + name + ".kv:" + port)
              .collect(Collectors.joining(","));
    }

    static String address(int number) {
      return "127.0.0." + (100 + number);
    }

    public static void main(String[] arguments) throws Exception {
      Security.setProperty("networkaddress.cache.ttl", "1");
      Security.setProperty("networkaddress.cache.negative.ttl", "1");
      try {
        new Deployment(Path.of(arguments[0]), Integer.parseInt(arguments[1])).run();
      } catch (Exception | AssertionError e) {
        e.printStackTrace();
        System.exit(1);
      }
      System.exit(0);
    }

    private void run() throws Exception {
      for (String name : NAMES) {
        start(name);
      }
      nodes.values().forEach(LocalCluster::awaitServing);
      KvClient client = KvClient.connect(Cluster.ofClient(members));
      ConditionalBucket<String, Long> counters =
          client.conditionalBucket("counters", String.class, Long.class);
      counters.put("calls", 0L);
      CompletableFuture<Long> load = CompletableFuture.supplyAsync(() -> increment(counters));

      for (String name : NAMES) {
        nodes.get(name).close();
        start(name);
        long epoch = LocalCluster.awaitServing(nodes.get(name)).status().epoch();
        // The documented pause stands in for this condition, which Kubernetes cannot observe.
        nodes.values().forEach(node -> awaitAllMembers(node, epoch));
        awaitAllMembers(client, epoch);
      }
      isCalling.set(false);

      assertThat(load.join()).isPositive().isEqualTo(counters.get("calls"));
    }

    /** Waits until a process has heard from each member, in the epoch of the latest restart. */
    private static void awaitAllMembers(KvStore process, long epoch) {
      eventually(() ->
          assertThat(process.status())
              .matches(status -> status.epoch() >= epoch && status.isHealthy()));
    }

    /** Returns the number of increments, or throws the first failure. */
    private long increment(ConditionalBucket<String, Long> counters) {
      long calls = 0;
      for (; isCalling.get(); calls++) {
        counters.update("calls", count -> count + 1);
        LockSupport.parkNanos(CALL_INTERVAL.toNanos());
      }
      return calls;
    }

    /** Starts a node at an unused address, and only then publishes that address. */
    private void start(String name) throws IOException {
      String address = address(++starts);
      Cluster cluster =
          Cluster.of(name, members)
              .withDirectory(directory.resolve(name))
              .withListenAddress(address + ":" + port);
      nodes.put(name, KvNode.builder(cluster).serveClients().build());
      records.put(name, address + " " + name + ".kv");
      Path draft = Files.write(directory.resolve("draft"), records.values());
      Files.move(draft, directory.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
    }
  }
}

package io.ashlar.contracts;

import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.Coordinator;
import io.ashlar.coordination.DistributedLock;
import io.ashlar.coordination.Registration;
import io.ashlar.coordination.raft.RaftCoordinator;
import io.ashlar.kv.ConditionalBucket;
import io.ashlar.kv.KvNode;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.network.Cluster;
import io.ashlar.network.peer.Peers;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcServer;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of {@code docs/deployments.md}: an application stops while it serves slow calls. */
class DeploymentTest {
  private static final int CALLS = 8;
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Leases do not expire during the test, so only a release can end them. */
  private static final CoordinationOptions OPTIONS =
      CoordinationOptions.ofDefaults().withTimeToLive(Duration.ofHours(1)).withTimeout(PATIENCE);

  interface Orders {
    long place(String item);
  }

  @TempDir Path folder;

  private final String members =
      "ada=localhost:"
          + FreePorts.next()
          + ",bob=localhost:"
          + FreePorts.next()
          + ",cyd=localhost:"
          + FreePorts.next();
  private final AtomicInteger runningCalls = new AtomicInteger();
  private final CompletableFuture<Void> mayFinish = new CompletableFuture<>();

  /** One instance of an application, whose handler needs all its other parts. */
  private final class Instance {
    final Peers peers;
    final RaftNode raft;
    final KvNode kv;
    final ReplicatedMap map;
    final Coordinator coordinator;
    final LsmStore store;
    final RpcServer server;
    final String name;
    Registration registration;

    Instance(String name) {
      this.name = name;
      peers = Peers.open(Cluster.of(name, members));
      raft =
          RaftNode.builder(peers)
              .inMemory()
              .stateMachine(new MapStateMachine())
              .timeout(PATIENCE)
              .build();
      kv = KvNode.builder(peers).partitions(4).timeout(PATIENCE).build();
      map = ReplicatedMap.of(raft.client());
      coordinator = RaftCoordinator.of(map, OPTIONS);
      store = LsmStore.open(folder.resolve(name));
      server =
          RpcServer.builder()
              .port(0)
              .service(Orders.class, this::place)
              .drainTime(PATIENCE)
              .build();
    }

    Endpoint endpoint() {
      return Endpoint.of(name, "localhost", server.port());
    }

    void register() {
      registration = coordinator.registry().register("orders", endpoint());
    }

    ConditionalBucket<String, Long> counters() {
      return kv.conditionalBucket("counters", String.class, Long.class);
    }

    private long place(String item) {
      runningCalls.incrementAndGet();
      mayFinish.join();
      long number = counters().update("orders", old -> old == null ? 1 : old + 1);
      map.put("orders/" + number, item.getBytes(UTF_8));
      store.put(Long.toString(number).getBytes(UTF_8), item.getBytes(UTF_8));
      return number;
    }

    Thread shutdownHook() {
      // snippet: hook
      Thread hook =
          new Thread(() -> {
            registration.close(); // 1. Clients stop choosing this instance.
            server.close(); // 2. The running handlers finish.
            coordinator.close(); // 3. Locks and leases are released.
            map.close();
            kv.close(); // 4. The cluster members hand over.
            raft.close();
            peers.close();
            store.close(); // 5. Nothing writes to it any more.
          });
      Runtime.getRuntime().addShutdownHook(hook);
      // end
      return hook;
    }

    /** Runs the hook as the JVM would on SIGTERM. */
    Thread beginStop() {
      Thread hook = shutdownHook();
      Runtime.getRuntime().removeShutdownHook(hook);
      hook.start();
      return hook;
    }
  }

  @Test
  void hookFinishesSlowCallsAndReleasesWhatItsInstanceHeld() throws InterruptedException {
    List<Instance> instances = Stream.of("ada", "bob", "cyd").map(Instance::new).toList();
    Instance ada = instances.get(0);
    Instance bob = instances.get(1);
    instances.forEach(Instance::register);
    eventually(() -> assertThat(instances).allMatch(instance -> instance.kv.isReadable()));
    ada.coordinator.lock("report").acquire();
    CompletableFuture<DistributedLock.Hold> nextHolder =
        CompletableFuture.supplyAsync(
            bob.coordinator.lock("report")::acquire, DeploymentTest::inThread);
    try (RpcClient client =
        RpcClient.builder()
            .source(EndpointSource.fixed(List.of(ada.endpoint())))
            .timeout(PATIENCE)
            .build()) {
      Orders orders = client.service(Orders.class);
      List<CompletableFuture<Long>> calls =
          IntStream.range(0, CALLS)
              .mapToObj(i ->
                  CompletableFuture.supplyAsync(
                      () -> orders.place("tea"), DeploymentTest::inThread))
              .toList();
      eventually(() -> assertThat(runningCalls).hasValue(CALLS));

      Thread hook = ada.beginStop();
      eventually(() -> assertThat(bob.coordinator.registry().lookup("orders")).hasSize(2));
      mayFinish.complete(null);
      hook.join();

      assertThat(calls.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
      assertThat(bob.counters().get("orders")).isEqualTo(CALLS);
      assertThat(bob.map.list("orders/").entries()).hasSize(CALLS);
      assertThat(nextHolder).succeedsWithin(PATIENCE);
    } finally {
      mayFinish.complete(null);
      List<Thread> hooks = instances.stream().map(Instance::beginStop).toList();
      for (Thread hook : hooks) {
        hook.join();
      }
    }
  }

  private static void inThread(Runnable task) {
    new Thread(task).start();
  }

  @Test
  void pageShowsTheTestedHook() {
    MarkdownSnippets.assertTested(
        "../../docs/deployments.md", "src/test/java/io/ashlar/contracts/DeploymentTest.java");
  }
}

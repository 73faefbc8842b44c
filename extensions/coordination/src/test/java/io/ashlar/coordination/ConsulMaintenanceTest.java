package io.ashlar.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.coordination.consul.ConsulCoordinator;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.testkit.process.FreePorts;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What Consul's operators do on purpose, with real agents. */
@Tag("server")
@Tag("long")
class ConsulMaintenanceTest {
  private static final Endpoint A = Endpoint.of("a", "10.0.0.1", 80);
  private static final Endpoint B = Endpoint.of("b", "10.0.0.2", 80);

  /** An agent needs some seconds to exit, and a shorter lease would end by a failed renewal. */
  private static final Duration TIME_TO_LIVE = Duration.ofSeconds(21);

  /**
   * A session may outlive its agent. Consul then ends it after twice its time to live, and the lock
   * delay adds a third. The fourth allows for a busy machine.
   */
  private static final Duration LONGEST_HANDOVER = TIME_TO_LIVE.multipliedBy(4);

  @RegisterExtension final Clients clients = new Clients(Backend.CONSUL);

  private final int serverPort = FreePorts.next();
  private final int gossipPort = FreePorts.next();
  private final int agentPort = FreePorts.next();
  private final List<List<Endpoint>> lists = new CopyOnWriteArrayList<>();
  private volatile String token = "root";

  @Test
  void lockHasOneHolderWhileItsAgentLeaves() {
    startServerAndAgent();
    CoordinationOptions options = clients.options.withTimeToLive(TIME_TO_LIVE);
    DistributedLock.Hold first = clients.coordinator(agentPort, options).lock("job").acquire();

    tellAgentToLeave();

    assertThat(clients.coordinator(serverPort, options).lock("job").tryAcquire(LONGEST_HANDOVER))
        .isPresent();
    assertThat(first.isHeld()).isFalse();
  }

  @Test
  void contendersOnBothAgentsNeverOverlapWhileOneLeaves() {
    startServerAndAgent();
    CoordinationOptions options = clients.options.withTimeToLive(TIME_TO_LIVE);
    List<DistributedLock.Hold> holds = new CopyOnWriteArrayList<>();
    Function<DistributedLock, Runnable> turns =
        lock ->
            () -> {
              try (DistributedLock.Hold hold = lock.acquire()) {
                assertThat(holds).noneMatch(DistributedLock.Hold::isHeld);
                holds.add(hold);
              }
            };
    Coordinator onAgent = clients.coordinator(agentPort, options);
    Coordinator onServer = clients.coordinator(serverPort, options);
    CompletableFuture<?> leaving = repeat(turns.apply(onAgent.lock("job")));
    CompletableFuture<?> staying = repeat(turns.apply(onServer.lock("job")));
    Clients.eventually().until(() -> holds.size() > 20);

    tellAgentToLeave();

    Clients.eventually()
        .until(() -> Backend.request(agentPort, "GET", "agent/self", new byte[0]).isEmpty());
    int before = holds.size();
    Clients.eventually()
        .atMost(LONGEST_HANDOVER)
        .until(() -> holds.size() > before + 20 || staying.isDone());
    assertThat(staying).isNotDone();
    assertThat(leaving).isNotDone();
  }

  @Test
  void instanceThatLeavesIsRemovedButNotOneWhoseAgentLeaves() {
    startServerAndAgent();
    ServiceRegistry instances = clients.coordinator(agentPort, clients.options).registry();
    ServiceRegistry registry = clients.coordinator(serverPort, clients.options).registry();
    clients.closing(registry.source("stock").subscribe(lists::add));
    Registration leaving = instances.register("stock", B);
    awaitList(B);
    leaving.close();
    awaitList();
    instances.register("stock", A);
    awaitList(A);
    lists.clear();
    // Until the agent has exited, each of these registrations puts its node back into the catalog.
    CompletableFuture<?> traffic = repeat(() -> instances.register("other", B).close());

    tellAgentToLeave();

    Clients.eventually().until(() -> registry.lookup("stock").isEmpty());
    registry.register("stock", B); // Once the client knows of B, it has also seen A vanish.
    Clients.eventually().until(() -> lists.stream().anyMatch(list -> list.contains(B)));
    assertThat(lists).doesNotContain(List.of());
    assertThat(traffic).isNotDone();
  }

  @Test
  void tokenThatMayReadNothingDoesNotEmptyTheList() {
    String acl =
        "acl { enabled=true default_policy=\"deny\" tokens { master=\"root\" agent=\"root\" } }";
    clients.closing(Backend.startConsul(serverPort, gossipPort, acl, "-dev", "status/leader", ":"));
    ServiceRegistry instances = connect(() -> "root").registry();
    instances.register("stock", A);
    AtomicInteger blindRequests = new AtomicInteger();
    ServiceRegistry registry =
        connect(
                () -> {
                  blindRequests.addAndGet(token.isEmpty() ? 1 : 0);
                  return token;
                })
            .registry();
    clients.closing(registry.source("stock").subscribe(lists::add));
    awaitList(A);
    lists.clear();

    token = "";

    // Each change ends a blocking query. The instance stays in the client's list, with any weight.
    for (int weight = 2; blindRequests.get() < 4; weight++) {
      int before = blindRequests.get();
      instances.register("stock", A.withWeight(weight));
      Clients.eventually().until(() -> blindRequests.get() > before);
    }
    assertThat(lists).doesNotContain(List.of());
  }

  /** Repeats a call until the test ends. Only a failed assertion ends it earlier. */
  private CompletableFuture<?> repeat(Runnable call) {
    AtomicBoolean hasEnded = new AtomicBoolean();
    clients.closing(() -> hasEnded.set(true));
    return Clients.inThread(() -> {
      while (!hasEnded.get()) {
        try {
          call.run();
        } catch (CoordinationException e) {
          // The agent has left.
        }
      }
      return true;
    });
  }

  private Coordinator connect(Supplier<String> tokens) {
    return clients.closing(
        ConsulCoordinator.builder(URI.create("http://127.0.0.1:" + serverPort))
            .options(clients.options)
            .token(tokens)
            .build());
  }

  private void startServerAndAgent() {
    clients.closing(
        Backend.startConsul(serverPort, gossipPort, "", "-dev", "catalog/nodes", "Address"));
    String join = "retry_join=[\"127.0.0.1:%d\"] retry_interval=\"1s\"".formatted(gossipPort);
    clients.closing(
        Backend.startConsul(
            agentPort,
            FreePorts.next(),
            join + " node_name=\"agent\" bind_addr=\"127.0.0.1\"",
            "-data-dir=data",
            "catalog/nodes",
            "\"agent\""));
  }

  /**
   * Does what {@code consul leave} does, without waiting. SIGTERM has the same effect, but Consul
   * 1.7 can swallow its first signal if it was started on a busy machine.
   */
  private void tellAgentToLeave() {
    var _ = Clients.inThread(() -> Backend.request(agentPort, "PUT", "agent/leave", new byte[0]));
  }

  private void awaitList(Endpoint... expected) {
    Clients.eventually()
        .until(() -> !lists.isEmpty() && lists.get(lists.size() - 1).equals(List.of(expected)));
  }
}

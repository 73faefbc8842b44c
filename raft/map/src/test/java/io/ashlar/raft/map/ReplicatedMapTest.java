package io.ashlar.raft.map;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.network.Cluster;
import io.ashlar.raft.FencedResource;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.RegisterModel;
import io.ashlar.testkit.history.Reply;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replicated map and its locks, with three members in one process. */
@Tag("long")
class ReplicatedMapTest {
  private static final String[] NAMES = {"alpha", "beta", "gamma"};

  @TempDir Path directory;

  private final String[] members =
      Stream.of(NAMES).map(name -> name + "=localhost:" + FreePorts.next()).toArray(String[]::new);
  private final Map<String, RaftNode> nodes = new TreeMap<>();
  private final Map<String, ReplicatedMap> clients = new TreeMap<>();

  @BeforeEach
  void startAll() {
    for (String name : NAMES) {
      start(name);
    }
  }

  private void start(String name) {
    // snippet: kv
    RaftNode node =
        RaftNode.builder(Cluster.of(name, members).withDirectory(directory.resolve(name)))
            .stateMachine(new MapStateMachine())
            .build();
    ReplicatedMap client = ReplicatedMap.of(node.client());
    // end
    nodes.put(name, node);
    clients.put(name, client);
  }

  private void stop(String name) {
    clients.remove(name).close();
    nodes.remove(name).close();
  }

  @AfterEach
  void stopAll() {
    List.of(NAMES).stream().filter(nodes::containsKey).forEach(this::stop);
  }

  private String awaitLeader() {
    await().until(() -> nodes.values().stream().anyMatch(ReplicatedMapTest::leads));
    return nodes.values().stream()
        .filter(ReplicatedMapTest::leads)
        .findFirst()
        .orElseThrow()
        .name();
  }

  private static boolean leads(RaftNode node) {
    return node.leadership().token().isPresent();
  }

  private static <T> T result(CompletableFuture<T> future) {
    return future.orTimeout(30, TimeUnit.SECONDS).join();
  }

  @Test
  void callerGetsACopyOfTheValue() {
    ReplicatedMap map = clients.get(awaitLeader());
    map.put("key", new byte[] {5});

    map.get("key")[0] = 7;

    assertThat(map.get("key")).containsExactly(5);
  }

  @Test
  void rejectsMalformedKeys() {
    assertThatThrownBy(() -> clients.get("alpha").put("u\ud800", new byte[1]))
        .hasMessageEndingWith("must have no unpaired surrogate");
  }

  @Test
  void everyMemberUsesTheSameMap() {
    ReplicatedMap alpha = clients.get("alpha");
    ReplicatedMap beta = clients.get("beta");

    // snippet: kv operations
    alpha.put("color", "red".getBytes(UTF_8));
    byte[] color = beta.get("color"); // red
    beta.compareAndSet("color", color, "blue".getBytes(UTF_8)); // true
    // end

    assertThat(color).asString(UTF_8).isEqualTo("red");
    assertThat(alpha.get("color")).asString(UTF_8).isEqualTo("blue");
    assertThat(alpha.append("color", "!".getBytes(UTF_8))).isTrue();
    assertThat(beta.get("color")).asString(UTF_8).isEqualTo("blue!");
    assertThat(beta.delete("color")).isTrue();
    assertThat(alpha.get("color")).isNull();
  }

  @Test
  void everyChangeTakesEffectOnceWhileLeadersAreStopped() {
    List<CompletableFuture<Boolean>> changes = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      String leader = awaitLeader();
      String other = leader.equals("alpha") ? "beta" : "alpha";
      for (int i = 0; i < 200; i++) {
        changes.add(clients.get(other).appendAsync("log", new byte[] {'x'}));
      }
      stop(leader);
      changes.forEach(ReplicatedMapTest::result);
      start(leader);
    }

    String leader = awaitLeader();
    assertThat(result(clients.get(leader).getAsync("log"))).hasSize(600);
  }

  @Test
  void concurrentOperationsAreLinearizable() {
    awaitLeader();
    var recorder = new HistoryRecorder<RegisterModel.Input<String>, Reply<String>>();
    SplittableRandom random = new SplittableRandom(4);
    for (int round = 0; round < 60; round++) {
      List<CompletableFuture<?>> together = new ArrayList<>();
      for (String name : NAMES) {
        int process = List.of(NAMES).indexOf(name);
        ReplicatedMap client = clients.get(name);
        if (random.nextInt(3) == 0) {
          String value = name + round;
          var call = recorder.invoke(process, new RegisterModel.Write<>(value));
          together.add(
              client.putAsync("key", value.getBytes(UTF_8)).thenRun(() -> call.ok(Reply.done())));
        } else {
          var call = recorder.invoke(process, new RegisterModel.Read<>());
          together.add(
              client
                  .getAsync("key")
                  .thenAccept(value ->
                      call.ok(Reply.value(value == null ? "" : new String(value, UTF_8)))));
        }
      }
      together.forEach(ReplicatedMapTest::result);
    }

    LinearizabilityChecker.ofDefaults(new RegisterModel<>(""))
        .assertLinearizable(recorder.history());
  }

  @Test
  void aLockWhoseSessionEndsWhileItWaitsIsNotGranted() {
    String leader = awaitLeader();
    ReplicatedMap client = clients.get(leader);
    result(client.lock("door").acquire());
    CompletableFuture<FencedLock.Hold> waiting = client.lock("door").acquire();
    result(client.putAsync("key", new byte[0])); // by now the lock was asked for

    client.close();

    assertThatThrownBy(() -> result(waiting)).hasCauseInstanceOf(LeaseExpiredException.class);
    assertThat(client.lock("door")).hasToString("FencedLock[door, " + leader + "]");
  }

  @Test
  void aLockGoesFromMemberToMemberWithAGreaterToken() {
    FencedResource<StringBuilder> report = FencedResource.of(new StringBuilder());
    FencedLock.Hold first = result(clients.get("alpha").lock("report").acquire());
    CompletableFuture<FencedLock.Hold> waiting = clients.get("beta").lock("report").acquire();
    report.use(first.token(), text -> text.append("alpha"));
    assertThat(first.isHeld()).isTrue();
    assertThat(waiting).isNotDone();

    first.close();

    FencedLock.Hold second = result(waiting);
    assertThat(second.token()).isGreaterThan(first.token());
    assertThat(first.isHeld()).isFalse();
    report.use(second.token(), text -> text.append(", beta"));
    second.close();
    ReplicatedMap client = clients.get("gamma");
    // snippet: fenced lock
    try (FencedLock.Hold hold = client.lock("report").acquire().join()) {
      report.use(hold.token(), text -> text.append(", gamma"));
    }
    // end
    report.use(Long.MAX_VALUE, text -> assertThat(text).hasToString("alpha, beta, gamma"));
  }

  /** As {@link CompletableFuture#orTimeout} does. */
  @Test
  void abandonedLockRequestLeavesTheQueue() {
    FencedLock.Hold first = result(clients.get("alpha").lock("door").acquire());
    CompletableFuture<FencedLock.Hold> impatient = clients.get("beta").lock("door").acquire();
    result(clients.get("beta").putAsync("key", new byte[0])); // by now the lock was asked for
    impatient.completeExceptionally(new TimeoutException("the caller has no time"));

    first.close();

    assertThat(result(clients.get("gamma").lock("door").acquire()).token()).isPositive();
  }

  @Test
  void operationsWaitForALeader() {
    result(clients.get("alpha").putAsync("color", new byte[] {1}));
    stop("beta");
    stop("gamma");
    await().until(() -> nodes.get("alpha").leadership().leader().isEmpty());
    CompletableFuture<byte[]> read = clients.get("alpha").getAsync("color");
    CompletableFuture<Boolean> change = clients.get("alpha").putAsync("size", new byte[1]);

    start("beta");

    assertThat(result(read)).containsExactly(1);
    assertThat(result(change)).isFalse();
  }

  @Test
  void valueThatIsTooLongIsRejected() {
    ReplicatedMap client = clients.get("alpha");

    assertThatThrownBy(() -> result(client.putAsync("key", new byte[8 << 20])))
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("must be from 1 to 8388608");
    assertThat(result(client.putAsync("key", new byte[1]))).isFalse();
  }

  /** Fails if the change is still retried after its caller has left. */
  @Test
  void callsEndAtTheDeadlineOfTheirCaller() {
    ReplicatedMap client = clients.get("alpha");
    client.put("color", new byte[1]);
    stop("beta");
    stop("gamma");
    await().until(() -> nodes.get("alpha").leadership().leader().isEmpty());
    ReplicatedMap fresh = ReplicatedMap.of(nodes.get("alpha").client());
    Duration time = Duration.ofMillis(300);

    assertThatThrownBy(() -> Deadline.after(time).call(() -> fresh.delete("color")))
        .isInstanceOfSatisfying(
            NoLeaderException.class, e -> assertThat(e.maybeExecuted()).isFalse());
    assertThatThrownBy(() -> Deadline.after(time).call(() -> client.get("color")))
        .isInstanceOfAny(NoLeaderException.class, DeadlineExceededException.class);
    fresh.close();
  }

  @Test
  void blockingCallInTheThreadOfTheStateMachineFailsInsteadOfHanging() {
    ReplicatedMap client = clients.get("alpha");
    client.put("color", new byte[1]);

    assertThatThrownBy(() -> result(nodes.get("alpha").readAsync(() -> client.get("color"))))
        .hasMessageContaining("use the asynchronous method");
  }

  @Test
  void transactionDoesNotChangeWithTheCallersArray() {
    ReplicatedMap map = clients.get("alpha");
    byte[] buffer = {1};
    map.put("stock", buffer);
    Transaction copy =
        Transaction.when(Condition.valueIs("stock", buffer)).then(Operation.put("copy", buffer));
    buffer[0] = 2;

    assertThat(map.transact(copy).succeeded()).isTrue();
    assertThat(map.get("copy")).containsExactly(1);
  }

  @Test
  void watchKeepsTheChangesOfAFutureThatIsCancelledDuringItsDelivery() throws InterruptedException {
    BlockingQueue<Runnable> callbacks = new LinkedBlockingQueue<>();
    String alone = "alone=localhost:" + FreePorts.next();
    try (RaftNode node =
            RaftNode.builder(Cluster.of("alone", alone))
                .inMemory()
                .stateMachine(new MapStateMachine())
                .serveClients()
                .build();
        RaftClient client =
            RaftClient.builder(Cluster.ofClient(alone)).executor(callbacks::add).build();
        ReplicatedMap map = ReplicatedMap.of(client);
        Watch watch = map.watch("", 0)) {
      CompletableFuture<List<WatchEvent>> next = watch.nextAsync();
      ReplicatedMap.of(node.client()).put("key", new byte[1]);
      Thread delivery = new Thread(callbacks.take());

      synchronized (watch) {
        delivery.start();
        Awaitility.await().until(() -> delivery.getState() == Thread.State.BLOCKED);
        assertThat(next.cancel(false)).isTrue();
      }
      delivery.join();

      assertThat(watch.next(Duration.ZERO)).hasSize(1);
    }
  }
}

package io.ashlar.coordination.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.coordination.UnknownUpdateOutcomeException;
import io.ashlar.coordination.engine.Directory;
import io.ashlar.coordination.engine.Feed;
import io.ashlar.coordination.engine.Scope;
import io.ashlar.coordination.engine.Versioned;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.network.Cluster;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.UnknownOutcomeException;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.LeaseExpiredException;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.Operation;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Transaction;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.DeadlineExceededException;
import io.ashlar.testkit.process.FreePorts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A real map whose next transaction fails in a chosen way. */
class MapFailuresTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final Endpoint A = Endpoint.of("a", "host", 1);

  private final RaftNode node =
      RaftNode.builder(Cluster.of("only", "only=127.0.0.1:" + FreePorts.next()))
          .inMemory()
          .timeout(LONG)
          .stateMachine(new MapStateMachine())
          .build();
  private final ReplicatedMap real = ReplicatedMap.of(node.client());
  private final Queue<RuntimeException> failures = new ArrayDeque<>();
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final InvocationHandler failing =
      (proxy, method, arguments) -> {
        calls.add(method.getName());
        if (method.getName().equals("transact") && !failures.isEmpty()) {
          throw failures.remove();
        }
        return method.invoke(real, arguments);
      };
  private final ReplicatedMap map =
      (ReplicatedMap)
          Proxy.newProxyInstance(
              getClass().getClassLoader(), new Class<?>[] {ReplicatedMap.class}, failing);
  private final MapDirectory directory =
      new MapDirectory(
          new Scope(CoordinationOptions.ofDefaults().withTimeToLive(LONG), "test"), map);

  @AfterEach
  void stop() {
    real.close();
    node.close();
  }

  /** The client sheds load by each request's timeout, so that must be the time of its caller. */
  @Test
  void lockRequestHasTheGracePeriodAsItsTimeout() {
    CoordinationOptions options =
        CoordinationOptions.ofDefaults().withTimeToLive(LONG).withTimeout(Duration.ofSeconds(9));
    MapLocks locks = new MapLocks(new Scope(options, "test"), real);
    real.lock("other", LONG).acquire().join(); // Obtains the lease that both locks share.
    CompletableFuture<Boolean> isBlocked = new CompletableFuture<>();
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    node.readAsync(() -> isBlocked.complete(true) && resume.join());
    isBlocked.join();

    try {
      assertThatThrownBy(() -> locks.acquire("report", 0))
          .isInstanceOf(BackendUnavailableException.class)
          .hasMessageFindingMatch("no result within \\d{1,3} ms");
    } finally {
      resume.complete(true);
    }
  }

  @Test
  void failedWriteSaysWhetherItMayHaveBeenStored() {
    MapStore store = new MapStore(map);
    failures.addAll(
        List.of(new NoLeaderException("no leader"), new UnknownOutcomeException("no response")));

    assertThatThrownBy(() -> store.compareAndSet("key", 0, new byte[1]))
        .isInstanceOf(BackendUnavailableException.class);
    assertThatThrownBy(() -> store.compareAndSet("key", 0, new byte[1]))
        .isInstanceOf(UnknownUpdateOutcomeException.class);
  }

  @Test
  void timeoutOfTheClientIsAnOutageUnlessTheCallerHasADeadline() {
    Supplier<String> late =
        () -> {
          throw new DeadlineExceededException("client");
        };

    assertThatThrownBy(() -> MapStore.call(late)).isInstanceOf(BackendUnavailableException.class);
    assertThatThrownBy(() -> Deadline.after(LONG).call(() -> MapStore.call(late)))
        .isInstanceOf(DeadlineExceededException.class);
  }

  @Test
  void registrationReplacesAnExpiredLeaseAndWritesOnlyChanges() {
    Directory.Presence presence = directory.presence("stock", A);
    presence.leave(); // has no effect before the first report
    failures.add(new LeaseExpiredException("expired"));

    assertThat(presence.report(true)).isTrue();
    KeyValue first = real.entry("ashlar/services/stock/a");
    assertThat(presence.report(true)).isTrue();

    assertThat(real.entry("ashlar/services/stock/a")).isNotNull().isEqualTo(first);
  }

  @Test
  void lookupIsOneQueryAndALaterWatchMissesNoChange() {
    try (Feed<List<Directory.Instance>> feed = directory.watch("stock")) {
      assertThat(feed.next()).isEmpty();
      assertThat(calls).containsExactly("list");

      directory.presence("stock", A).report(true);

      assertThat(feed.next()).hasSize(1);
    }
  }

  @Test
  void keyWatchSeesADeletionAndIgnoresKeysWithTheSamePrefix() {
    real.put("key", new byte[1]);
    try (Feed<Optional<Versioned>> feed = new MapStore(map).watch("key")) {
      assertThat(feed.next()).isPresent();

      real.transact(
          Transaction.when()
              .then(
                  Operation.put("key2", new byte[1]),
                  Operation.delete("key2"),
                  Operation.delete("key")));

      assertThat(feed.next()).isEmpty();
    }
  }
}

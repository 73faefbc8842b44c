package io.ashlar.raft.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.FencedResource;
import io.ashlar.raft.GroupMember;
import io.ashlar.raft.LocalMembers;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftRecovery;
import io.ashlar.raft.StaleTokenException;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.raft.storage.MemberStorage;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * The operations that a simulation cannot run, because they block or have threads of their own, in
 * a random order over TCP. Concurrent callers report to a {@link Ledger} meanwhile.
 */
@Tag("long")
@Tag("generated")
class ThreadedGroupTest {
  private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  private enum Step {
    TRANSFER,
    CLOSE_THE_LEADER,
    CLOSE_A_CLIENT,
    REPLACE,
    ADD_AND_REMOVE,
    BACK_UP,
    STATE_MACHINE_THROWS
  }

  private record Running(RaftNode node, Ledger.Machine machine) {}

  @TempDir Path directory;
  private final String[] addresses = LocalMembers.members(NAMES.toArray(String[]::new));
  private final Map<String, Running> members = new ConcurrentHashMap<>();
  private final List<String> voters = new CopyOnWriteArrayList<>(NAMES.subList(0, 3));
  private final List<String> spares = new ArrayList<>(NAMES.subList(3, 5));

  /** The member whose leader task is running, by token. */
  private final Map<Long, String> tasks = new ConcurrentHashMap<>();

  private final Ledger ledger = new Ledger(Ledger.Kind.TYPED);
  private SeededRandom random;
  private RaftClient outside;
  private volatile boolean isOver;

  @Seeds(1)
  void blockingCallsAndLeaderTasksKeepTheGuarantees(SeededRandom seeded) throws Exception {
    random = seeded;
    ledger.setLargeSnapshots(true);
    outside = connect();
    List<Thread> callers = new ArrayList<>();
    try {
      voters.forEach(this::start);
      for (int i = 0; i < 3; i++) {
        SeededRandom own = random.fork(i);
        callers.add(new Thread(() -> callRepeatedly(own)));
        callers.get(i).start();
      }
      awaitHealth();
      List<Step> deck = new ArrayList<>(List.of(Step.values()));
      while (!deck.isEmpty()) {
        perform(deck.remove(random.nextInt(deck.size())));
        awaitHealth();
        ledger.check();
      }
    } finally {
      isOver = true;
      outside.close();
      members.values().forEach(member -> member.node.close());
      for (Thread caller : callers) {
        caller.join();
      }
    }
    ledger.check();
    await(tasks::isEmpty);
  }

  /** Former leaders wait for the resource while another one uses it, and some of them fail. */
  @Seeds(10)
  void fencedResourceNeverSeesAnOlderToken(SeededRandom seeded) throws InterruptedException {
    List<Long> seen = new CopyOnWriteArrayList<>();
    FencedResource<List<Long>> resource = FencedResource.of(seen);
    List<Thread> users = new ArrayList<>();
    List<Long> rejected = new CopyOnWriteArrayList<>();

    resource.use(
        1,
        first -> {
          for (int i = 0; i < 8; i++) {
            long token = 1 + seeded.nextInt(6);
            boolean fails = seeded.nextBoolean();
            Thread user = new Thread(() -> use(resource, token, fails, rejected));
            user.setDaemon(true);
            users.add(user);
            user.start();
            await(() -> user.getState() != Thread.State.RUNNABLE);
          }
          first.add(1L);
        });
    for (Thread user : users) {
      user.join(PATIENCE.toMillis());
    }

    assertThat(seen).isSorted().hasSize(9 - rejected.size());
    assertThat(rejected).allMatch(token -> token < seen.get(seen.size() - 1));
  }

  private static void use(
      FencedResource<List<Long>> resource, long token, boolean fails, List<Long> rejected) {
    try {
      resource.use(
          token,
          seen -> {
            seen.add(token);
            if (fails) {
              throw new IOException("after a part of the work");
            }
          });
    } catch (StaleTokenException e) {
      rejected.add(token);
    } catch (IOException e) {
      // The token counts nevertheless.
    }
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await()
        .atMost(PATIENCE)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(2))
        .until(condition);
  }

  private RaftClient connect() {
    return RaftClient.builder(Cluster.ofClient(addresses)).timeout(PATIENCE).build();
  }

  private void start(String name) {
    Ledger.Machine machine = ledger.machine(1, Ledger.State.EMPTY);
    RaftNode node =
        RaftNode.builder(Cluster.of(name, addresses).withDirectory(directory.resolve(name)))
            .founders(voters.toArray(String[]::new))
            .stateMachine(machine.forMember())
            .serveClients()
            .timeout(PATIENCE)
            .build();
    long[] last = {0};
    node.leadership()
        .lead(token -> {
          ledger.require(token > last[0], "%s leads with %d after %d", name, token, last[0]);
          last[0] = token;
          ledger.require(tasks.put(token, name) == null, "two tasks have the token %d", token);
          try {
            new Semaphore(0).acquire();
          } finally {
            tasks.remove(token);
          }
        });
    members.put(name, new Running(node, machine));
  }

  private void stop(String name) {
    members.remove(name).node.close();
    await(() -> !tasks.containsValue(name));
  }

  private String anyVoter() {
    return voters.get(random.nextInt(voters.size()));
  }

  private RaftClient anyClient() {
    return random.nextBoolean() ? outside : members.get(anyVoter()).node.client();
  }

  private String leader() {
    return members.get(anyVoter()).node.awaitLeader();
  }

  /** Waits until all vote, and until the leader's task is the only one. */
  private void awaitHealth() {
    await(() -> voters.stream().allMatch(name -> members.get(name).node.status().isVoter()));
    await(() -> {
      Running leader = members.get(leader());
      long token = leader == null ? 0 : leader.node.leadership().token().orElse(0);
      return token > 0 && Map.copyOf(tasks).equals(Map.of(token, leader.node.name()));
    });
    assertThat(anyClient().members())
        .extracting(GroupMember::name)
        .containsExactlyInAnyOrderElementsOf(voters);
    int size = ledger.size();
    await(() -> ledger.size() > size + 5);
  }

  private void callRepeatedly(SeededRandom own) {
    while (!isOver) {
      Running member = members.get(NAMES.get(own.nextInt(NAMES.size())));
      boolean isVoter = member != null && voters.contains(member.node.name());
      RaftClient client = isVoter ? member.node.client() : outside;
      try {
        int before = ledger.size();
        ledger.read(before, Integer.parseInt(client.query(Ledger.QUERIES, true)));
      } catch (NoLeaderException | IllegalStateException e) {
        continue; // The member was closed.
      }
      Ledger.Command command = ledger.command(List.of(client, Thread.currentThread()), 1, 0);
      try {
        ledger.succeeded(command, client.call(Ledger.TYPES, command.text));
      } catch (RuntimeException e) {
        ledger.failed(command, e);
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(own.nextInt(10))); // limits the load
    }
  }

  private void perform(Step step) throws Exception {
    switch (step) {
      case TRANSFER -> insist(() -> anyClient().transferLeadership(anyVoter()));
      case CLOSE_THE_LEADER -> {
        String leader = leader();
        stop(leader);
        start(leader);
      }
      case CLOSE_A_CLIENT -> closeClient();
      case REPLACE -> {
        String leaving = anyVoter();
        String spare = startSpare();
        insist(() -> anyClient().replace(leaving, addresses[NAMES.indexOf(spare)]));
        voters.set(voters.indexOf(leaving), spare);
        stop(leaving);
      }
      case ADD_AND_REMOVE -> {
        String spare = startSpare();
        insist(() -> anyClient().add(addresses[NAMES.indexOf(spare)]));
        voters.add(spare);
        awaitHealth();
        String leaving = anyVoter();
        insist(() -> anyClient().remove(leaving));
        voters.remove(leaving);
        stop(leaving);
      }
      case BACK_UP -> backUp();
      case STATE_MACHINE_THROWS -> {
        String name = anyVoter();
        CompletableFuture<Throwable> failure = new CompletableFuture<>();
        members.get(name).node.onFailure(failure::complete);
        members.get(name).machine.throwsNext = true;
        assertThat(failure.get(1, TimeUnit.MINUTES)).hasMessage("the state machine has a fault");
        await(() -> !tasks.containsValue(name));
        stop(name);
        start(name);
      }
    }
  }

  /** The leader rejects a change while a restarted voter has not responded to it yet. */
  private static void insist(Runnable change) {
    await(() -> {
      try {
        change.run();
        return true;
      } catch (IllegalArgumentException e) {
        return false;
      }
    });
  }

  private String startSpare() {
    String spare = spares.remove(0);
    start(spare);
    return spare;
  }

  /** The client has no connection yet when it is closed. */
  private void closeClient() {
    await(() -> {
      Ledger.Command command = ledger.command(null, 1, 0);
      CompletableFuture<String> result;
      try (RaftClient client = connect()) {
        result = client.callAsync(Ledger.TYPES, command.text);
      }
      return result
          .handle((value, failure) -> {
            if (failure == null) {
              ledger.succeeded(command, value);
            } else {
              ledger.failed(command, failure); // The machine may be too busy for two seconds.
            }
            return failure == null;
          })
          .join();
    });
  }

  /** Only one member can write snapshots, so the client must find it. */
  private void backUp() throws IOException {
    String healthy = anyVoter();
    members.forEach((name, member) -> member.machine.failsSnapshots = !name.equals(healthy));
    int before = ledger.size();
    Path file = directory.resolve("backup");
    insist(() -> outside.backup(file));
    members.values().forEach(member -> member.machine.failsSnapshots = false);

    Path restored = directory.resolve("restored");
    RaftRecovery.restore(file, Cluster.of("a", addresses).withDirectory(restored));
    try (MemberStorage log = MemberStorage.open(restored.resolve("raft"), 1 << 16)) {
      SnapshotStore store = new SnapshotStore(restored.resolve("raft/snapshots"));
      ledger.read(before, ledger.read(store.open(log.stored().snapshotIndex()).state()).lines());
    }
  }
}

package io.ashlar.raft.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.generated.Callers.Caller;
import io.ashlar.raft.generated.GeneratedGroup.Host;
import io.ashlar.raft.generated.GeneratedGroup.Process;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Sends an open-loop load to a {@link GeneratedGroup} whose state machines take virtual time. The
 * group has the default sizes and timeouts, and its capacity is the rate of one state machine.
 */
final class SlowCommands {
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

  private static final List<GroupOptions> OPTIONS =
      GroupOptions.ALL_PAIRS.stream()
          .filter(options -> options.servesClients() && !options.isInMemory())
          .map(GroupOptions::withDefaultTimeouts)
          .toList();

  private enum Downtime {
    /** The member replays its own log. */
    SHORT,
    /** It also lacks the entries of many seconds. */
    LONG,
    /** It also lacks entries that only the leader's snapshot covers. */
    UNTIL_A_SNAPSHOT,
    /** It has lost its log. */
    WITH_A_NEW_DISK
  }

  /** A client whose calls all have the same time, from a deadline unless it is the default. */
  record Client(Caller caller, Duration time) {
    <T> CompletableFuture<T> call(Supplier<CompletableFuture<T>> call) {
      return time.equals(DEFAULT_TIMEOUT)
          ? call.get()
          : Deadline.after(time, caller.node().clock().ticker()).call(call::get);
    }
  }

  final GeneratedGroup group;
  final Troubles troubles;
  final SeededRandom random;
  final List<Client> clients = new ArrayList<>();
  final List<CompletableFuture<?>> calls = new ArrayList<>();

  private SlowCommands(GeneratedGroup group) {
    this.group = group;
    troubles = new Troubles(group);
    random = group.simulation.random("slow commands");
    troubles.settle();
    troubles.callers.isPaused = true;
  }

  static void run(Simulation simulation, Consumer<SlowCommands> script) {
    GroupOptions options = OPTIONS.get(Math.floorMod(simulation.seed(), OPTIONS.size()));
    GeneratedGroup group = new GeneratedGroup(simulation, options, random -> Tuning.DEFAULTS);
    try {
      script.accept(new SlowCommands(group));
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(e + " with " + group.commandMillis + " ms and " + options, e);
    } finally {
      group.release();
    }
  }

  CompletableFuture<String> call(Client client) {
    return call(client, /* padding= */ 0);
  }

  CompletableFuture<String> call(Client client, int padding) {
    CompletableFuture<String> result =
        client.call(() -> troubles.callers.call(client.caller, 1, padding));
    calls.add(result);
    return result;
  }

  /** Starts calls of random clients, at a multiple of the capacity. */
  Future<?> startLoad(double load) {
    return startCallsEvery((long) (TimeUnit.MILLISECONDS.toNanos(group.commandMillis) / load));
  }

  Future<?> startCallsEvery(long nanos) {
    return repeat(() -> call(troubles.any(clients)), nanos);
  }

  Future<?> repeat(Runnable action, long nanos) {
    return group.simulation.executor().scheduleAtFixedRate(action, 0, nanos, TimeUnit.NANOSECONDS);
  }

  long countSuccesses() {
    return calls.stream().filter(call -> call.isDone() && !call.isCompletedExceptionally()).count();
  }

  void awaitCalls() {
    group.await("the end of all calls", 60, troubles.callers::areDone);
  }

  void requireSuccesses() {
    awaitCalls();
    calls.forEach(CompletableFuture::join);
    calls.clear();
  }

  /** Restarts each member as the operations guide says, with a log that takes long to replay. */
  void restartInTurn() {
    clients.add(new Client(troubles.callers.addOutside(DEFAULT_TIMEOUT), DEFAULT_TIMEOUT));
    int millis = 20 + random.nextInt(30);
    for (int left = (12_000 + random.nextInt(10_000)) / millis; left > 0; left--) {
      call(clients.get(0));
    }
    requireSuccesses();
    // A follower that applied this burst at the slow rate would be as busy as a restarted member.
    group.await(
        "the followers' progress",
        60,
        () ->
            group.running().stream()
                .allMatch(member -> member.machine.state.lines() == group.ledger.size()));
    group.commandMillis = millis;
    Future<?> load = startLoad(troubles.any(List.of(0.05, 0.25, 0.5)));
    List<String> remaining = new ArrayList<>(group.voters);
    while (!remaining.isEmpty()) {
      restart(group.host(remaining.remove(random.nextInt(remaining.size()))));
    }
    load.cancel(false);
    requireSuccesses();

    load = startLoad(3);
    boolean flaps =
        group.simulation.runUntil(
            () -> !group.running().stream().allMatch(member -> member.raft.isReady()),
            DEFAULT_TIMEOUT);
    load.cancel(false);
    assertThat(flaps).as("whether an overload ends the readiness").isFalse();
  }

  private void restart(Host host) {
    Process member = host.process;
    if (member == troubles.leader() && random.nextInt(4) > 0) {
      // In a simulation, close() runs in the event loop, where it cannot wait for the handover.
      String successor = troubles.any(troubles.followers()).host.name;
      troubles.ended(
          member.raft.client().changeAsync(MembershipChange.transferLeadership(successor)));
    }
    troubles.ended(CompletableFuture.runAsync(member::close, host.node().executor())).join();
    assertThat(member.raft.isReady()).as("whether a closed member is ready").isFalse();
    host.crash();
    Downtime downtime = troubles.any(List.of(Downtime.values()));
    switch (downtime) {
      case SHORT -> troubles.pause(1);
      case LONG -> group.run(20_000);
      case UNTIL_A_SNAPSHOT -> {
        group.run(5_000);
        troubles.snapshot(troubles.leader());
        group.run(10_000);
      }
      case WITH_A_NEW_DISK -> host.wipe();
    }
    host.node().restart();
    requireSmallLagWhenReady(host);
    group.simulation.reached("a restart: " + downtime);
  }

  /** Removes a member, which keeps running and misses many commands, and adds it again. */
  void addAgain() {
    Client client = new Client(troubles.callers.addOutside(DEFAULT_TIMEOUT), DEFAULT_TIMEOUT);
    clients.add(client);
    Host host = troubles.anyMember().host;
    group.await("the readiness of " + host.name, 60, host.process.raft::isReady);
    RaftClient admin =
        troubles
            .any(group.running().stream().filter(member -> member.host != host).toList())
            .raft
            .client();
    troubles.succeeded(() -> admin.changeAsync(MembershipChange.remove(host.name)));
    group.commandMillis = 20 + random.nextInt(80);
    Future<?> load = startLoad(0.5);
    group.run(15_000);
    load.cancel(false);
    requireSuccesses();

    admin.changeAsync(MembershipChange.add(GeneratedGroup.address(host.name)));

    requireSmallLagWhenReady(host);
  }

  private void requireSmallLagWhenReady(Host host) {
    group.await(
        "the readiness of " + host.name, 600, () -> host.runs() && host.process.raft.isReady());
    long lag = group.ledger.size() - host.process.machine.state.lines();
    // The commands of two seconds at half of the capacity, and the steps of the replicated time.
    assertThat(lag).as("the lag of %s", host.name).isLessThan(1_000 / group.commandMillis + 30);
  }

  static List<String> restarts() {
    return Stream.of(Downtime.values()).map(downtime -> "a restart: " + downtime).toList();
  }
}

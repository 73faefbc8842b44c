package io.ashlar.raft.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.MembershipChange;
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
import java.util.stream.Stream;

/**
 * Sends an open-loop load to a {@link GeneratedGroup} whose state machines take virtual time. The
 * group has the default sizes and timeouts, and its capacity is the rate of one state machine.
 */
final class SlowCommands {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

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
  private record Client(Caller caller, Duration time) {}

  private final GeneratedGroup group;
  private final Troubles troubles;
  private final SeededRandom random;
  private final List<Client> clients = new ArrayList<>();
  private final List<CompletableFuture<String>> calls = new ArrayList<>();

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

  private CompletableFuture<String> call(Client client) {
    Caller caller = client.caller;
    CompletableFuture<String> result =
        client.time.equals(DEFAULT_TIMEOUT)
            ? troubles.callers.call(caller, 1, 0)
            : Deadline.after(client.time, caller.node().clock().ticker())
                .call(() -> troubles.callers.call(caller, 1, 0));
    calls.add(result);
    return result;
  }

  /** Starts calls of random clients, at a multiple of the capacity. */
  private Future<?> startLoad(double load) {
    return startCallsEvery((long) (TimeUnit.MILLISECONDS.toNanos(group.commandMillis) / load));
  }

  private Future<?> startCallsEvery(long nanos) {
    return group
        .simulation
        .executor()
        .scheduleAtFixedRate(() -> call(troubles.any(clients)), 0, nanos, TimeUnit.NANOSECONDS);
  }

  private void awaitCalls() {
    group.await("the end of all calls", 60, troubles.callers::areDone);
  }

  private void requireSuccesses() {
    awaitCalls();
    calls.forEach(CompletableFuture::join);
    calls.clear();
  }

  // Rolling restarts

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
    group.await(
        "the readiness of " + host.name, 600, () -> host.runs() && host.process.raft.isReady());
    long lag = group.ledger.size() - host.process.machine.state.lines();
    // The commands of two seconds at half of the capacity, and the steps of the replicated time.
    assertThat(lag).as("the lag of %s", host.name).isLessThan(1_000 / group.commandMillis + 30);
    group.simulation.reached("a restart: " + downtime);
  }

  // Overload

  /** Overloads the group through up to three clients whose calls all have the same time. */
  void overload() {
    Duration time = troubles.any(List.of(DEFAULT_TIMEOUT, Duration.ofSeconds(2)));
    boolean isHeavy = random.nextBoolean();
    // With the quickest commands, a session's window is full before half of the time has passed.
    group.commandMillis = time.toMillis() / troubles.any(List.of(100, 100, 500, 2_000));
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      clients.add(anyClient(time));
    }

    double goodput = measureGoodput(isHeavy ? 3 : 1.3, time);

    assertThat(goodput)
        .as("the share of the capacity that ends in successes, for %s", clients)
        .isGreaterThanOrEqualTo(isHeavy ? 1 / 3.0 : 1 / 2.0);
    group.simulation.reached(isHeavy ? "a heavy overload" : "a light overload");
    requireWholeBurst(time);
    if (time.equals(DEFAULT_TIMEOUT)) {
      requireSuccessesThroughAnElection();
    }
    requireSuccessesThroughAStall(time);
  }

  /** The leader stalls once, for more than half of a call's time. Meanwhile the window fills up. */
  private void requireSuccessesThroughAStall(Duration time) {
    group.commandMillis = 0;
    clients.subList(1, clients.size()).clear();
    // With slower disks, some command is always in flight, so the session never becomes idle.
    group.running().forEach(member -> member.thread("disk").delayMillis = 10);
    Future<?> arrivals = startCallsEvery(time.toNanos() / 3_000);
    group.run(200);
    troubles.leader().thread("state").nextTaskMillis =
        time.toMillis() * random.nextInt(52, 70) / 100;
    group.run(time.toMillis());
    arrivals.cancel(false);
    requireSuccesses();
  }

  private Client anyClient(Duration time) {
    if (random.nextBoolean()) {
      return new Client(Caller.of(troubles.anyMember()), time);
    }
    return new Client(troubles.callers.addOutside(DEFAULT_TIMEOUT), time);
  }

  /** Returns the share of the capacity that ends in successes once an overload has settled. */
  private double measureGoodput(double load, Duration time) {
    Future<?> arrivals = startLoad(load);
    group.run(3 * time.toMillis());
    long before = countSuccesses();
    long millis = 8 * time.toMillis();
    group.run(millis);
    long successes = countSuccesses() - before;
    arrivals.cancel(false);
    awaitCalls();
    return (double) successes * group.commandMillis / millis;
  }

  private long countSuccesses() {
    return calls.stream().filter(call -> call.isDone() && !call.isCompletedExceptionally()).count();
  }

  /** An overload that has ended must not count against a burst that takes half of its time. */
  private void requireWholeBurst(Duration time) {
    calls.clear();
    troubles.succeeded(() -> troubles.callers.read(troubles.leader()));
    group.run(100);
    for (long left = (time.toMillis() / 2 - 100) / group.commandMillis; left > 0; left--) {
      call(troubles.any(clients));
    }
    requireSuccesses();
  }

  /** The leader falls silent, and the others need more than half of a call's time to replace it. */
  private void requireSuccessesThroughAnElection() {
    Future<?> arrivals = startLoad(0.3);
    group.run(1_000);
    List<Process> others = troubles.followers();
    troubles.isolate(false, troubles.leader());
    others.forEach(member -> member.host.node().pause());
    group.run(5_000);
    others.forEach(member -> member.host.node().resume());
    troubles.heal();
    group.run(DEFAULT_TIMEOUT.toMillis());
    arrivals.cancel(false);
    requireSuccesses();
    group.simulation.reached("an election under load");
  }

  static List<String> restarts() {
    return Stream.of(Downtime.values()).map(downtime -> "a restart: " + downtime).toList();
  }
}

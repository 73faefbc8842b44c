package io.ashlar.raft.generated;

import static io.ashlar.raft.generated.SlowCommands.DEFAULT_TIMEOUT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.generated.Callers.Caller;
import io.ashlar.raft.generated.GeneratedGroup.Process;
import io.ashlar.raft.generated.SlowCommands.Client;
import io.ashlar.raft.wire.SessionCommand;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/** Gives a group with {@link SlowCommands} more work than it can do, or nearly as much. */
final class Overloads {
  private static final List<Duration> TIMEOUTS = List.of(DEFAULT_TIMEOUT, Duration.ofSeconds(2));

  private final SlowCommands load;
  private final GeneratedGroup group;
  private final Troubles troubles;
  private final SeededRandom random;

  Overloads(SlowCommands load) {
    this.load = load;
    group = load.group;
    troubles = load.troubles;
    random = load.random;
  }

  /** Overloads the group through up to three clients whose calls all have the same time. */
  void overload() {
    Duration time = troubles.any(TIMEOUTS);
    boolean isHeavy = random.nextBoolean();
    // With the quickest commands, a session's window is full before half of the time has passed.
    group.commandMillis = time.toMillis() / troubles.any(List.of(100, 100, 500, 2_000));
    addClients(time);
    QuietClient quiet = new QuietClient(load);

    double goodput = measureGoodput(isHeavy ? 3 : 1.3, time);

    assertThat(goodput)
        .as("the share of the capacity that ends in successes, for %s", load.clients)
        .isGreaterThanOrEqualTo(isHeavy ? 0.5 : 0.75);
    quiet.requireUndisturbed();
    group.simulation.reached(isHeavy ? "a heavy overload" : "a light overload");
    requireWholeBurst(time);
    if (time.equals(DEFAULT_TIMEOUT)) {
      requireSuccessesThroughAnElection();
    }
    requireSuccessesThroughAStall(time);
  }

  /** Sends bursts that fit their time, and then a light load in which a few commands are costly. */
  void burst() {
    Duration time = troubles.any(TIMEOUTS);
    addClients(time);
    for (int left = 3; left > 0; left--) {
      group.commandMillis = time.toMillis() / troubles.any(List.of(100, 500, 2_000));
      group.extraMillis = random.nextBoolean() ? 0 : time.toMillis() / 10;
      requireWholeBurst(time);
      group.simulation.reached(group.extraMillis == 0 ? "equal costs" : "mixed costs");
    }

    group.commandMillis = time.toMillis() / 2_000;
    group.extraMillis = time.toMillis() / 10;
    Future<?> arrivals = load.startLoad(0.2);
    Client client = troubles.any(load.clients);
    for (int left = 7; left > 0; left--) {
      group.run(random.nextInt((int) group.extraMillis));
      load.call(client, GeneratedGroup.COSTLY_BYTES);
      query(troubles.any(load.clients));
    }
    group.run(time.toMillis());
    arrivals.cancel(false);
    load.requireSuccesses();
  }

  /** Keeps a backlog that fits the timeout, with up to nine clients whose callers never pause. */
  void keepBusy() {
    // The hardest case is a large client beside many small ones, each with a costly command.
    boolean isLopsided = group.simulation.seed() % 2 != 0;
    int clients = isLopsided ? 9 : 2 + random.nextInt(8);
    group.commandMillis = isLopsided ? 50 : troubles.any(List.of(20, 50));
    int percent = random.nextInt(isLopsided ? 75 : 30, 81);
    long workMillis = DEFAULT_TIMEOUT.toMillis() * percent / 100;
    long end = group.now() + 60_000;
    List<Client> busy =
        Stream.generate(() -> troubles.callers.addOutside(DEFAULT_TIMEOUT))
            .limit(clients)
            .map(caller -> new Client(caller, DEFAULT_TIMEOUT))
            .toList();
    double shareOfFirst = isLopsided ? random.nextDouble(0.6, 0.9) : random.nextDouble(0.7);
    for (long left = workMillis / group.commandMillis / clients; left > 0; left--) {
      busy.forEach(
          client -> callUntil(random.nextDouble() < shareOfFirst ? busy.get(0) : client, end));
      // A simulated batch shows no progress until its end, so a huge one would look like a stall.
      group.run(clients * group.commandMillis / 2);
    }
    // One slow command takes what the backlog has left of the 80%.
    group.run(random.nextInt(20_000));
    troubles.leader().thread("state").nextTaskMillis +=
        DEFAULT_TIMEOUT.toMillis() * (80 - percent) / 100;
    group.run(end - group.now());
    load.requireSuccesses();
  }

  private void callUntil(Client client, long end) {
    if (group.now() < end) {
      load.call(client).thenRun(() -> callUntil(client, end));
    }
  }

  /** Makes every fsync two seconds slower, under a client whose callers never pause. */
  void slowDownDisks() {
    Client client = anyClient(DEFAULT_TIMEOUT);
    group.running().forEach(member -> member.thread("disk").delayMillis = 10);
    Semaphore callers = new Semaphore(SessionCommand.WINDOW);
    Runnable next =
        () -> {
          if (callers.tryAcquire()) {
            load.call(client).whenComplete((result, failure) -> callers.release());
          }
        };
    Future<?> arrivals = load.repeat(next, MILLISECONDS.toNanos(1));
    int steps = group.simulation.seed() % 2 == 0 ? 1 : 5;
    for (int left = steps; left > 0; left--) {
      group.run(1_000);
      group.running().forEach(member -> member.thread("disk").delayMillis += 2_000 / steps);
    }
    group.run(10_000);

    long before = load.countSuccesses();
    group.run(20_000);
    long perSecond = (load.countSuccesses() - before) / 20;
    arrivals.cancel(false);

    // One full window in each round trip is the maximum.
    assertThat(perSecond).isGreaterThanOrEqualTo(SessionCommand.WINDOW / 2 / 2);
    load.requireSuccesses();
  }

  /** Overloads disks that need more than a second for the bytes in an outside client's window. */
  void saturateDisks() {
    Client client = new Client(troubles.callers.addOutside(DEFAULT_TIMEOUT), DEFAULT_TIMEOUT);
    QuietClient quiet = new QuietClient(load);
    Process leader = troubles.leader();
    OptionalLong token = leader.raft.leadership().token();
    group.diskBytesPerMilli = 800;
    int commandBytes = 20_000;
    long nanosAtCapacity = MILLISECONDS.toNanos(commandBytes) / group.diskBytesPerMilli;
    double factor = troubles.any(List.of(2.0, 3.0));

    Future<?> arrivals =
        load.repeat(() -> load.call(client, commandBytes), (long) (nanosAtCapacity / factor));
    group.run(30_000);
    arrivals.cancel(false);

    assertThat(leader.raft.leadership().token()).as("the leader's token").isEqualTo(token);
    quiet.requireUndisturbed();
  }

  private void addClients(Duration time) {
    for (int left = 1 + random.nextInt(3); left > 0; left--) {
      load.clients.add(anyClient(time));
    }
  }

  private Client anyClient(Duration time) {
    if (random.nextBoolean()) {
      return new Client(Caller.of(troubles.anyMember()), time);
    }
    return new Client(troubles.callers.addOutside(DEFAULT_TIMEOUT), time);
  }

  private void query(Client client) {
    load.calls.add(client.call(() -> troubles.callers.query(client.caller())));
  }

  /** Returns the share of the capacity that ends in successes once an overload has settled. */
  private double measureGoodput(double factor, Duration time) {
    Future<?> arrivals = load.startLoad(factor);
    group.run(3 * time.toMillis());
    long before = load.countSuccesses();
    long millis = 8 * time.toMillis();
    group.run(millis);
    long successes = load.countSuccesses() - before;
    arrivals.cancel(false);
    load.awaitCalls();
    return (double) successes * group.commandMillis / millis;
  }

  /** Sends commands and queries that take 80% of their time. Earlier loads must not count. */
  private void requireWholeBurst(Duration time) {
    load.calls.clear();
    for (Process member : group.running()) {
      troubles.succeeded(() -> troubles.callers.read(member));
    }
    group.run(100);
    long commands = time.toMillis() * 8 / 10 / group.commandMillis;
    for (long leftMillis = time.toMillis() * 8 / 10; leftMillis >= group.commandMillis; ) {
      boolean isCostly =
          random.nextInt((int) commands) < 7
              && leftMillis >= group.commandMillis + group.extraMillis;
      load.call(troubles.any(load.clients), isCostly ? GeneratedGroup.COSTLY_BYTES : 0);
      leftMillis -= group.commandMillis + (isCostly ? group.extraMillis : 0);
    }
    for (int left = 4; left > 0; left--) {
      query(troubles.any(load.clients));
      group.run(time.toMillis() / 5);
    }
    load.requireSuccesses();
  }

  /** The leader falls silent, and the others need more than half of a call's time to replace it. */
  private void requireSuccessesThroughAnElection() {
    Future<?> arrivals = load.startLoad(0.3);
    group.run(1_000);
    List<Process> others = troubles.followers();
    troubles.isolate(false, troubles.leader());
    others.forEach(member -> member.host.node().pause());
    group.run(5_000);
    others.forEach(member -> member.host.node().resume());
    troubles.heal();
    group.run(DEFAULT_TIMEOUT.toMillis());
    arrivals.cancel(false);
    load.requireSuccesses();
    group.simulation.reached("an election under load");
  }

  /** The leader stalls once, for more than half of a call's time. Meanwhile the window fills up. */
  private void requireSuccessesThroughAStall(Duration time) {
    group.commandMillis = 0;
    load.clients.subList(1, load.clients.size()).clear();
    // With slower disks, some command is always in flight, so the session never becomes idle.
    group.running().forEach(member -> member.thread("disk").delayMillis = 10);
    Future<?> arrivals = load.startCallsEvery(time.toNanos() / 3_000);
    group.run(200);
    troubles.leader().thread("state").nextTaskMillis =
        time.toMillis() * random.nextInt(52, 70) / 100;
    group.run(time.toMillis());
    arrivals.cancel(false);
    load.requireSuccesses();
  }
}

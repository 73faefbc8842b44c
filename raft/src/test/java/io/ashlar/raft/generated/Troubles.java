package io.ashlar.raft.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.GroupMember;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.generated.GeneratedGroup.Host;
import io.ashlar.raft.generated.GeneratedGroup.Process;
import io.ashlar.raft.snapshot.SnapshotStore;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Disturbance;
import io.ashlar.testkit.simulation.FaultKind;
import io.ashlar.testkit.simulation.Simulation;
import io.ashlar.testkit.simulation.Swarm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Leads a busy {@link GeneratedGroup} through operations and faults, in a random order and with
 * random victims and timing. Each step sets up a situation that independent faults rarely produce.
 * After each one, the group must become healthy again.
 */
final class Troubles {
  enum Step {
    RANDOM_FAULTS,
    ISOLATED_LEADER,
    PARTITION_ALONE,
    LEADER_CRASHES,
    SLOW_SUCCESSOR,
    SLOW_THREAD,
    LOST_REPLIES,
    BLACKOUT,
    LAGGING_FOLLOWER,
    LARGE_COMMANDS,
    LONG_SILENCE,
    LOST_DISK,
    CORRUPT_SNAPSHOT,
    CORRUPT_DOWNLOAD,
    FULL_DISK,
    FAILING_SNAPSHOT,
    THROWING_STATE_MACHINE,
    CLOSE,
    MEMBERSHIP_CHANGE,
    LEARNER,
    TRANSFER,
    UPGRADE,
    BACKUP_ON_A_STALE_MEMBER,
    BACKUP_DURING_A_SNAPSHOT,
    OVERLOADED_DISKS,
    OVERLOADED_STATE_MACHINE
  }

  private static final Set<FaultKind> LINK_FAULTS =
      EnumSet.of(
          FaultKind.PARTITION,
          FaultKind.ONE_WAY_PARTITION,
          FaultKind.SLOW_LINK,
          FaultKind.LINK_PAUSE,
          FaultKind.CONNECTION_RESET,
          FaultKind.NODE_PAUSE);

  private static final long PATIENCE_SECONDS = 60;

  private final Simulation simulation;
  private final GeneratedGroup group;
  private final Ledger ledger;
  final Callers callers;
  private final Backups backups;
  private final SeededRandom random;
  private final List<Disturbance> cuts = new ArrayList<>();

  /** Whether members keep their logs in a crash, so that several may crash at once. */
  private final boolean hasDisks;

  private final long electionMillis;
  private int version = 1;

  Troubles(GeneratedGroup group) {
    this.group = group;
    simulation = group.simulation;
    ledger = group.ledger;
    callers = new Callers(group);
    random = simulation.random("troubles");
    backups = new Backups(this, group, callers, random);
    hasDisks = !group.options.isInMemory();
    electionMillis = group.options.electionTimeout().toMillis();
    simulation.always("the ledger has no violation", ledger::check);
  }

  void run() throws IOException {
    settle();
    List<Step> deck = new ArrayList<>(List.of(Step.values()));
    while (!deck.isEmpty()) {
      Step step = deck.remove(random.nextInt(deck.size()));
      simulation.trace().note(step.name());
      perform(step);
      settle();
      simulation.reached(step.name());
    }
    rest();
    if (hasDisks) {
      backups.loseMajority();
    }
  }

  private void perform(Step step) throws IOException {
    switch (step) {
      case RANDOM_FAULTS -> randomFaults();
      case ISOLATED_LEADER -> isolateLeader();
      case PARTITION_ALONE -> partitionAlone();
      case LEADER_CRASHES -> crashLeader();
      case SLOW_SUCCESSOR -> electSlowly();
      case SLOW_THREAD -> slowDownThread();
      case LOST_REPLIES -> loseReplies();
      case BLACKOUT -> blackout();
      case LAGGING_FOLLOWER -> leaveFollowerBehind();
      case LARGE_COMMANDS -> sendLargeCommands();
      case LONG_SILENCE -> keepSilent();
      case LOST_DISK -> loseDisk();
      case CORRUPT_SNAPSHOT -> corruptSnapshot();
      case CORRUPT_DOWNLOAD -> corruptDownload();
      case FULL_DISK -> fillDisks();
      case FAILING_SNAPSHOT -> failSnapshot();
      case THROWING_STATE_MACHINE -> throwInStateMachine();
      case CLOSE -> close(anyMember());
      case MEMBERSHIP_CHANGE -> changeMembership();
      case LEARNER -> addLearner();
      case TRANSFER -> transfer();
      case UPGRADE -> upgrade();
      case BACKUP_ON_A_STALE_MEMBER -> backups.backUpStaleMember();
      case BACKUP_DURING_A_SNAPSHOT -> backups.backUpDuringSnapshot();
      case OVERLOADED_DISKS -> overloadDisks();
      case OVERLOADED_STATE_MACHINE -> overloadStateMachine();
    }
  }

  // Means

  <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  Process leader() {
    group.await("a leader", PATIENCE_SECONDS, () -> group.leader().isPresent());
    return group.leader().orElseThrow();
  }

  List<Process> followers() {
    Process leader = leader();
    return group.running().stream().filter(member -> member != leader).toList();
  }

  Process anyMember() {
    return random.nextBoolean() ? leader() : any(followers());
  }

  /** Runs for a random time, of up to some election timeouts. */
  void pause(double timeouts) {
    group.run(random.nextInt((int) (timeouts * electionMillis)));
  }

  private enum Cut {
    OUTGOING,
    INCOMING,
    @Weight(2)
    BOTH_WAYS
  }

  /** Cuts members off from the others, in one direction or in both. Clients still reach them. */
  void isolate(boolean mayBeOneWay, Process... members) {
    List<String> side = List.of(members).stream().map(member -> member.host.name).toList();
    List<String> others = new ArrayList<>(GeneratedGroup.NAMES);
    others.removeAll(side);
    cuts.add(
        switch (mayBeOneWay ? Choices.sample(random, Cut.class) : Cut.BOTH_WAYS) {
          case OUTGOING -> simulation.network().partitionOneWay(side, others);
          case INCOMING -> simulation.network().partitionOneWay(others, side);
          case BOTH_WAYS -> simulation.network().partition(side, others);
        });
  }

  void heal() {
    cuts.forEach(Disturbance::end);
    cuts.clear();
  }

  <T> CompletableFuture<T> ended(CompletableFuture<T> call) {
    group.await("the end of a call", 3 * PATIENCE_SECONDS, call::isDone);
    return call;
  }

  /** Repeats a call until it succeeds. */
  <T> T succeeded(Supplier<CompletableFuture<T>> call) {
    for (int attempt = 1; ; attempt++) {
      CompletableFuture<T> result = ended(call.get());
      if (!result.isCompletedExceptionally() || attempt == 20) {
        return result.join();
      }
      group.run(electionMillis);
    }
  }

  long snapshot(Process member) {
    return succeeded(member.raft::snapshotAsync);
  }

  /** Ends all faults, and demands that every member votes and every client is served. */
  void settle() {
    heal();
    simulation.nodes().forEach(node -> node.restart());
    group.running().forEach(Process::speedUp);
    callers.isPaused = false;
    group.await(
        "all voters",
        PATIENCE_SECONDS,
        () ->
            group.voters.stream()
                .map(group::host)
                .allMatch(host -> host.runs() && host.process.raft.status().isVoter()));
    for (Callers.Caller caller : callers.all()) {
      succeeded(() -> callers.call(caller, 1, 0));
      succeeded(() -> callers.query(caller));
    }
  }

  /** Stops the load. Every call must end, and the idle group must accept a command at once. */
  private void rest() {
    callers.isPaused = true;
    group.await("the end of all calls", PATIENCE_SECONDS, callers::areDone);
    succeeded(() -> callers.read(leader()));
    group.run(electionMillis);
    assertThat(ended(callers.propose(leader(), 1, 0)).join())
        .isInstanceOf(ProposalResult.Committed.class);
  }

  // Networks and processes

  private void randomFaults() {
    Set<FaultKind> kinds = EnumSet.copyOf(LINK_FAULTS);
    if (hasDisks) {
      kinds.addAll(List.of(FaultKind.PROCESS_KILL, FaultKind.POWER_LOSS));
    }
    Duration time = Duration.ofSeconds(6);
    simulation.faults().targets(group.voters);
    simulation.faults().unleash(Swarm.draw(simulation.random("swarm"), kinds), time);
    simulation.runFor(time);
    simulation.faults().cease();
  }

  /** The leader keeps commands that its successor replaces, and perhaps applies them late. */
  private void isolateLeader() {
    Process leader = leader();
    leader.thread(any(List.of("disk", "state"))).delayMillis = random.nextInt(300);
    if (group.voters.size() == 5 && random.nextBoolean()) {
      isolate(true, leader, any(followers()));
    } else {
      isolate(true, leader);
    }
    for (int i = 0; i < 20; i++) {
      callers.propose(leader, 1, 0);
      callers.read(leader);
      pause(0.4);
    }
  }

  /** Without another fault, the old leader's task ends before the new leader's task begins. */
  private void partitionAlone() {
    callers.isPaused = random.nextBoolean();
    group.run(2 * electionMillis + random.nextInt(500));
    long token = leader().token();
    isolate(true, leader());
    boolean overlaps =
        simulation.runUntil(
            () -> group.running().stream().filter(member -> member.token() > 0).count() > 1,
            Duration.ofMillis(4 * electionMillis));
    assertThat(overlaps).as("whether two members lead after the term %d", token).isFalse();
  }

  /** The leader has committed commands whose callers get no reply. */
  private void crashLeader() {
    Process leader = leader();
    leader.thread("state").delayMillis = random.nextInt(200);
    group.running().forEach(member -> callers.propose(member, 1, 0));
    callers.all().forEach(caller -> callers.call(caller, 1, 0));
    group.run(random.nextInt(1 << random.nextInt(8)));
    leader.host.crash();
    group.running().forEach(callers::read);
    pause(2);
  }

  /** Calls wait for a leader, and their deadlines pass before, during and after its commit. */
  private void electSlowly() {
    leader().host.node().crash(CrashKind.PROCESS_KILL);
    group.run(5);
    for (Process member : group.running()) {
      member.thread("disk").delayMillis = 60;
      for (long millis = 50; millis < 700; millis += 50) {
        Deadline deadline =
            Deadline.after(Duration.ofMillis(millis), member.host.node().clock().ticker());
        Object unused = deadline.call(() -> List.of(callers.propose(member, 1, 0)));
        unused = deadline.call(() -> List.of(callers.call(Callers.Caller.of(member), 1, 0)));
      }
    }
    group.run(800);
  }

  private void slowDownThread() {
    for (String purpose :
        List.of("disk", "state", "snapshots", "reads", "listeners", "callbacks")) {
      anyMember().thread(purpose).delayMillis = random.nextInt(1 << (6 + random.nextInt(6)));
      pause(0.5);
    }
    pause(2);
  }

  /** Clients repeat commands that are applied, and that only a snapshot may still know of. */
  private void loseReplies() {
    Process follower = any(followers());
    List<String> deaf = new ArrayList<>(List.of(follower.host.name));
    if (group.options.servesClients()) {
      deaf.add(Callers.OUTSIDE);
    }
    List<String> others = new ArrayList<>(group.voters);
    others.removeAll(deaf);
    cuts.add(simulation.network().partitionOneWay(others, deaf));
    for (Callers.Caller caller : callers.all()) {
      for (int left = random.nextInt(8); left >= 0; left--) {
        callers.call(caller, 1, 0);
      }
    }
    callers.propose(follower, 1, 0);
    group.run(50);
    if (hasDisks) {
      others.forEach(name -> snapshot(group.host(name).process));
      others.forEach(name -> group.host(name).crash());
    } else {
      pause(4);
    }
  }

  private void blackout() {
    for (Process member : group.running()) {
      member.thread("snapshots").delayMillis = random.nextInt(60);
      member.thread("disk").delayMillis = random.nextInt(30);
      Object unused = member.raft.snapshotAsync();
    }
    for (int left = 1 + random.nextInt(3); left > 0 && hasDisks; left--) {
      pause(1);
      group.voters.forEach(name -> group.host(name).node().crash(CrashKind.POWER_LOSS));
      group.voters.forEach(name -> group.host(name).node().restart());
    }
  }

  /** A follower needs a snapshot, and its download meets a crash or a newer snapshot. */
  private void leaveFollowerBehind() {
    Process follower = any(followers());
    follower.thread("snapshots").delayMillis = random.nextInt(100);
    isolate(false, follower);
    group.run(3 * electionMillis);
    sendBurst(leader(), 40);
    group.run(100);
    group.running().stream().filter(member -> member != follower).forEach(this::snapshot);
    heal();
    pause(2);
    snapshot(leader());
    pause(1);
    (random.nextBoolean() || !hasDisks ? follower : leader()).host.crash();
  }

  List<CompletableFuture<ProposalResult>> sendBurst(Process member, int count) {
    List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
    while (results.size() < count) {
      results.add(callers.propose(member, 1, 30));
    }
    return results;
  }

  /** One write of the log needs several records. */
  private void sendLargeCommands() {
    Callers.Caller caller = any(callers.all());
    for (int i = 0; i < 3; i++) {
      callers.call(caller, 1, 100_000 + random.nextInt(100_000));
    }
    ended(callers.call(caller, 1, 0));
    anyMember().host.crash();
  }

  /** Sessions expire or just survive, on members with and without a restart in between. */
  private void keepSilent() {
    rest();
    Callers.Caller cutOff = callers.all().get(callers.all().size() - 1);
    if (group.options.servesClients()) {
      List<String> client = List.of(Callers.OUTSIDE);
      cuts.add(simulation.network().partitionOneWay(GeneratedGroup.NAMES, client));
      callers.call(cutOff, 1, 0);
      group.run(100);
      cuts.add(simulation.network().partitionOneWay(client, GeneratedGroup.NAMES));
      callers.call(cutOff, 1, 0);
    }
    long total = random.nextInt(4) == 0 ? 50_000 : 72_000;
    long first = 15_000 + random.nextInt(30_000);
    group.run(first);
    Process restarted = anyMember();
    snapshot(restarted);
    restarted.host.crash();
    restarted.host.node().restart();
    group.run(total - first);
    for (Callers.Caller caller : callers.all()) {
      callers.call(caller, 1, 0);
      callers.call(caller, 1, 0);
    }
  }

  // Disks and failures

  /** The only other member with the last commands is away, so the rest must not go on. */
  private void loseDisk() {
    Process leader = leader();
    List<Process> followers = new ArrayList<>(followers());
    Process victim = followers.remove(random.nextInt(followers.size()));
    if (group.voters.size() == 3 && random.nextInt(4) > 0) {
      isolate(false, followers.get(0));
      group.run(200);
      isolate(false, leader);
      cuts.remove(0).end();
    }
    victim.host.wipe();
    victim.host.node().restart();
    pause(5);
    if (random.nextBoolean()) {
      victim.host.crash();
    }
  }

  private void corruptSnapshot() throws IOException {
    Process victim = anyMember();
    Host host = victim.host;
    snapshot(victim);
    host.node().crash(CrashKind.PROCESS_KILL);
    host.mayBeCorrupt = true;
    flipBitInSnapshots(host);
    settle();
    SnapshotStore.delete(host.directory().resolve("raft.corrupt"));
    host.disk().sync();
    host.mayBeCorrupt = false;
    snapshot(host.process); // A durable state machine has not read the old one, which is corrupt.
  }

  /** The leader's snapshot has decayed when a follower needs it. */
  private void corruptDownload() throws IOException {
    Process leader = leader();
    Host follower = any(followers()).host;
    follower.node().crash(CrashKind.PROCESS_KILL);
    sendBurst(leader, 40);
    group.run(100);
    snapshot(leader);
    flipBitInSnapshots(leader.host);
    settle();
    snapshot(leader);
  }

  private void flipBitInSnapshots(Host host) throws IOException {
    List<Path> files;
    try (var all = Files.walk(host.directory())) {
      files = all.filter(file -> file.endsWith("padding")).sorted().toList();
    }
    for (Path file : files) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[random.nextInt(bytes.length)] ^= 1;
      Files.write(file, bytes);
    }
    host.disk().sync();
  }

  /** Members stop, cannot start while their disks are full, and lose nothing. */
  private void fillDisks() {
    List<Process> victims = random.nextBoolean() ? group.running() : List.of(anyMember());
    for (Process victim : victims) {
      victim.mayFail = hasDisks;
      victim.host.fill();
    }
    group.run(500);
    if (hasDisks) {
      for (Process victim : victims) {
        victim.host.crash();
        victim.host.node().restart();
      }
      pause(2);
    }
    victims.forEach(victim -> victim.host.free());
  }

  private void failSnapshot() {
    Process member = anyMember();
    member.mayFail = group.options.hasSmallLog();
    member.machine.failsSnapshots = true;
    ended(member.raft.snapshotAsync()); // may have begun earlier
    assertThat(ended(member.raft.snapshotAsync())).isCompletedExceptionally();
    if (member.mayFail && random.nextBoolean()) {
      group.await("a full log", PATIENCE_SECONDS, () -> member.raft.failure().isPresent());
      assertThat(member.raft.failure().orElseThrow()).hasMessageContaining("the log is full");
    }
    member.machine.failsSnapshots = false;
    if (random.nextBoolean() && member.raft.failure().isEmpty()) {
      snapshot(member);
    }
    member.host.crash();
  }

  private void throwInStateMachine() {
    Process member = anyMember();
    member.mayFail = true;
    member.machine.throwsNext = true;
    CompletableFuture<Throwable> failure = new CompletableFuture<>();
    member.raft.onFailure(failure::complete);
    group.await("a failure", PATIENCE_SECONDS, () -> member.raft.failure().isPresent());
    assertThat(failure.orTimeout(1, TimeUnit.MINUTES).join()) // has a real thread
        .hasMessage("the state machine has a fault");
    assertThat(member.token()).isZero();
    pause(1);
    close(member);
  }

  private void close(Process member) {
    member.thread("state").delayMillis = random.nextInt(50);
    for (int i = 0; i < 5; i++) {
      callers.propose(member, 1, 0);
      callers.call(Callers.Caller.of(member), 1, 0);
      callers.read(member);
      group.run(random.nextInt(4));
    }
    ended(CompletableFuture.runAsync(member::close, member.host.node().executor())).join();
    assertThat(member.token()).isZero();
    group.await("the end of a closed member's calls", 1, () -> callers.areDone(member));
    pause(1);
    member.host.crash();
  }

  // Administration

  Host startSpare() {
    List<String> spares = new ArrayList<>(GeneratedGroup.NAMES);
    spares.removeAll(group.voters);
    Host spare = group.host(any(spares));
    spare.wipe();
    spare.isEnabled = true;
    spare.version = version;
    spare.node().restart();
    return spare;
  }

  void retire(Host host) {
    group.voters.remove(host.name);
    host.isEnabled = false;
    host.crash();
  }

  /** Requests a change through any member, perhaps while the leader is cut off. */
  private void change(MembershipChange change, Host leaving) {
    if (leaving == leader().host && random.nextInt(4) > 0) {
      succeeded(() -> leaving.process.raft.client().changeAsync(change));
      simulation.reached("a leader removed itself");
      return;
    }
    Process admin =
        any(
            group.running().stream()
                .filter(member -> member.host != leaving && group.voters.contains(member.host.name))
                .toList());
    CompletableFuture<Void> done = admin.raft.client().changeAsync(change);
    if (random.nextBoolean()) {
      group.run(random.nextInt(1 << (3 + random.nextInt(6))));
      isolate(true, leader());
      pause(4);
      heal();
    }
    // A repetition is rejected if the leader changed in between, or a voter seemed to be down.
    if (ended(done).isCompletedExceptionally()) {
      succeeded(() -> admin.raft.client().changeAsync(change));
    }
  }

  private void changeMembership() {
    for (int left = 2; left > 0; left--) {
      int size = group.voters.size();
      Host leaving = anyMember().host;
      if (size > 3 && random.nextBoolean()) {
        change(MembershipChange.remove(leaving.name), leaving);
        retire(leaving);
      } else {
        Host spare = startSpare();
        String address = GeneratedGroup.address(spare.name);
        if (size < 5 && random.nextBoolean()) {
          change(MembershipChange.add(address), spare);
        } else {
          change(MembershipChange.replace(leaving.name, address), leaving);
          retire(leaving);
        }
        group.voters.add(spare.name);
      }
      assertThat(leader().raft.members())
          .filteredOn(GroupMember::isVoter)
          .extracting(GroupMember::name)
          .containsExactlyInAnyOrderElementsOf(group.voters);
      settle();
    }
  }

  /** A learner serves reads, and does not help its leader to a majority. */
  private void addLearner() {
    Host spare = startSpare();
    change(MembershipChange.addLearner(GeneratedGroup.address(spare.name)), spare);
    group.run(1);
    succeeded(() -> callers.read(spare.process));
    assertThat(spare.process.raft.status().isVoter()).isFalse();
    isolate(false, leader(), spare.process);
    group.run(4 * electionMillis);
    heal();
    settle();
    promoteWhileDown(spare);
    change(MembershipChange.remove(spare.name), spare);
    retire(spare);
  }

  private void promoteWhileDown(Host learner) {
    learner.crash();
    group.run(3 * electionMillis);
    succeeded(() -> callers.call(Callers.Caller.of(leader()), 1, 0));
    MembershipChange promotion = MembershipChange.add(GeneratedGroup.address(learner.name));
    CompletableFuture<Void> promoted = leader().raft.client().changeAsync(promotion);
    group.run(electionMillis);
    assertThat(promoted).as("the promotion of a learner that lags").isNotCompleted();
  }

  private void transfer() {
    for (int left = 3; left > 0; left--) {
      Process successor = any(followers());
      MembershipChange change = MembershipChange.transferLeadership(successor.host.name);
      succeeded(() -> anyMember().raft.client().changeAsync(change));
      assertThat(successor.raft.status().isLeader()).isTrue();
    }
  }

  /** The ledger notices if an old release gets a new command. */
  private void upgrade() {
    version = 2;
    for (String name : group.voters) {
      group.host(name).version = version;
      group.host(name).crash();
      settle();
      ended(callers.propose(leader(), version, 0));
    }
    succeeded(() -> callers.call(any(callers.all()), version, 0));
  }

  // Overload. The group checks each command that a leader admits.

  private void overloadDisks() {
    rest();
    group.checksWaitingTime = true;
    callers.isPaused = false;
    group.running().forEach(member -> member.thread("disk").delayMillis = 400);
    Process member = anyMember();
    List<CompletableFuture<ProposalResult>> results = sendBurst(member, 20 * group.window);
    group.run(group.maxWaitingMillis() + 1_000);
    group.checksWaitingTime = false;
    requireRejections(results);
  }

  private void overloadStateMachine() {
    rest();
    group.checksWaitingTime = true;
    Process leader = leader();
    Process member = anyMember();
    List<CompletableFuture<ProposalResult>> results = new ArrayList<>();
    for (long time = 0; time < 2 * group.maxWaitingMillis() + 1_000; time += 100) {
      leader.thread("state").delayMillis = Math.min(2 * time, 3 * group.maxWaitingMillis() / 2);
      results.addAll(sendBurst(member, 1));
      callers.call(any(callers.all()), 1, 0);
      group.run(100);
    }
    group.checksWaitingTime = false;
    requireRejections(results);
  }

  private void requireRejections(List<CompletableFuture<ProposalResult>> results) {
    group.running().forEach(Process::speedUp);
    assertThat(results.stream().map(result -> ended(result).join().getClass().getSimpleName()))
        .as("the outcomes in an overload")
        .contains("Committed", "Dropped")
        .doesNotContain("NotLeader");
  }
}

package io.ashlar.raft.generated;

import static java.util.function.Predicate.not;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.simulation.Regions;
import io.ashlar.raft.MembershipChange;
import io.ashlar.raft.ProposalResult;
import io.ashlar.raft.client.Backup;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.engine.Tuning;
import io.ashlar.raft.generated.GeneratedGroup.Host;
import io.ashlar.raft.generated.GeneratedGroup.Process;
import io.ashlar.raft.wire.Request;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.simulation.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Administers a {@link GeneratedGroup} that spans {@link Regions}, with the default sizes and
 * timeouts. The writes never pause, and take up to half of what a download can carry. Each
 * operation must succeed at its first attempt, and no write may fail unless a member is killed.
 */
final class DistantOperations {
  private enum Operation {
    ADD_AND_REMOVE,
    REPLACE,
    HEAL,
    TRANSFER,
    BACKUP
  }

  /** Shorter than a tick, so that the commit index advances in every tick. */
  private static final int WRITE_INTERVAL_MILLIS = 5;

  /** Allows for the headers of a write, and for the other calls of the {@link Callers}. */
  private static final int WRITE_OVERHEAD_BYTES = 200;

  private final GeneratedGroup group;
  private final Regions regions;
  private final Troubles troubles;
  private final SeededRandom random;
  private final List<CompletableFuture<ProposalResult>> writes = new ArrayList<>();

  /** The member that is joining, leaving or healing. The writes go through the other ones. */
  private @Nullable Host subject;

  private DistantOperations(GeneratedGroup group, Regions regions) {
    this.group = group;
    this.regions = regions;
    troubles = new Troubles(group);
    random = group.simulation.random("distant operations");
  }

  static List<String> situations() {
    return Stream.of(Regions.Layout.values())
        .flatMap(
            layout -> Stream.of(Operation.values()).map(operation -> operation + " with " + layout))
        .toList();
  }

  static void run(Simulation simulation) {
    GroupOptions options =
        GroupOptions.of(simulation.seed() / Regions.Layout.values().length).withDefaultTimeouts();
    GeneratedGroup group = new GeneratedGroup(simulation, options, random -> Tuning.DEFAULTS);
    Regions regions = new Regions(simulation);
    try {
      new DistantOperations(group, regions).performAll();
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(e + " with " + regions + " and " + options, e);
    } finally {
      group.release();
    }
  }

  private void performAll() {
    regions.arrange(troubles.any(group.voters));
    troubles.settle();
    startWrites();
    List<Operation> deck = new ArrayList<>(List.of(Operation.values()));
    while (!deck.isEmpty()) {
      Operation operation = deck.remove(random.nextInt(deck.size()));
      group.simulation.trace().note(operation.name());
      if (random.nextBoolean()) {
        group.running().forEach(troubles::snapshot); // A new member then needs a download.
      }
      troubles.pause(1);
      switch (operation) {
        case ADD_AND_REMOVE -> {
          add();
          remove();
        }
        case REPLACE -> replace();
        case HEAL -> heal();
        case TRANSFER -> transfer();
        case BACKUP -> backUp();
      }
      requireCommittedWrites();
      group.simulation.reached(operation + " with " + regions.layout());
    }
  }

  private void startWrites() {
    double maxRate = regions.downloadRate(Tuning.DEFAULTS.pieceBytes()) / 2;
    int maxPadding = (int) (maxRate * WRITE_INTERVAL_MILLIS / 1_000) - WRITE_OVERHEAD_BYTES;
    int padding = troubles.any(List.of(0, random.nextInt(maxPadding), maxPadding));
    group.ledger.setLargeSnapshots(random.nextBoolean());
    Runnable write = () -> writes.add(troubles.callers.propose(anyOtherVoter(), 1, padding));
    group
        .simulation
        .executor()
        .scheduleAtFixedRate(write, 0, WRITE_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  private Process anyOtherVoter() {
    return troubles.any(
            group.voters.stream().map(group::host).filter(host -> host != subject).toList())
        .process;
  }

  private void requireCommittedWrites() {
    List<CompletableFuture<ProposalResult>> begun = List.copyOf(writes);
    writes.clear();
    for (CompletableFuture<ProposalResult> write : begun) {
      assertThat(troubles.ended(write).join()).isInstanceOf(ProposalResult.Committed.class);
    }
  }

  /** Moves the writes away from a member, which usually becomes the distant one. */
  private Host select(Host host) {
    subject = host;
    regions.arrange(random.nextInt(4) > 0 ? host.name : troubles.any(group.voters));
    requireCommittedWrites();
    return host;
  }

  private void change(MembershipChange change) {
    Process administrator = group.host(troubles.any(group.voters)).process;
    troubles.ended(administrator.raft.client().changeAsync(change)).join();
  }

  private void awaitVote(Host host) {
    group.await(
        "the vote of " + host.name, 60, () -> host.runs() && host.process.raft.status().isVoter());
  }

  private void add() {
    Host spare = select(troubles.startSpare());
    change(MembershipChange.add(GeneratedGroup.address(spare.name)));
    awaitVote(spare);
    group.voters.add(spare.name);
  }

  private void remove() {
    Host leaving = select(troubles.anyMember().host);
    change(MembershipChange.remove(leaving.name));
    retire(leaving);
  }

  private void replace() {
    Host leaving = select(troubles.anyMember().host);
    Host spare = troubles.startSpare();
    regions.arrange(spare.name);
    change(MembershipChange.replace(leaving.name, GeneratedGroup.address(spare.name)));
    awaitVote(spare);
    group.voters.add(spare.name);
    retire(leaving);
  }

  /**
   * Kills a former member once no write depends on it. A distant voter still forwards writes to a
   * former leader until it has connected to the successor, which takes several round trips.
   */
  private void retire(Host host) {
    group.await(
        "another leader at every voter",
        10,
        () ->
            group.voters.stream()
                .map(group::host)
                .allMatch(voter -> voter == host || knowsLeaderOtherThan(voter, host)));
    group.run(group.options.electionTimeout().toMillis());
    troubles.retire(host);
  }

  private static boolean knowsLeaderOtherThan(Host voter, Host former) {
    return voter.process.raft.status().leader().filter(not(former.name::equals)).isPresent();
  }

  private void heal() {
    Host victim = select(troubles.anyMember().host);
    boolean wasLeader = victim == troubles.leader().host;
    victim.wipe();
    victim.node().restart();
    awaitVote(victim);
    if (wasLeader) {
      writes.clear(); // The writes in flight have an unknown outcome.
    }
  }

  private void transfer() {
    Host successor = select(troubles.any(troubles.followers()).host);
    change(MembershipChange.transferLeadership(successor.name));
    assertThat(successor.process.raft.status().isLeader()).isTrue();
  }

  private void backUp() {
    Caller caller = Caller.of(select(troubles.anyMember().host).process.raft.client());
    int acknowledged = group.ledger.size();
    long index =
        Backup.write(
            request ->
                troubles
                    .ended(caller.call(Request.Kind.BACKUP, request, caller.adminNanos()))
                    .join(),
            CrashFileSystem.create().getPath("/backup"));
    assertThat(group.ledger.sizeAt(index)).isGreaterThanOrEqualTo(acknowledged);
  }
}

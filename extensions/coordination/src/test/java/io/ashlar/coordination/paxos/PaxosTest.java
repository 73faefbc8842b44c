package io.ashlar.coordination.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.SourcePatch;
import io.ashlar.coordination.paxos.BasicPaxos.Retry;
import io.ashlar.raft.core.CoreOptions;
import io.ashlar.raft.core.Output;
import io.ashlar.raft.core.RaftCore;
import io.ashlar.raft.core.Role;
import io.ashlar.raft.core.StoredState;
import io.ashlar.raft.protocol.Member;
import io.ashlar.raft.protocol.Membership;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The examples of {@code docs/course/paxos.md}. */
class PaxosTest {
  private static final int COMMANDS = 1_000;

  private final Simulation simulation = Simulation.of(1);
  private final Audit audit = new Audit();

  private void setLatency(Duration latency) {
    simulation
        .network()
        .conditions(LinkConditions.ofDefaults().withLatency(Latency.constant(latency)));
  }

  private List<BasicPaxos> startBasic(Retry retry) {
    setLatency(Duration.ofMillis(10));
    return Trials.start(simulation, id -> new BasicPaxos(id, audit, retry));
  }

  @Test
  void laterProposerAdoptsTheChosenValue() {
    List<BasicPaxos> nodes = startBasic(Retry.AFTER_RANDOM_BACKOFF);
    simulation.network().partition(List.of("0", "1"), List.of("2"));
    nodes.get(0).propose(7);
    simulation.runFor(Duration.ofSeconds(1));
    simulation.network().heal();
    simulation.node("0").crash(CrashKind.PROCESS_KILL);

    nodes.get(2).propose(8);
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(nodes.get(2).learned()).isEqualTo(7);
  }

  /**
   * Two of three nodes run and lose no message, which is enough for a majority. But each promises
   * its own next ballot between the other one's prepare and accept.
   */
  private void duel(Retry retry) {
    List<BasicPaxos> nodes = startBasic(retry);
    simulation.node("2").crash(CrashKind.PROCESS_KILL);
    for (String node : List.of("0", "1")) {
      simulation.network().conditions(node, node, LinkConditions.ofDefaults());
    }
    nodes.get(0).propose(7);
    simulation.runFor(Duration.ofMillis(15));
    nodes.get(1).propose(8);
    simulation.runFor(Duration.ofMinutes(1));
  }

  @Test
  void twoProposersBlockEachOtherIndefinitely() {
    duel(Retry.IMMEDIATELY);

    assertThat(audit.chosen).isEmpty();
    assertThat(audit.ballots).isGreaterThan(2_000);
  }

  @Test
  void randomBackoffEndsTheDuel() {
    duel(Retry.AFTER_RANDOM_BACKOFF);

    assertThat(audit.chosen).hasSize(1);
    assertThat(audit.ballots).isLessThan(10);
  }

  @Seeds(value = 300, quick = 20)
  void basicPaxosChoosesOneValueDespiteFaults(long seed) {
    new Trials.Basic().accept(seed);
  }

  @Seeds(value = 20, quick = 3)
  void multiPaxosChoosesOneLogDespiteFaults(long seed) {
    new Trials.Multi().accept(seed);
  }

  static Stream<Arguments> mutants() {
    return Stream.of(
        Arguments.of(
            "Basic",
            "promise forgotten",
            "attempt = null; // lost in a crash",
            "attempt = null; promised = 0;"),
        Arguments.of("Basic", "ballot reused", "round * Node.COUNT + id", "round * Node.COUNT"),
        Arguments.of(
            "Basic", "chosen value replaced", "attempt.highestReported != null ?", "false ?"),
        Arguments.of(
            "Multi",
            "promise forgotten",
            "term = null; // lost in a crash",
            "term = null; promised = 0;"),
        Arguments.of("Multi", "ballot reused", "round * Node.COUNT + id", "round * Node.COUNT"),
        Arguments.of("Multi", "chosen value replaced", "highest != null ?", "false ?"));
  }

  @Tag("long")
  @ParameterizedTest(name = "{0}: {1}")
  @MethodSource("mutants")
  void simulationFindsTheMistake(
      String protocol, String mistake, String original, String replacement)
      throws ReflectiveOperationException {
    SourcePatch patch =
        new SourcePatch(getClass().getPackageName(), protocol + "Paxos", original, replacement);
    LongConsumer trial =
        (LongConsumer) patch.load("Trials$" + protocol).getConstructor().newInstance();

    for (long seed = 1; seed <= 3_000; seed++) {
      try {
        trial.accept(seed);
      } catch (AssertionError violation) {
        System.out.println(
            protocol + " Paxos, " + mistake + ", seed " + seed + ": " + violation.getMessage());
        assertThat(violation).hasStackTraceContaining("two values");
        return;
      }
    }
    throw new AssertionError(mistake + " was not found");
  }

  @Test
  void basicPaxosNeedsTenMessagesForAValue() {
    startBasic(Retry.IMMEDIATELY).get(0).propose(7);
    simulation.runFor(Duration.ofSeconds(1));

    assertThat(audit.messages).isEqualTo(10);
  }

  @Test
  void multiPaxosNeedsFourMessagesForACommand() {
    setLatency(Duration.ofNanos(1_000));
    List<MultiPaxos> nodes = Trials.start(simulation, id -> new MultiPaxos(id, audit));
    simulation.runFor(Duration.ofSeconds(1));
    MultiPaxos leader = nodes.stream().filter(MultiPaxos::isLeader).findAny().orElseThrow();
    audit.messages = 0;

    for (int command = 0; command < COMMANDS; command++) {
      leader.propose(command);
      simulation.runFor(Duration.ofNanos(5_000));
    }

    assertThat(leader.log()).hasSize(COMMANDS);
    assertThat(audit.messages)
        .as("with at most one heartbeat")
        .isBetween(4 * COMMANDS, 4 * COMMANDS + 2);
  }

  @ParameterizedTest
  @CsvSource({"1, 4", "100, 0.04"})
  void raftSharesItsMessagesBetweenTheCommandsOfABatch(int batch, double messagesPerCommand) {
    List<Member> members =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new Member(id, "m" + id, "m" + id + ":1", Member.Status.VOTER, ""))
            .toList();
    List<RaftCore> cores =
        IntStream.rangeClosed(1, 3)
            .mapToObj(id ->
                new RaftCore(
                    CoreOptions.of(id),
                    new Membership(1, 1, members),
                    StoredState.empty(),
                    new Random(id)))
            .toList();
    while (cores.stream().noneMatch(core -> core.role() == Role.LEADER)) {
      cores.forEach(RaftCore::tick);
      deliver(cores);
    }
    RaftCore leader = cores.get(cores.get(0).leader() - 1);

    int messages = 0;
    for (int command = 1; command <= COMMANDS; command++) {
      leader.propose(new byte[1]);
      messages += command % batch == 0 ? deliver(cores) : 0;
    }

    assertThat(leader.commitIndex()).isEqualTo(leader.lastIndex()).isGreaterThan(COMMANDS);
    assertThat((double) messages / COMMANDS).isEqualTo(messagesPerCommand);
  }

  /** Delivers messages until none is left, and returns their number. */
  private static int deliver(List<RaftCore> cores) {
    int count = 0;
    while (cores.stream().anyMatch(RaftCore::hasOutput)) {
      for (RaftCore core : cores) {
        Output output = core.drain();
        if (output.persist() != null) {
          core.onPersisted(output.persist().number());
        }
        output.committed().forEach(entry -> core.onApplied(entry.index()));
        for (var message :
            Stream.concat(output.messages().stream(), output.messagesAfterPersist().stream())
                .toList()) {
          cores.get(message.to() - 1).step(message);
          count++;
        }
      }
    }
    return count;
  }
}

package io.ashlar.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.raft.core.WatchedCore.Letter;
import io.ashlar.raft.generated.Sweeps;
import io.ashlar.raft.protocol.Member;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.simulation.SweepPlan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Cores under an adversary that orders all messages, ticks and writes. Without files and
 * connections, it tries many more interleavings per second than the simulation.
 */
@Tag("generated")
class RandomScheduleTest {
  private static final int MACHINES = 6;
  private static final int STEPS = 6_000;
  private static final int MAX_IN_FLIGHT = 30;
  private static final int SEEDS_FOR_ALL_SITUATIONS = 600;

  @Test
  void everyDecisionFollowsItsRule() {
    Map<String, Integer> counts = new TreeMap<>();
    SweepPlan plan = Sweeps.seeds(Tier.select(10, SEEDS_FOR_ALL_SITUATIONS, 20_000));

    for (long seed = plan.firstSeed(); seed < plan.firstSeed() + plan.seeds(); seed++) {
      try {
        new Run(SeededRandom.of(seed), counts).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed + ": " + e, e);
      }
    }

    System.out.println(counts);
    if (plan.seeds() >= SEEDS_FOR_ALL_SITUATIONS) {
      assertThat(counts)
          .containsKeys(
              "an election in a joint membership",
              "a commit in a joint membership",
              "entries were replaced",
              "a membership was replaced",
              "a snapshot replaced a log",
              "a read on a leader",
              "a read on a follower",
              "a read of old entries",
              "a read of entries to apply",
              "a log changed during a read",
              "a transfer",
              "a restart");
    }
  }

  private static final class Run {
    final SeededRandom random;
    final WatchedCore.History history;
    final List<WatchedCore> members = new ArrayList<>();
    final List<Letter> inFlight = new ArrayList<>();

    /** Messages that were cut off or duplicated, and may arrive at any later time. */
    final List<Letter> late = new ArrayList<>();

    /** One in so many steps is a fault. */
    final int calm;

    /** One in so many inputs is followed by an iteration. */
    final int batch;

    /** Above 1, time passes faster than the members work, so that leaders often time out. */
    final int haste;

    /** One in so many attempts finishes a read, so that the log can change during slow reads. */
    final int readDelay;

    /** A bit for each member on the other side of a partition. */
    int side;

    boolean isOneWay;
    int stalledDisk = -1;

    /** A member whose inputs pile up in one iteration. */
    WatchedCore stalledLoop;

    Run(SeededRandom random, Map<String, Integer> counts) {
      this.random = random;
      calm = 10 << random.nextInt(4);
      haste = 1 + random.nextInt(3);
      batch = 1 + random.nextInt(3);
      readDelay = random.nextBoolean() ? 1 : 32;
      history = new WatchedCore.History(Cores.voters(2 + random.nextInt(4)), counts);
      int batchBytes = 1 << random.nextInt(9);
      int window = 1 << random.nextInt(5);
      for (int id = 1; id <= MACHINES; id++) {
        CoreOptions options = new CoreOptions(id, 5, 10, 2, 20, batchBytes, window, 200, 600);
        members.add(new WatchedCore(options, history, random, inFlight::add));
      }
    }

    void run() {
      for (int step = 0; step < STEPS; step++) {
        int number = random.nextInt(MACHINES);
        if (random.nextInt(calm) == 0) {
          disturb(random.nextBoolean() ? number : leader());
        } else if (inFlight.size() > random.nextInt(MAX_IN_FLIGHT)) {
          int position = random.nextInt(8) == 0 ? random.nextInt(inFlight.size()) : 0;
          route(inFlight.remove(position));
        } else {
          work(number);
        }
      }
      requireProgress();
    }

    /** Returns the position of a member that takes itself for the leader, or of any member. */
    int leader() {
      int first = random.nextInt(MACHINES);
      for (int i = 0; i < MACHINES; i++) {
        if (members.get((first + i) % MACHINES).core().role() == Role.LEADER) {
          return (first + i) % MACHINES;
        }
      }
      return first;
    }

    private enum Step {
      PROPOSE,
      READ_AT_LEADER,
      READ,
      @Weight(5)
      TICK,
      @Weight(2)
      APPLY,
      DELIVER_LATE,
      @Weight(2)
      FINISH_READ,
      @Weight(7)
      FINISH_WRITES
    }

    void work(int number) {
      Step action = random.nextInt(haste) > 0 ? Step.TICK : Choices.sample(random, Step.class);
      WatchedCore member =
          members.get(action == Step.PROPOSE || action == Step.READ_AT_LEADER ? leader() : number);
      switch (action) {
        case PROPOSE -> member.input(core -> core.propose(new byte[] {(byte) history.step}));
        case READ_AT_LEADER, READ -> member.read();
        case TICK -> member.input(RaftCore::tick);
        case APPLY -> member.apply();
        case FINISH_READ -> {
          if (random.nextInt(readDelay) == 0) {
            member.finishRead();
          }
        }
        case DELIVER_LATE -> {
          if (!late.isEmpty()) {
            deliver(late.remove(late.size() - 1 - random.nextInt(Math.min(late.size(), 40))));
          }
        }
        case FINISH_WRITES -> {
          while (number != stalledDisk && member.finishWrite() && random.nextInt(4) > 0) {
            turnSometimes(member);
          }
        }
      }
      turnSometimes(member);
    }

    void turnSometimes(WatchedCore member) {
      if (random.nextInt(member == stalledLoop ? 20 : batch) == 0) {
        member.turn();
      }
    }

    void route(Letter letter) {
      int from = side >> (letter.message().from() - 1) & 1;
      int to = side >> (letter.message().to() - 1) & 1;
      boolean isCut = isOneWay ? from > to : from != to;
      if (isCut || random.nextInt(20) == 0) {
        late.add(letter);
      }
      if (!isCut) {
        deliver(letter);
      }
    }

    void deliver(Letter letter) {
      WatchedCore member = members.get(letter.message().to() - 1);
      member.receive(letter);
      turnSometimes(member);
    }

    private enum Disturbance {
      RESTART,
      ISOLATE,
      PARTITION,
      @Weight(2)
      HEAL,
      STALL_DISK,
      @Weight(2)
      SNAPSHOT,
      REPORT_UNREACHABLE,
      TRANSFER_LEADERSHIP,
      LOSE_LEADER,
      STALL_LOOP,
      @Weight(3)
      CHANGE_MEMBERS
    }

    void disturb(int number) {
      WatchedCore member = members.get(number);
      int other = 1 + (number + 1 + random.nextInt(MACHINES - 1)) % MACHINES;
      switch (Choices.sample(random, Disturbance.class)) {
        case RESTART -> {
          history.count("a restart");
          member.restart();
        }
        case ISOLATE -> partition(1 << number);
        case PARTITION -> partition(random.nextInt(1 << MACHINES));
        case HEAL -> partition(0);
        case STALL_DISK -> stalledDisk = random.nextBoolean() ? number : -1;
        case SNAPSHOT -> member.snapshot();
        case REPORT_UNREACHABLE -> member.input(core -> core.reportUnreachable(other));
        case TRANSFER_LEADERSHIP ->
            member.input(core -> {
              if (random.nextBoolean()
                  ? core.tryTransferLeadership(other)
                  : core.tryTransferLeadership()) {
                history.count("a transfer");
              }
            });
        case LOSE_LEADER -> loseLeader(number + 1);
        case STALL_LOOP -> stalledLoop = members.get(other - 1);
        case CHANGE_MEMBERS -> member.input(this::change);
      }
    }

    void partition(int next) {
      side = next;
      isOneWay = random.nextInt(4) == 0;
    }

    /** Several members campaign at once, while their leader carries on. */
    void loseLeader(int leader) {
      partition(1 << (leader - 1));
      for (int id = 1; id <= MACHINES; id++) {
        if (id != leader) {
          members.get(id - 1).input(core -> core.reportUnreachable(leader));
        }
      }
    }

    /** Adds, promotes and removes several members in one step. */
    void change(RaftCore leader) {
      if (!leader.canChangeMembership()) {
        return;
      }
      List<Member> next = new ArrayList<>();
      for (int id = 1; id <= MACHINES; id++) {
        boolean changes = random.nextInt(3) == 0;
        Member.Status status;
        if (leader.membership().isVoter(id)) {
          status = changes ? Member.Status.OUTGOING : Member.Status.VOTER;
        } else if (changes) {
          status = Member.Status.INCOMING;
        } else {
          status = random.nextBoolean() ? Member.Status.LEARNER : Member.Status.STAGING;
        }
        if (changes || status == Member.Status.VOTER || random.nextBoolean()) {
          next.add(new Member(id, "m" + id, "m" + id + ":1", status, ""));
        }
      }
      if (next.stream().anyMatch(Member::isNewVoter)) {
        leader.changeMembership(leader.membership().withMembers(next));
      }
    }

    /** Without faults, every member applies a new entry and serves a read. */
    void requireProgress() {
      long before = history.committed.index();
      runUntil(
          "a commit",
          () -> {
            members.get(leader()).input(core -> core.propose(new byte[1]));
            return history.committed.index() > before + 3
                && !history.committed.membership.isJoint();
          });
      long last = history.committed.index();
      for (int id = 1; id <= MACHINES; id++) {
        int self = id;
        WatchedCore member = members.get(id - 1);
        int served = member.servedReads();
        runUntil(
            "a read on member " + id,
            () -> {
              member.read();
              return history.committed.membership.find(self) == null
                  || (member.applied() >= last && member.servedReads() > served);
            });
      }
    }

    void runUntil(String goal, BooleanSupplier condition) {
      for (int ticks = 0; !condition.getAsBoolean(); ticks++) {
        if (ticks == 1_000) {
          throw new AssertionError("no progress without faults: waited for " + goal);
        }
        for (WatchedCore member : members) {
          member.input(RaftCore::tick);
          member.apply();
          do {
            member.turn();
          } while (member.finishWrite() || member.finishRead());
          for (int left = inFlight.size(); left > 0; left--) {
            deliver(inFlight.remove(0));
          }
        }
      }
    }
  }
}

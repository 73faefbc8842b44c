package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/**
 * A whole cluster in one thread. Time passes, messages arrive and disks finish when a test says so.
 */
final class CoreCluster {
  private final List<Machine> machines = new ArrayList<>();
  private final Deque<Message> network = new ArrayDeque<>();
  private Predicate<Message> passes = message -> true;

  /** A member, its disk and its state machine. */
  private static final class Machine {
    RaftCore core;
    StoredState stored;
    final List<Entry> applied = new ArrayList<>();

    Machine(int self, int members, StoredState stored) {
      this.stored = stored;
      this.core = Cores.follower(self, members, stored);
    }

    void write(Persist persist) {
      List<Entry> log = new ArrayList<>(stored.entries());
      SnapshotMark start = persist.snapshot();
      if (start != null) {
        log.clear();
      } else {
        start = new SnapshotMark(stored.snapshotIndex(), stored.snapshotTerm());
      }
      if (!persist.entries().isEmpty()) {
        long first = persist.entries().get(0).index();
        log.removeIf(entry -> entry.index() >= first);
        log.addAll(persist.entries());
      }
      stored = new StoredState(persist.term(), persist.vote(), start.index(), start.term(), log);
    }
  }

  private CoreCluster(StoredState... stored) {
    for (int member = 1; member <= stored.length; member++) {
      machines.add(new Machine(member, stored.length, stored[member - 1]));
    }
  }

  static CoreCluster of(int members) {
    StoredState[] stored = new StoredState[members];
    Arrays.fill(stored, StoredState.empty());
    return new CoreCluster(stored);
  }

  static CoreCluster of(StoredState... stored) {
    return new CoreCluster(stored);
  }

  private Machine machine(int member) {
    return machines.get(member - 1);
  }

  RaftCore core(int member) {
    return machine(member).core;
  }

  List<Entry> log(int member) {
    return machine(member).stored.entries();
  }

  List<Entry> applied(int member) {
    return machine(member).applied;
  }

  /** Sets which messages arrive from now on. */
  void connect(Predicate<Message> connected) {
    passes = connected;
  }

  /** Cuts some members off from all others. */
  void isolate(Integer... members) {
    List<Integer> cut = List.of(members);
    connect(message -> !cut.contains(message.from()) && !cut.contains(message.to()));
  }

  void heal() {
    connect(message -> true);
  }

  /** Lets a tick pass at all members, and delivers what they send. */
  void tick(int times) {
    for (int i = 0; i < times; i++) {
      for (int member = 1; member <= machines.size(); member++) {
        core(member).tick();
        turn(member);
      }
      deliver();
    }
  }

  /** Makes a member the leader: the others lose the old one, and the member's clock runs alone. */
  void elect(int member) {
    for (int other = 1; other <= machines.size(); other++) {
      int leader = core(other).leader();
      if (leader != 0 && leader != other) {
        core(other).reportUnreachable(leader);
        turn(other);
      }
    }
    for (int ticks = 0; core(member).role() != Role.LEADER; ticks++) {
      if (ticks > 1_000) {
        throw new AssertionError("no majority for " + core(member).status());
      }
      core(member).tick();
      turn(member);
      deliver();
    }
  }

  long propose(int member, String command) {
    long index = core(member).propose(command.getBytes(java.nio.charset.StandardCharsets.UTF_8));
    turn(member);
    return index;
  }

  void restart(int member) {
    Machine machine = machine(member);
    machine.core =
        new RaftCore(
            CoreOptions.of(member),
            Cores.voters(machines.size()),
            machine.stored,
            new Random(member));
    machine.applied.clear();
  }

  /** Delivers messages until none is left. */
  void deliver() {
    while (!network.isEmpty()) {
      Message message = network.remove();
      if (passes.test(message)) {
        core(message.to()).step(message);
        turn(message.to());
      }
    }
  }

  /** Carries out what a member wants done. */
  private void turn(int member) {
    Machine machine = machine(member);
    while (machine.core.hasOutput()) {
      Output output = machine.core.drain();
      network.addAll(output.messages());
      Persist persist = output.persist();
      if (persist != null) {
        machine.write(persist);
        machine.core.onPersisted(persist.number());
      }
      network.addAll(output.messagesAfterPersist());
      for (Entry entry : output.committed()) {
        machine.applied.add(entry);
        machine.core.onApplied(entry.index());
      }
    }
  }
}

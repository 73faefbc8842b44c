package io.ashlar.testkit.simulation;

import io.ashlar.testkit.history.RegisterModel.Input;
import io.ashlar.testkit.history.RegisterModel.Write;
import io.ashlar.testkit.history.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A register on several servers: Raft (Ongaro and Ousterhout, 2014, section 5) without snapshots
 * and changes of membership. Reads are entries of the log, too. Four classic bugs can be switched
 * on.
 */
final class ReplicatedRegister implements NodeProgram {
  enum Bug {
    NONE,
    /** A server acknowledges entries, then fsyncs its log, in one event handler. */
    REPLY_BEFORE_FORCE,
    /** A server acknowledges entries while another thread fsyncs its log. */
    FORCE_IN_BACKGROUND,
    /** A leader commits entries of older terms once a majority has them (section 5.4.2). */
    COMMIT_BY_COUNTING,
    /** A server forgets at a restart whom it has voted for. */
    FORGOTTEN_VOTE
  }

  private enum Role {
    FOLLOWER,
    CANDIDATE,
    LEADER
  }

  private static final long TICK_MILLIS = 20;
  private static final long HEARTBEAT_NANOS = 50_000_000;
  private static final int SHORTEST_TIMEOUT_NANOS = 150_000_000;

  private final List<String> servers;
  private final Bug bug;
  private final Audit audit;

  ReplicatedRegister(List<String> servers, Bug bug, Audit audit) {
    this.servers = servers;
    this.bug = bug;
    this.audit = audit;
  }

  @Override
  public void start(SimulatedNode node) throws IOException {
    Server server = new Server(node, new RegisterLog(node.fileSystem().getPath("/")));
    if (bug == Bug.FORGOTTEN_VOTE) {
      server.log.vote = 0;
    }
    node.onMessage((from, bytes) -> server.receive(from, Message.of(bytes)));
    node.executor()
        .scheduleAtFixedRate(server::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** One life of a server. Everything but the log is lost with it. */
  private final class Server {
    final SimulatedNode node;
    final RegisterLog log;
    final int self;
    final int[] next = new int[servers.size() + 1];
    final int[] match = new int[servers.size() + 1];
    final Set<Integer> votes = new HashSet<>();

    /** The clients that wait for an entry to be applied: its index, the client and its request. */
    final Map<Integer, Map.Entry<String, Integer>> waiting = new HashMap<>();

    Role role = Role.FOLLOWER;
    int committed;
    int applied;
    int value;
    long deadline;

    Server(SimulatedNode node, RegisterLog log) {
      this.node = node;
      this.log = log;
      this.self = servers.indexOf(node.name()) + 1;
      awaitLeader();
    }

    /** Starts the time after which this server stands for election. */
    void awaitLeader() {
      int nanos = SHORTEST_TIMEOUT_NANOS + node.random().nextInt(SHORTEST_TIMEOUT_NANOS);
      deadline = node.clock().nanoTime() + nanos;
    }

    void tick() {
      if (node.clock().nanoTime() - deadline < 0) {
        return;
      } else if (role == Role.LEADER) {
        replicate();
        return;
      }
      role = Role.CANDIDATE;
      log.vote(log.term + 1, self);
      votes.clear();
      votes.add(self);
      awaitLeader();
      broadcast(Message.Type.ASK_VOTE, log.size(), log.termAt(log.size()));
    }

    void receive(String from, Message message) {
      int sender = servers.indexOf(from) + 1;
      if (sender > 0 && message.at(0) > log.term) {
        log.vote(message.at(0), 0);
        follow();
      }
      switch (message.type()) {
        case ASK_VOTE -> vote(from, message.at(0), sender, message.at(1), message.at(2));
        case VOTE -> countVote(sender, message.at(0), message.at(1) == 1);
        case APPEND -> append(from, message);
        case APPENDED -> appended(sender, message);
        case REQUEST -> request(from, message.at(0), message.at(1));
        default -> throw new AssertionError(message);
      }
    }

    void follow() {
      role = Role.FOLLOWER;
      waiting.clear();
    }

    void vote(String from, int term, int candidate, int lastIndex, int lastTerm) {
      int ownTerm = log.termAt(log.size());
      boolean upToDate = lastTerm > ownTerm || lastTerm == ownTerm && lastIndex >= log.size();
      boolean granted = term == log.term && upToDate && (log.vote == 0 || log.vote == candidate);
      if (granted) {
        log.vote(term, candidate);
        awaitLeader();
      }
      send(from, Message.Type.VOTE, log.term, granted ? 1 : 0);
    }

    void countVote(int sender, int term, boolean granted) {
      if (role == Role.CANDIDATE
          && term == log.term
          && granted
          && votes.add(sender)
          && votes.size() > servers.size() / 2) {
        role = Role.LEADER;
        audit.elected(node, term);
        if (log.size() > committed) {
          audit.reached("leader changed with uncommitted entries");
        }
        Arrays.fill(next, log.size() + 1);
        Arrays.fill(match, 0);
        match[self] = log.size();
        replicate();
      }
    }

    /** Sends each follower the entries that it does not have, or a heartbeat. */
    void replicate() {
      deadline = node.clock().nanoTime() + HEARTBEAT_NANOS;
      for (int follower = 1; follower <= servers.size(); follower++) {
        if (follower != self) {
          replicateTo(follower);
        }
      }
    }

    void replicateTo(int follower) {
      int previous = next[follower] - 1;
      List<Integer> fields =
          new ArrayList<>(List.of(log.term, previous, log.termAt(previous), committed));
      log.from(previous + 1).forEach(entry -> fields.addAll(List.of(entry.term(), entry.value())));
      send(
          servers.get(follower - 1),
          Message.Type.APPEND,
          fields.stream().mapToInt(Integer::intValue).toArray());
    }

    void append(String from, Message message) {
      int previous = message.at(1);
      if (message.at(0) < log.term) {
        send(from, Message.Type.APPENDED, log.term, 0, 0);
        return;
      }
      follow();
      awaitLeader();
      if (previous > log.size() || log.termAt(previous) != message.at(2)) {
        send(from, Message.Type.APPENDED, log.term, 0, Math.min(previous - 1, log.size()));
        return;
      }
      int index = previous;
      for (int field = 4; field < message.fields().length; field += 2) {
        log.put(++index, new RegisterLog.Entry(message.at(field), message.at(field + 1)));
      }
      int last = index;
      acknowledge(() -> send(from, Message.Type.APPENDED, log.term, 1, last));
      commit(Math.min(message.at(3), last));
    }

    void appended(int sender, Message message) {
      if (role != Role.LEADER || message.at(0) != log.term) {
        return;
      } else if (message.at(1) == 0) {
        next[sender] = Math.max(1, Math.min(next[sender] - 1, message.at(2) + 1));
        replicateTo(sender);
        return;
      }
      match[sender] = Math.max(match[sender], message.at(2));
      next[sender] = match[sender] + 1;
      int[] sorted = match.clone();
      Arrays.sort(sorted);
      int ofMajority = sorted[sorted.length - 1 - servers.size() / 2];
      if (log.termAt(ofMajority) == log.term || bug == Bug.COMMIT_BY_COUNTING) {
        commit(ofMajority);
      }
    }

    void request(String client, int number, int written) {
      if (role != Role.LEADER) {
        send(client, Message.Type.RESPONSE, number, 0, 0);
        return;
      }
      int index = log.size() + 1;
      log.put(index, new RegisterLog.Entry(log.term, written));
      waiting.put(index, Map.entry(client, number));
      acknowledge(() -> {
        match[self] = index;
        replicate();
      });
    }

    /** Makes the log durable, then acknowledges that: the order that two of the bugs get wrong. */
    void acknowledge(Runnable acknowledgement) {
      if (bug == Bug.FORCE_IN_BACKGROUND) {
        node.executor("log").execute(log::force);
      } else if (bug != Bug.REPLY_BEFORE_FORCE) {
        log.force();
      }
      acknowledgement.run();
      if (bug == Bug.REPLY_BEFORE_FORCE) {
        log.force();
      }
    }

    void commit(int index) {
      committed = Math.max(committed, index);
      while (applied < committed) {
        applied++;
        RegisterLog.Entry entry = log.entry(applied);
        audit.committed(node, applied, entry);
        value = entry.value() == 0 ? value : entry.value();
        Map.Entry<String, Integer> client = waiting.remove(applied);
        if (client != null) {
          send(client.getKey(), Message.Type.RESPONSE, client.getValue(), 1, value);
        }
      }
    }

    void broadcast(Message.Type type, int... fields) {
      int[] all = new int[fields.length + 1];
      all[0] = log.term;
      System.arraycopy(fields, 0, all, 1, fields.length);
      servers.stream().filter(name -> !name.equals(node.name())).forEach(to -> send(to, type, all));
    }

    void send(String to, Message.Type type, int... fields) {
      node.send(to, new Message(type, fields).bytes());
    }
  }

  /** The requests and responses of clients; a write is a value above 0, a read is 0. */
  static final class Requests implements RecordingClient.Protocol<Input<Integer>, Reply<Integer>> {
    private final Set<Integer> reads = new HashSet<>();

    @Override
    public byte[] request(int number, Input<Integer> input) {
      if (input instanceof Write<Integer> write) {
        return new Message(Message.Type.REQUEST, new int[] {number, write.value()}).bytes();
      }
      reads.add(number);
      return new Message(Message.Type.REQUEST, new int[] {number, 0}).bytes();
    }

    @Override
    public RecordingClient.Response<Reply<Integer>> response(byte[] bytes) {
      Message message = Message.of(bytes);
      int number = message.at(0);
      if (message.at(1) == 0) {
        return new RecordingClient.Response<>(number, null);
      }
      return new RecordingClient.Response<>(
          number, reads.contains(number) ? Reply.value(message.at(2)) : Reply.done());
    }
  }

  /** The test's own view of all servers, for the invariants. */
  static final class Audit {
    private final Simulation simulation;
    private final Map<Integer, String> leaders = new HashMap<>();
    private final List<RegisterLog.Entry> committed = new ArrayList<>();
    private boolean secondLeader;
    private boolean changedEntry;

    Audit(Simulation simulation) {
      this.simulation = simulation;
    }

    void reached(String situation) {
      simulation.reached(situation);
    }

    /** A process that died in the middle of an event runs on, but has not been elected. */
    void elected(SimulatedNode node, int term) {
      secondLeader |=
          node.isUp()
              && !node.name().equals(leaders.putIfAbsent(term, node.name()))
              && !node.name().equals(leaders.get(term));
    }

    void committed(SimulatedNode node, int index, RegisterLog.Entry entry) {
      if (!node.isUp()) {
        return;
      } else if (index > committed.size()) {
        committed.add(entry);
      }
      changedEntry |= !committed.get(index - 1).equals(entry);
    }

    /** Returns the last server that was elected, null before the first election. */
    @Nullable String leader() {
      return leaders.isEmpty() ? null : leaders.get(Collections.max(leaders.keySet()));
    }

    boolean hasOneLeaderPerTerm() {
      return !secondLeader;
    }

    boolean keepsCommittedEntries() {
      return !changedEntry;
    }
  }
}

package io.ashlar.raft.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.QueryTypes;
import io.ashlar.raft.QueryableStateMachine;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftNodeBuilder;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members replicate a bank account. Everything that they need is in this file. */
class RaftExampleTest {
  // snippet: state machine
  public record Withdraw(long cents) {}

  static final CommandTypes<Withdraw, Boolean> TYPES =
      CommandTypes.of(Withdraw.class, Boolean.class);

  static final class Account extends TypedStateMachine<Withdraw, Boolean> {
    public record State(long balance) {}

    long balance = 100;

    Account() {
      super(TYPES);
    }

    @Override
    protected Boolean execute(long index, Withdraw command) {
      boolean isCovered = command.cents() <= balance;
      balance -= isCovered ? command.cents() : 0;
      return isCovered;
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(
          State.class, () -> new State(balance), saved -> balance = saved.balance());
    }
  }

  // end

  @TempDir Path directory;

  private final String members =
      "alpha=localhost:%d,beta=localhost:%d,gamma=localhost:%d"
          .formatted(FreePorts.next(), FreePorts.next(), FreePorts.next());

  private RaftNode start(String name, Account account) {
    Cluster cluster = Cluster.of(name, members).withDirectory(directory.resolve(name));
    return RaftNode.builder(cluster).stateMachine(account).build();
  }

  @Test
  void accountSurvivesTheLossOfItsLeader() {
    Map<String, Account> accounts =
        Map.of("alpha", new Account(), "beta", new Account(), "gamma", new Account());
    TreeMap<String, RaftNode> nodes = new TreeMap<>();
    try {
      accounts.forEach((name, account) -> nodes.put(name, start(name, account)));
      String leader = nodes.get("alpha").awaitLeader();
      assertThat(nodes.get(leader).client().callAsync(TYPES, new Withdraw(70)).join()).isTrue();

      nodes.remove(leader).close();

      String survivor = nodes.firstKey();
      RaftNode node = nodes.get(survivor);
      Account account = accounts.get(survivor);
      // snippet: execute
      boolean paid = node.client().call(TYPES, new Withdraw(70)); // exactly once
      long balance = node.read(() -> account.balance); // linearizable
      // end
      assertThat(node.awaitLeader()).isNotEqualTo(leader);
      assertThat(paid).isFalse();
      assertThat(balance).isEqualTo(30);
    } finally {
      nodes.values().forEach(RaftNode::close);
    }
  }

  public record Covers(long cents) {}

  static final QueryTypes<Covers, Boolean> QUERIES = QueryTypes.of(Covers.class, Boolean.class);

  /** Clients outside the group cannot see the state machine, so they send queries to it. */
  static final class QueryableAccount
      extends QueryableStateMachine<Withdraw, Boolean, Covers, Boolean> {
    private final Account account = new Account();

    QueryableAccount() {
      super(TYPES, QUERIES);
    }

    @Override
    protected Boolean execute(long index, Withdraw command) {
      return account.execute(index, command);
    }

    @Override
    protected Boolean read(Covers query) {
      return query.cents() <= account.balance;
    }

    @Override
    protected Snapshotter snapshotter() {
      return account.snapshotter();
    }
  }

  @Test
  void outsideClientQueriesTheAccount() {
    String member = "alpha=localhost:" + FreePorts.next();
    RaftNodeBuilder builder = RaftNode.builder(Cluster.of("alpha", member)).inMemory();
    try (RaftNode node = builder.stateMachine(new QueryableAccount()).serveClients().build();
        RaftClient client = RaftClient.connect(Cluster.ofClient(member))) {
      node.client().call(TYPES, new Withdraw(70));

      // A query is linearizable, and is not written to the log.
      assertThat(client.query(QUERIES, new Covers(30))).isTrue();
      assertThat(client.query(QUERIES, new Covers(31))).isFalse();
    }
  }

  /** A later release has put a field in front. */
  public record Annotated(String reason, long cents) {}

  @Test
  void commandOfAnotherReleaseIsDecodedByName() {
    Account account = new Account();

    account.apply(
        1,
        CommandTypes.of(Annotated.class, Boolean.class).encodeCommand(new Annotated("rent", 40)));

    assertThat(account.balance).isEqualTo(60);
  }
}

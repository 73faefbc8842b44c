package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Cluster;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members replicate a bank account. Everything that they need is in this file. */
class RaftExampleTest {
  // snippet: state machine
  public record Withdraw(long cents) {}

  static final CommandTypes<Withdraw, Boolean> TYPES =
      CommandTypes.of(Withdraw.class, Boolean.class);

  static final class Account extends TypedStateMachine<Withdraw, Boolean> {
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
    Account account = new Account();
    RaftNode alpha = start("alpha", new Account());
    try (RaftNode beta = start("beta", new Account());
        RaftNode node = start("gamma", account)) {
      assertThat(node.awaitLeader()).isNotEmpty();
      assertThat(beta.client().callAsync(TYPES, new Withdraw(70)).join()).isTrue();

      alpha.close();

      // snippet: execute
      boolean paid = node.client().call(TYPES, new Withdraw(70)); // exactly once
      long balance = node.read(() -> account.balance).join(); // linearizable
      // end
      assertThat(paid).isFalse();
      assertThat(balance).isEqualTo(30);
    } finally {
      alpha.close();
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

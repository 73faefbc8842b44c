package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.Removed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Members with different releases of an application never come to differ. */
class ChangedTypesTest {
  private static final List<String> NAMES = VirtualNodes.NAMES;
  private static final CommandTypes<Newer.Command, Long> NEWER =
      CommandTypes.of(Newer.Command.class, Long.class);

  interface Older {
    sealed interface Command {}

    record Withdraw(long cents) implements Command {}

    record State(long balance) {}
  }

  interface Newer {
    sealed interface Command {}

    record Withdraw(long cents, @Default long fee) implements Command {}

    record Close() implements Command {}

    record State(long balance, @Default long fees) {}
  }

  interface Latest {
    @Removed("Close")
    sealed interface Command {}

    @Removed("fee")
    record Withdraw(long cents) implements Command {}

    @Removed("fees")
    record State(long balance) {}
  }

  private static final String TEN = "0123456789";
  private static final String HUNDRED = TEN + TEN + TEN + TEN + TEN + TEN + TEN + TEN + TEN + TEN;
  private static final String THOUSAND =
      HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED + HUNDRED
          + HUNDRED;
  private static final String EIGHT_THOUSAND =
      THOUSAND + THOUSAND + THOUSAND + THOUSAND + THOUSAND + THOUSAND + THOUSAND + THOUSAND;

  /** Its description is larger than a channel's handshake may be. */
  interface Verbose {
    sealed interface Command {}

    record Withdraw(
        long cents,
        @Default(EIGHT_THOUSAND + EIGHT_THOUSAND + EIGHT_THOUSAND + EIGHT_THOUSAND + EIGHT_THOUSAND)
            String terms)
        implements Command {}
  }

  /** The same account in each release. */
  private static final class Account<C> extends TypedStateMachine<C, Long> {
    private final Class<?> stateType;
    long balance = 100;
    long fees;

    Account(Class<C> commands, Class<?> stateType) {
      super(CommandTypes.of(commands, Long.class));
      this.stateType = stateType;
    }

    @Override
    protected Long execute(long index, C command) {
      switch (command) {
        case Older.Withdraw withdraw -> balance -= withdraw.cents;
        case Latest.Withdraw withdraw -> balance -= withdraw.cents;
        case Verbose.Withdraw withdraw -> balance -= withdraw.cents;
        case Newer.Withdraw withdraw -> {
          balance -= withdraw.cents + withdraw.fee;
          fees += withdraw.fee;
        }
        default -> {}
      }
      return balance;
    }

    @Override
    protected Snapshotter snapshotter() {
      if (stateType == Older.State.class) {
        return Snapshotter.ofValue(
            Older.State.class, () -> new Older.State(balance), saved -> balance = saved.balance);
      } else if (stateType == Latest.State.class) {
        return Snapshotter.ofValue(
            Latest.State.class, () -> new Latest.State(balance), saved -> balance = saved.balance);
      }
      return Snapshotter.ofValue(
          Newer.State.class,
          () -> new Newer.State(balance, fees),
          saved -> {
            balance = saved.balance;
            fees = saved.fees;
          });
    }
  }

  private enum Release {
    OLDER,
    NEWER,
    LATEST,
    VERBOSE;

    Account<?> newAccount() {
      return switch (this) {
        case OLDER -> new Account<>(Older.Command.class, Older.State.class);
        case NEWER -> new Account<>(Newer.Command.class, Newer.State.class);
        case LATEST -> new Account<>(Latest.Command.class, Latest.State.class);
        case VERBOSE -> new Account<>(Verbose.Command.class, Older.State.class);
      };
    }
  }

  private final Map<String, Release> releases = new HashMap<>();
  private final Map<String, Account<?>> accounts = new TreeMap<>();
  private final VirtualGroup group =
      new VirtualGroup((node, options) -> {
        accounts.put(node.name(), releases.getOrDefault(node.name(), Release.NEWER).newAccount());
        options.stateMachine(accounts.get(node.name()));
      });
  private final String leader = group.leader();
  private final String follower = group.followers().getFirst();

  @Test
  void leaderRejectsWhatAMemberLacksUntilItIsUpgraded() {
    deploy(follower, Release.OLDER);

    assertThat(call(new Newer.Withdraw(10, 0))).isEqualTo(90);
    assertRejected(new Newer.Withdraw(10, 5), "Withdraw.fee", follower);
    assertRejected(new Newer.Close(), "Close", follower);

    deploy(follower, Release.NEWER);
    call(new Newer.Withdraw(10, 5));
    assertBalances(75);
  }

  @Test
  void leaderRejectsAVariantThatAMemberHasRemoved() {
    deploy(follower, Release.LATEST);

    assertRejected(new Newer.Close(), "Close", follower);

    call(new Newer.Withdraw(10, 0));
    assertBalances(90);
  }

  @Test
  void olderLeaderRejectsWhatItLacksItself() {
    NAMES.forEach(name -> deploy(name, Release.OLDER));

    assertRejected(new Newer.Withdraw(10, 5), "Withdraw.fee", "@Removed");

    call(new Newer.Withdraw(10, 0));
    assertBalances(90);
  }

  @Test
  void olderMemberStillCountsWhileItIsDown() {
    deploy(follower, Release.OLDER);
    group.kill(follower);
    group.run(5_000);

    assertRejected(new Newer.Withdraw(10, 5), "Withdraw.fee", follower);
  }

  @Test
  void descriptionMayExceedTheLimitOfAHandshake() {
    deploy(follower, Release.VERBOSE);

    assertRejected(new Newer.Withdraw(10, 5), "Withdraw.fee", follower);
    call(new Newer.Withdraw(10, 0));
    assertBalances(90);
  }

  @Test
  void unheardMemberBlocksNothingButStopsAtTheCommandUntilItIsUpgraded() {
    deploy(follower, Release.OLDER);
    group.kill(follower);
    NAMES.stream()
        .filter(name -> !name.equals(follower))
        .forEach(name -> deploy(name, Release.NEWER));

    assertThat(call(new Newer.Withdraw(10, 5))).isEqualTo(85);

    assertStopsWith(
        "Withdraw.fee",
        () -> {
          releases.put(follower, Release.OLDER);
          group.simulation.node(follower).restart();
        });
    assertThat(accounts.get(follower).balance).isEqualTo(100);
    deploy(follower, Release.NEWER);
    assertBalances(85);
  }

  @Test
  void rolledBackMemberStopsAtASnapshotThatItWouldTruncate() {
    call(new Newer.Withdraw(10, 5));
    group.run(1_000);
    group.result(group.node(follower).snapshotAsync());
    int incarnation = group.id(follower);

    assertStopsWith("the snapshot uses fees", () -> deploy(follower, Release.OLDER));

    deploy(follower, Release.NEWER);
    assertBalances(85);
    assertThat(accounts.get(follower).fees).isEqualTo(5);
    assertThat(group.id(follower)).as("it has kept its directory").isEqualTo(incarnation);
  }

  @Test
  void removedPartsOfASnapshotAndALogAreSkipped() {
    call(new Newer.Withdraw(10, 5));
    group.run(1_000);
    NAMES.forEach(name -> group.result(group.node(name).snapshotAsync()));
    NAMES.forEach(name -> deploy(name, Release.LATEST));

    call(new Newer.Withdraw(10, 5));

    assertBalances(75);
  }

  private void deploy(String name, Release release) {
    releases.put(name, release);
    group.restart(name);
    group.run(5_000);
  }

  private long call(Newer.Command command) {
    return group.result(group.node(leader).client().callAsync(NEWER, command));
  }

  private void assertRejected(Newer.Command command, String... texts) {
    assertThatThrownBy(() -> call(command))
        .hasCauseInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(texts);
  }

  private void assertStopsWith(String text, Runnable start) {
    try (LogCapture _ = LogCapture.of("io.ashlar.raft.engine").level(Level.ERROR).quiet()) {
      start.run();
      group.run(5_000);
    }
    assertThat(group.node(follower).failure().orElseThrow()).hasStackTraceContaining(text);
  }

  private void assertBalances(long expected) {
    group.run(2_000);
    assertThat(accounts.values()).map(account -> account.balance).containsOnly(expected);
    assertThat(NAMES).allMatch(name -> group.node(name).failure().isEmpty());
  }
}

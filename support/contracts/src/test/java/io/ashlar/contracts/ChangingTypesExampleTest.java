package io.ashlar.contracts;

import static io.ashlar.storage.log.StorageCodec.recordValues;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.MarkdownSnippets;
import io.ashlar.kv.Bucket;
import io.ashlar.kv.KvNode;
import io.ashlar.network.Cluster;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.Removed;
import io.ashlar.raft.CommandTypes;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.Snapshotter;
import io.ashlar.raft.TypedStateMachine;
import io.ashlar.storage.btree.BTreeStore;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rolls an application forward and back, by the steps of {@code docs/types.md}. */
class ChangingTypesExampleTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final List<String> NAMES = List.of("alpha", "beta", "gamma");

  // snippet: releases
  interface First {
    record Payment(long cents) {}
  }

  interface Second {
    record Payment(long cents, @Default long fee) {}
  }

  interface Third {
    @Removed("fee")
    record Payment(long cents) {}
  }

  // end

  private final String[] members =
      NAMES.stream().map(name -> name + "=localhost:" + FreePorts.next()).toArray(String[]::new);
  private final Map<String, RaftNode> nodes = new HashMap<>();
  private final Map<String, Total<?>> totals = new HashMap<>();

  @TempDir Path directory;

  @AfterEach
  void stopMembers() {
    nodes.values().forEach(RaftNode::close);
  }

  @Test
  void keyValueStore() {
    try (KvNode node = KvNode.builder(Cluster.of("alpha", members[0])).timeout(TIMEOUT).build()) {
      Bucket<String, First.Payment> first =
          node.bucket("payments", String.class, First.Payment.class);
      first.put("rent", new First.Payment(100));

      // During the rollout, the new field keeps its default, and both releases can write.
      Bucket<String, Second.Payment> second =
          node.bucket("payments", String.class, Second.Payment.class);
      second.put("rent", new Second.Payment(110, 0));
      first.put("rent", new First.Payment(120));

      // Afterwards, the application uses the field.
      second.put("rent", new Second.Payment(130, 5));

      // After a rollback, the first release reads that value, but cannot erase its fee.
      assertThat(first.get("rent")).isEqualTo(new First.Payment(130));
      assertThatThrownBy(() -> first.put("rent", new First.Payment(140)))
          .hasMessageContaining("erase fee");
      assertThat(second.get("rent")).isEqualTo(new Second.Payment(130, 5));

      // The third release declares that the field is gone for good.
      node.bucket("payments", String.class, Third.Payment.class)
          .put("rent", new Third.Payment(150));
      assertThat(second.get("rent")).isEqualTo(new Second.Payment(150, 0));
    }
  }

  @Test
  void btreeStore() {
    rollForwardAndBack(payment -> {
      try (BTreeStore store = BTreeStore.open(directory)) {
        store.tree("payments", strings(), recordValues(classOf(payment))).put("rent", payment);
      }
    });
  }

  @Test
  void lsmStore() {
    rollForwardAndBack(payment -> {
      try (LsmStore store = LsmStore.open(directory)) {
        store.typed("payments", strings(), recordValues(classOf(payment))).put("rent", payment);
      }
    });
  }

  /** Each call starts the release that has the payment's class, and overwrites the same key. */
  private static void rollForwardAndBack(Consumer<Object> startAndPut) {
    startAndPut.accept(new First.Payment(100));

    // While the new field has its default, a rollback is free.
    startAndPut.accept(new Second.Payment(110, 0));
    startAndPut.accept(new First.Payment(120));

    // Once it is used, the first release cannot erase it.
    startAndPut.accept(new Second.Payment(130, 5));
    assertThatThrownBy(() -> startAndPut.accept(new First.Payment(140)))
        .hasMessageContaining("erase fee");

    startAndPut.accept(new Third.Payment(150));
  }

  @SuppressWarnings("unchecked") // Records have no subclasses.
  private static <T> Class<T> classOf(T payment) {
    return (Class<T>) payment.getClass();
  }

  @Test
  void pageShowsTheseReleases() {
    MarkdownSnippets.assertTested(
        "../../docs/types.md", "src/test/java/io/ashlar/contracts/ChangingTypesExampleTest.java");
  }

  /** Adds up the payments. */
  static final class Total<P> extends TypedStateMachine<P, Long> {
    record State(long cents) {}

    private final ToLongFunction<P> amount;
    private long cents;

    Total(Class<P> payments, ToLongFunction<P> amount) {
      super(CommandTypes.of(payments, Long.class));
      this.amount = amount;
    }

    @Override
    protected Long execute(long index, P payment) {
      cents += amount.applyAsLong(payment);
      return cents;
    }

    @Override
    protected Snapshotter snapshotter() {
      return Snapshotter.ofValue(
          State.class, () -> new State(cents), saved -> cents = saved.cents());
    }
  }

  @Test
  void raft() {
    NAMES.forEach(name -> start(name, firstRelease()));
    awaitTotal(0);

    // During the rollout, a command passes unless it uses the new field.
    start("alpha", secondRelease());
    awaitTotal(0);
    pay(new Second.Payment(100, 0));
    assertThatThrownBy(() -> pay(new Second.Payment(100, 5))).hasMessageContaining("uses fee");

    // So far, a rollback is free.
    start("alpha", firstRelease());
    awaitTotal(100);

    // Once all members are upgraded, the application uses the field.
    for (String name : NAMES) {
      start(name, secondRelease());
      awaitTotal(100);
    }
    pay(new Second.Payment(100, 5));
    awaitTotal(205);

    // A member that is rolled back now stops instead of skipping the fee, until it is upgraded.
    start("gamma", firstRelease());
    await().atMost(TIMEOUT).until(() -> nodes.get("gamma").failure().isPresent());
    start("gamma", secondRelease());
    awaitTotal(205);
  }

  private static Total<First.Payment> firstRelease() {
    return new Total<>(First.Payment.class, First.Payment::cents);
  }

  private static Total<Second.Payment> secondRelease() {
    return new Total<>(Second.Payment.class, payment -> payment.cents() + payment.fee());
  }

  /** Starts a member with a release, after stopping its earlier one. */
  private void start(String name, Total<?> release) {
    if (nodes.containsKey(name)) {
      nodes.get(name).close();
    }
    Cluster cluster = Cluster.of(name, members).withDirectory(directory.resolve(name));
    nodes.put(name, RaftNode.builder(cluster).stateMachine(release).timeout(TIMEOUT).build());
    totals.put(name, release);
  }

  private void pay(Second.Payment payment) {
    nodes.get("alpha").client().call(CommandTypes.of(Second.Payment.class, Long.class), payment);
  }

  private void awaitTotal(long cents) {
    nodes.forEach(
        (name, node) -> assertThat(node.read(() -> totals.get(name).cents)).isEqualTo(cents));
  }
}

package io.ashlar.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Default;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.raft.wire.Fields;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String TYPED = "typed-cb6c7eed1.zip";
  private static final String DEFAULTS = "defaults-0214a2c48.zip";
  private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

  /** The types with which the application wrote the sample. */
  interface Earlier {
    sealed interface Command {}

    record Deposit(String account, long cents) implements Command {}

    record Close(String account, Instant time) implements Command {}

    record State(List<Command> history) {}

    CommandTypes<Command, Integer> TYPES = CommandTypes.of(Command.class, Integer.class);
  }

  /** Its types today. Only the stored descriptions relate them to the bytes. */
  interface Later {
    sealed interface Command {}

    record Close(Instant time, String account) implements Command {}

    record Deposit(long cents, @Default("EUR") String currency, String account)
        implements Command {}

    record State(@Default int audits, List<Command> history) {}
  }

  /** Keeps its commands, and responds with their number. */
  private static final class Ledger<C> extends TypedStateMachine<C, Integer> {
    final List<C> history = new ArrayList<>();
    private final Function<List<C>, Snapshotter> snapshotter;

    Ledger(Class<C> commands, Function<List<C>, Snapshotter> snapshotter) {
      super(CommandTypes.of(commands, Integer.class));
      this.snapshotter = snapshotter;
    }

    @Override
    protected Integer execute(long index, C command) {
      history.add(command);
      return history.size();
    }

    @Override
    protected Snapshotter snapshotter() {
      return snapshotter.apply(history);
    }
  }

  record Kinds(
      Collection<String> list,
      Collection<String> set,
      Set<String> sorted,
      Map<String, Integer> sortedMap,
      Set<String> withComparator,
      Collection<Integer> queue,
      Collection<Integer> queueWithComparator) {}

  record Shared(List<String> first, List<String> second, List<String> other) {}

  @TempDir Path directory;

  @Test
  void readsTheLogTheSnapshotAndTheBackup() throws Exception {
    FormatSample.extract("member-0.1.zip", directory, this::record);

    RaftRecovery.restore(directory.resolve("backup"), cluster("restored"));
    try (RaftNode node = start(cluster("restored"))) {
      KeyValueStore.Client map = new KeyValueStore.Client(node.client());
      assertThat(map.get("in the snapshot")).isEqualTo("1");
    }
    try (RaftNode node = start(cluster("member"))) {
      KeyValueStore.Client map = new KeyValueStore.Client(node.client());
      assertThat(map.get("in the snapshot")).isEqualTo("1");
      assertThat(map.get("in the log")).isEqualTo("2");
    }
  }

  @Test
  void laterTypesReadTypedCommandsAndSnapshots() throws Exception {
    FormatSample.extract(TYPED, directory, this::recordTyped);
    Later.Command deposit = new Later.Deposit(250, "EUR", "ann");

    RaftRecovery.restore(directory.resolve("backup"), cluster("restored"));

    assertThat(historyOf("restored")).containsExactly(deposit);
    assertThat(historyOf("member")).containsExactly(deposit, new Later.Close(NOON, "bob"));
  }

  /** During an upgrade, members of the earlier build decode these bytes. */
  @Test
  void typedCommandsAndResultsKeepTheirBytes() throws Exception {
    FormatSample.extract(TYPED, directory, this::recordTyped);
    byte[] command = Files.readAllBytes(directory.resolve("command"));

    ByteInput stored = Fields.input(command);
    ByteInput encoded = Fields.input(Earlier.TYPES.encodeCommand(new Earlier.Close("bob", NOON)));

    // That build ignores the defaults at the end of the description.
    assertThat(encoded.readArray()).startsWith(stored.readArray());
    assertThat(Arrays.copyOfRange(encoded.array(), encoded.position(), encoded.array().length))
        .isEqualTo(Arrays.copyOfRange(command, stored.position(), command.length));
    assertThat(earlierLedger().apply(1, command))
        .isEqualTo(Files.readAllBytes(directory.resolve("result")));
  }

  @Test
  void snapshotKeepsHalfOfASurrogatePair() throws Exception {
    FormatSample.extract(TYPED, directory, this::recordTyped);
    AtomicReference<String> text = new AtomicReference<>();

    Snapshotter.ofValue(String.class, text::get, text::set).restore(directory.resolve("text"));

    assertThat(text).hasValue("half \ud83d, whole \ud83d\ude00");
  }

  @ParameterizedTest
  @ValueSource(strings = {"compact", "json"})
  void restoredCollectionsHaveTheirNotedKinds(String codec) throws Exception {
    FormatSample.extract("kinds-aa005f1c8.zip", directory, this::recordKinds);
    AtomicReference<Kinds> state = new AtomicReference<>();

    snapshotterOf(codec, state).restore(directory.resolve(codec));

    Kinds kinds = state.get();
    kinds.list.add("b");
    kinds.set.add("b");
    kinds.sorted.add("a");
    kinds.sortedMap.put("a", 1);
    kinds.queue.add(1);
    assertThat(kinds.list).containsExactly("b", "b");
    assertThat(kinds.set).containsExactly("b");
    assertThat(kinds.sorted).containsExactly("a", "b", "c");
    assertThat(kinds.sortedMap).containsExactly(entry("a", 1), entry("b", 2));
    assertThat(kinds.queue).containsExactly(1, 2);
    assertThat(kinds.withComparator).containsExactly("c", "b");
    assertThatThrownBy(() -> kinds.withComparator.add("a")).hasMessageContaining("comparator");
    assertThat(kinds.queueWithComparator).containsExactly(2);
    assertThatThrownBy(() -> kinds.queueWithComparator.add(1)).hasMessageContaining("comparator");
  }

  @Test
  void earlierTypesStopOnlyAtDataThatDiffersFromItsDefault() throws Exception {
    FormatSample.extract(DEFAULTS, directory, this::recordDefaults);
    Ledger<Earlier.Command> ledger = earlierLedger();

    ledger.apply(1, Files.readAllBytes(directory.resolve("EUR")));

    assertThat(ledger.history).containsExactly(new Earlier.Deposit("ann", 250));
    assertThatThrownBy(() -> ledger.apply(2, Files.readAllBytes(directory.resolve("USD"))))
        .hasStackTraceContaining("Deposit.currency");
    assertThatThrownBy(() -> ledger.snapshotter().restore(directory.resolve("audited")))
        .hasStackTraceContaining("the snapshot uses audits");
  }

  @Test
  void restoredStateSharesItsNotedObjects() throws Exception {
    FormatSample.extract(DEFAULTS, directory, this::recordDefaults);
    AtomicReference<Shared> state = new AtomicReference<>();

    Snapshotter.ofValue(Shared.class, state::get, state::set).restore(directory.resolve("shared"));

    state.get().first.add("b");
    assertThat(state).hasValue(new Shared(List.of("a", "b"), List.of("a", "b"), List.of("a")));
  }

  private void recordDefaults() throws Exception {
    for (String currency : List.of("EUR", "USD")) {
      Files.write(
          directory.resolve(currency),
          CommandTypes.of(Later.Command.class, Integer.class)
              .encodeCommand(new Later.Deposit(250, currency, "ann")));
    }
    Snapshotter.ofValue(Later.State.class, () -> new Later.State(1, List.of()), _ -> {})
        .snapshot(Files.createDirectory(directory.resolve("audited")))
        .write();
    List<String> list = new ArrayList<>(List.of("a"));
    Snapshotter.ofValue(Shared.class, () -> new Shared(list, list, new ArrayList<>(list)), _ -> {})
        .snapshot(Files.createDirectory(directory.resolve("shared")))
        .write();
  }

  private List<Later.Command> historyOf(String folder) {
    Ledger<Later.Command> ledger =
        new Ledger<>(
            Later.Command.class,
            history ->
                Snapshotter.ofValue(
                    Later.State.class,
                    () -> new Later.State(0, history),
                    saved -> history.addAll(saved.history())));
    try (RaftNode node = start(cluster(folder), ledger)) {
      return node.read(() -> List.copyOf(ledger.history));
    }
  }

  private void record() throws Exception {
    try (RaftNode node = start(cluster("member").withBootstrap())) {
      KeyValueStore.Client map = new KeyValueStore.Client(node.client());
      map.put("in the snapshot", "1");
      node.snapshotAsync().join();
      node.client().backup(directory.resolve("backup"));
      map.put("in the log", "2");
    }
  }

  private void recordTyped() throws Exception {
    Earlier.Command close = new Earlier.Close("bob", NOON);
    try (RaftNode node = start(cluster("member").withBootstrap(), earlierLedger())) {
      node.client().call(Earlier.TYPES, new Earlier.Deposit("ann", 250));
      node.snapshotAsync().join();
      node.client().backup(directory.resolve("backup"));
      node.client().call(Earlier.TYPES, close);
    }
    byte[] command = Earlier.TYPES.encodeCommand(close);
    Files.write(directory.resolve("command"), command);
    Files.write(directory.resolve("result"), earlierLedger().apply(1, command));
    Snapshotter.ofValue(String.class, () -> "half \ud83d, whole \ud83d\ude00", text -> {})
        .snapshot(Files.createDirectory(directory.resolve("text")))
        .write();
  }

  private static Ledger<Earlier.Command> earlierLedger() {
    return new Ledger<>(
        Earlier.Command.class,
        history ->
            Snapshotter.ofValue(
                Earlier.State.class,
                () -> new Earlier.State(history),
                saved -> history.addAll(saved.history())));
  }

  private void recordKinds() throws Exception {
    Kinds kinds =
        new Kinds(
            List.of("b"),
            Set.of("b"),
            new TreeSet<>(Set.of("b", "c")),
            new TreeMap<>(Map.of("b", 2)),
            new TreeSet<>(Set.of("b", "c")).descendingSet(),
            new PriorityQueue<>(List.of(2)),
            new PriorityQueue<>(Comparator.<Integer>reverseOrder()));
    kinds.queueWithComparator.add(2);
    for (String codec : List.of("compact", "json")) {
      Path folder = Files.createDirectory(directory.resolve(codec));
      snapshotterOf(codec, new AtomicReference<>(kinds)).snapshot(folder).write();
    }
  }

  private static Snapshotter snapshotterOf(String name, AtomicReference<Kinds> state) {
    Codec codec = name.equals("json") ? JsonCodec.ofDefaults() : CompactCodec.ofDefaults();
    return Snapshotter.ofValue(codec.format(Kinds.class), state::get, state::set);
  }

  private Cluster cluster(String folder) {
    return Cluster.of("a", "a=localhost:" + FreePorts.next())
        .withDirectory(directory.resolve(folder));
  }

  private static RaftNode start(Cluster cluster) {
    return start(cluster, new KeyValueStore());
  }

  private static RaftNode start(Cluster cluster, StateMachine machine) {
    return RaftNode.builder(cluster).stateMachine(machine).timeout(Duration.ofMinutes(1)).build();
  }
}

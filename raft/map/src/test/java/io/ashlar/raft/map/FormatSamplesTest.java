package io.ashlar.raft.map;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.conventions.FormatSample;
import io.ashlar.network.Cluster;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.RaftRecovery;
import io.ashlar.raft.TimedStateMachine;
import io.ashlar.raft.map.MapFormat.Command;
import io.ashlar.raft.map.MapFormat.Query;
import io.ashlar.raft.wire.Fields;
import io.ashlar.testkit.process.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final String LEASES = "leases-cb6c7eed1.zip";

  // The id of a lease, and the token of a lock, is the index of its command.
  private static final long HOLDER = 2;
  private static final long WAITER = 3;
  private static final long REVOKED = 4;
  private static final long TOKEN = 5;

  private static final int HOLDER_MILLIS = 5_000;
  private static final int ELAPSED_MILLIS = 1_200;

  @TempDir Path directory;

  @Test
  void readsTheLogTheSnapshotAndTheBackup() throws Exception {
    FormatSample.extract("map-0.1.zip", directory, this::record);

    RaftRecovery.restore(directory.resolve("backup"), cluster("restored"));
    try (RaftNode node = start(cluster("restored"));
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      assertThat(map.get("in the snapshot")).containsExactly(1);
    }
    try (RaftNode node = start(cluster("member"));
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      assertThat(map.get("in the snapshot")).containsExactly(1);
      assertThat(map.get("in the log")).containsExactly(2);
    }
  }

  /** Members replay the commands of earlier builds, and reply to their clients. */
  @Test
  void commandsQueriesAndTheirResultsKeepTheirBytes() throws Exception {
    FormatSample.extract(LEASES, directory, this::recordLeases);

    assertThat(converse(new MapStateMachine()))
        .isEqualTo(Files.readAllLines(directory.resolve("conversation.hex")));
  }

  @Test
  void snapshotKeepsTheEntriesWithTheirRevisions() throws Exception {
    MapStateMachine map = restoreSnapshot();

    assertThat(entries(map))
        .containsExactly(
            new KeyValue("appended", new byte[] {1, 2}, 11, 12, 0),
            new KeyValue("guarded", new byte[] {4}, 14, 14, 0),
            new KeyValue("leased", new byte[] {3}, 11, 11, HOLDER));
    assertThat(ask(map, Query.WATCH, "appended", 11, 1_000)).containsExactly(ChangeHistory.LAGGED);
    assertThat(ask(map, Query.WATCH, "appended", 12, 1_000)).as("no later change").isNull();
  }

  @Test
  void restoredLeaseExpiresAtItsTimeAndPassesItsLockOn() throws Exception {
    MapStateMachine map = restoreSnapshot();

    map.elapse(100, HOLDER_MILLIS + TimedStateMachine.MAX_STEP_MILLIS - ELAPSED_MILLIS - 1);
    assertThat(entries(map)).extracting(KeyValue::key).contains("leased");
    assertThat(MapFormat.number(ask(map, Query.TOKEN, "door", HOLDER, 21))).isEqualTo(TOKEN);
    assertThat(ask(map, Query.TOKEN, "door", WAITER, 22)).as("it still waits").isNull();

    map.elapse(101, 1);
    assertThat(entries(map)).extracting(KeyValue::key).containsExactly("appended", "guarded");
    assertThat(MapFormat.number(ask(map, Query.TOKEN, "door", WAITER, 22))).isEqualTo(101);
    ByteInput leases = Fields.input(ask(map, Query.LEASES, "", 0, 0));
    assertThat(Fields.readAll(leases, () -> LeaseStatus.read(leases)))
        .containsExactly(
            new LeaseStatus(WAITER, Duration.ofSeconds(60), Duration.ofSeconds(55), 0, 1));
  }

  @Test
  void snapshotKeepsTheQuota() throws Exception {
    MapStateMachine map = restoreSnapshot();

    assertThat(MapFormat.requireAccepted(map.apply(100, put("fits", 5_000)))).isNotEmpty();
    assertThatThrownBy(() -> MapFormat.requireAccepted(map.apply(101, put("does not", 5_000))))
        .isInstanceOf(QuotaExceededException.class);
  }

  private MapStateMachine restoreSnapshot() throws Exception {
    FormatSample.extract(LEASES, directory, this::recordLeases);
    MapStateMachine map = new MapStateMachine();
    map.restore(directory);
    return map;
  }

  private static List<KeyValue> entries(MapStateMachine map) {
    ByteInput page = Fields.input(ask(map, Query.LIST, "", 0, 0));
    page.readByte(); // whether it is the last
    page.readVarint(); // its revision
    return Fields.readAll(page, () -> KeyValue.read(page));
  }

  private static byte[] ask(
      MapStateMachine map, Query query, String name, long first, long second) {
    return map.poll(MapFormat.encode(query, name, first, second)).get();
  }

  /** Applies every kind of command and query, and returns their bytes beside their results. */
  private static List<String> converse(MapStateMachine map) {
    HexFormat hex = HexFormat.of();
    List<String> lines = new ArrayList<>();
    for (byte[] command : commands()) {
      lines.add(hex.formatHex(command) + " " + hex.formatHex(map.apply(lines.size() + 1, command)));
    }
    map.elapse(lines.size() + 1, ELAPSED_MILLIS);
    for (byte[] query :
        List.of(
            MapFormat.encode(Query.GET, "leased", 0, 0),
            new MapFormat.Arguments("", "appended", 14, 0).encode(Query.LIST),
            MapFormat.encode(Query.WATCH, "", 11, 1_000),
            MapFormat.encode(Query.TOKEN, "door", HOLDER, 21),
            MapFormat.encode(Query.LEASES, "", 0, 0))) {
      lines.add(hex.formatHex(query) + " " + hex.formatHex(map.poll(query).get()));
    }
    return lines;
  }

  private static List<byte[]> commands() {
    Operation unexpected = Operation.put("unexpected", new byte[0]);
    return List.of(
        MapFormat.encode(Command.SET_QUOTA, "", 10_000, 0),
        MapFormat.encode(Command.GRANT, "", HOLDER_MILLIS, 0),
        MapFormat.encode(Command.GRANT, "", 60_000, 0),
        MapFormat.encode(Command.GRANT, "", 30_000, 0),
        MapFormat.encode(Command.TRY_LOCK, "door", HOLDER, 21),
        MapFormat.encode(Command.LOCK, "door", REVOKED, 23),
        MapFormat.encode(Command.LOCK, "door", WAITER, 22),
        MapFormat.encode(Command.TRY_LOCK, "door", WAITER, 24),
        MapFormat.encode(Command.LOCK, "gate", WAITER, 25),
        MapFormat.encode(Command.UNLOCK, "gate", WAITER, 25),
        Transaction.when(Condition.valueIs("appended", null))
            .then(
                Operation.put("appended", new byte[] {1}),
                Operation.put("deleted", new byte[] {9}),
                new Operation(Operation.Kind.PUT, "leased", new byte[] {3}, HOLDER))
            .encode(),
        Transaction.when(Condition.revisionIs("appended", 11))
            .then(new Operation(Operation.Kind.APPEND, "appended", new byte[] {2}, 0))
            .encode(),
        Transaction.when(Condition.valueIs("deleted", new byte[] {8}))
            .then(unexpected)
            .otherwise(Operation.get("appended"), Operation.delete("deleted"))
            .encode(),
        Transaction.when(Condition.isHeld("door", TOKEN))
            .then(Operation.put("guarded", new byte[] {4}))
            .otherwise(unexpected)
            .encode(),
        MapFormat.encode(Command.RENEW, "", WAITER, 0),
        MapFormat.encode(Command.REVOKE, "", REVOKED, 0),
        MapFormat.encode(Command.RENEW, "", REVOKED, 0));
  }

  private static byte[] put(String key, int valueBytes) {
    return Transaction.when().then(Operation.put(key, new byte[valueBytes])).encode();
  }

  private void recordLeases() throws Exception {
    MapStateMachine map = new MapStateMachine();
    Files.write(directory.resolve("conversation.hex"), converse(map));
    map.snapshot(directory).write();
  }

  private void record() throws Exception {
    try (RaftNode node = start(cluster("member").withBootstrap());
        ReplicatedMap map = ReplicatedMap.of(node.client())) {
      map.put("in the snapshot", new byte[] {1});
      node.snapshotAsync().join();
      node.client().backup(directory.resolve("backup"));
      map.put("in the log", new byte[] {2});
    }
  }

  private Cluster cluster(String folder) {
    return Cluster.of("a", "a=localhost:" + FreePorts.next())
        .withDirectory(directory.resolve(folder));
  }

  private static RaftNode start(Cluster cluster) {
    return RaftNode.builder(cluster)
        .stateMachine(new MapStateMachine())
        .timeout(Duration.ofMinutes(1))
        .build();
  }
}

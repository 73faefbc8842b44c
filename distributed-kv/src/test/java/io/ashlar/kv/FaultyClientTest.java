package io.ashlar.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.kv.generated.RawFrames;
import io.ashlar.kv.generated.Scripts;
import io.ashlar.kv.generated.SimulatedNodes;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.testkit.simulation.CrashKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A client sends well-formed cells that no correct coordinator would send, or not to all replicas.
 */
@Tag("long")
class FaultyClientTest {
  private Scripts script;
  private SimulatedNodes nodes;
  private Transport client;

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Stored(Shard shard, byte[] key, Cell cell) {}

  @BeforeEach
  void formCluster() {
    script = Scripts.form(BucketStorage.MEMORY, Scripts.PARTITIONS);
    nodes = script.nodes;
    script.simulation.addNode("faulty", node -> client = SimulatedTransport.of(node));
    addSibling("k");
    script.runFor(100);
  }

  @AfterEach
  void release() {
    nodes.release();
  }

  @ParameterizedTest
  @CsvSource({"linear, n1", "all, n1", "linear, n3", "all, n3"})
  void emptyReplicaAcceptsNoWriteBelowThePurgeFloor(String bucket, String empty) {
    raisePurgeFloors();
    Stored stored = onlyEntry("n0", bucket);
    Cell cell = stored.cell();
    Cell deletion =
        cell.hasSiblings()
            ? Cell.siblings(cell.counter(), SiblingSet.of(cell).context())
            : cell.expired();
    long epoch = nodes.topology().epoch();

    if (nodes.founders.contains(empty)) {
      script.stop(empty, CrashKind.PROCESS_KILL);
      script.start(empty);
    } else {
      nodes.add(empty, List.of("n0", "n1", "n2", empty));
      nodes.request("n0", ClusterChange.replace("n2", SimulatedNodes.member(empty)));
    }
    for (int millis = 0; millis < 5_000 && nodes.state(empty) != NodeState.SERVING; millis++) {
      store(empty, List.of(stored.key()), deletion, epoch + 1, epoch + 2, epoch + 3);
      script.runFor(1);
    }

    nodes.await("all agree", nodes::haveConverged);
    assertThat(onlyEntry(empty, bucket).cell().toByteArray()).isEqualTo(cell.toByteArray());
  }

  @Test
  void fastClockDoesNotLetAClientExpireASealedValue() {
    script.call("n0", at -> at.linear().putAsync("warm", "up", Duration.ofHours(12)));
    raisePurgeFloors();
    script.simulation.node("n1").clock().jump(Duration.ofDays(1));
    script.runFor(1_000);
    Stored stored = onlyEntry("n0", "linear");

    store("n1", List.of(stored.key()), stored.cell().expired(), nodes.topology().epoch());
    script.runFor(5_000);

    assertThat(onlyEntry("n1", "linear").cell().isTombstone()).isFalse();
  }

  @Test
  void fastClockDoesNotSilenceTheAlarm() {
    script.call("n0", at -> at.linear().putAsync("warm", "up", Duration.ofHours(12)));
    raisePurgeFloors();
    script.simulation.node("n1").clock().jump(Duration.ofDays(1));
    Stored stored = onlyEntry("n1", "linear");

    stored.shard().replace(stored.key(), stored.cell(), null);

    nodes.await("the alarm", () -> nodes.server("n1").divergedShards() == 1);
  }

  @Test
  void replicasThatCannotHoldEachOthersKeysRaiseTheAlarmUntilKeysAreDeleted() {
    nodes.options = builder -> builder.memoryBytes(4 << 20);
    nodes.founders.forEach(node -> script.restart(node, CrashKind.PROCESS_KILL));
    script.runFor(2_100);
    Cell cell =
        Cell.value(new byte[5_000], Cell.NEVER).stamp(nodes.topology().counterBase() + 1, 1, 0);

    for (String node : nodes.founders) {
      store(
          node,
          namesFor(node).stream().map(this::linearKey).toList(),
          cell,
          nodes.topology().epoch());
    }
    nodes.await("the alarm", () -> nodes.server("n0").divergedShards() > 0);
    script.stop("n2", CrashKind.PROCESS_KILL);
    script.start("n2");
    script.runFor(3_000);

    assertThat(script.get("n0", "warm")).isEqualTo("up");
    for (String node : List.of("n1", "n2")) {
      namesFor(node).forEach(name -> script.call("n0", at -> at.linear().deleteAsync(name)));
    }
    nodes.await("all agree", nodes::haveConverged);
    nodes.await(
        "the alarm ends",
        () -> nodes.servers().values().stream().allMatch(server -> server.divergedShards() == 0));
  }

  /**
   * The purge waits for the absent replica, so that replica must be able to copy all tombstones.
   */
  @Test
  void replicaCatchesUpAfterDeletionsOfAbsentKeysHaveFilledTheOthers() {
    nodes.options = builder -> builder.memoryBytes(4 << 20);
    nodes.founders.forEach(node -> script.restart(node, CrashKind.PROCESS_KILL));
    script.putAll("n0", 0, 300, "v".repeat(500));
    script.stop("n2", CrashKind.PROCESS_KILL);
    boolean isFull = false;
    for (int number = 0; !isFull; number++) {
      String key = "x".repeat(10_000) + number;
      isFull = nodes.call("n0", at -> at.linear().deleteAsync(key)).isCompletedExceptionally();
    }

    script.start("n2");

    nodes.await("the purge", () -> nodes.areHealthy() && nodes.tombstones() == 0);
  }

  @Test
  void eachOfFiveReplicasAcceptsOnlyAFifthOfTheLargestCell() {
    for (String node : List.of("n3", "n4")) {
      nodes.add(node, List.of("n0", "n1", "n2", node));
      nodes.request("n0", ClusterChange.join(SimulatedNodes.member(node)));
      script.runFor(5_000);
      nodes.awaitHealthy();
    }
    BucketOptions options =
        BucketOptions.ofDefaults().withStorage(BucketStorage.MEMORY).withReplicas(5);
    script.call(
        "n0",
        at -> {
          var bucket = at.store().siblingBucket("five", String.class, String.class, options);
          return bucket.putAsync("k", "v", bucket.emptyContext("k"));
        });
    script.runFor(1_100);
    byte[] key = onlyEntry("n0", "five").key();

    for (int actor = 0; actor < 14; actor++) {
      store("n0", List.of(key), sibling(actor, 990_000), nodes.topology().epoch());
    }
    script.runFor(600);

    assertThat(onlyEntry("n0", "five").cell().length).isBetween(9_000_000, Message.MAX_CELL / 5);
  }

  /** A client could collect this much by sending other siblings to each replica of many moves. */
  @Test
  void siblingsThatTogetherFitNoMessageRaiseTheAlarm() {
    nodes.options = builder -> builder.memoryBytes(512 << 20);
    nodes.founders.forEach(node -> script.restart(node, CrashKind.PROCESS_KILL));
    script.stop("n2", CrashKind.PROCESS_KILL);
    for (int actor = 0; actor < 2; actor++) {
      Stored stored = onlyEntry("n" + actor, "all");
      stored.shard().replace(stored.key(), stored.cell(), sibling(actor, Message.MAX_CELL / 2));
    }

    nodes.await("the alarm", () -> nodes.server("n0").divergedShards() == 1);

    assertThat(onlyEntry("n0", "all").cell().length).isLessThan(Message.MAX_CELL);
  }

  private static Cell sibling(int actor, int bytes) {
    return Cell.siblings(9, SiblingSet.EMPTY.with(actor, 9, new byte[bytes]));
  }

  private static List<String> namesFor(String node) {
    return IntStream.range(0, 400).mapToObj(number -> node + "-" + number).toList();
  }

  private byte[] linearKey(String name) {
    return KeyLayout.of(
        nodes.topology().bucket("linear").id(),
        Scripts.PARTITIONS,
        Fields.encode(out -> out.writeText(name)));
  }

  private void addSibling(String key) {
    script.call("n0", at -> at.all().putAsync(key, "v", at.all().emptyContext(key)));
  }

  private void raisePurgeFloors() {
    for (int number = 0; number < 20; number++) {
      String key = "deleted" + number;
      script.call("n0", at -> at.linear().deleteAsync(key));
      addSibling(key);
      script.call(
          "n0",
          at ->
              at.all()
                  .getAsync(key)
                  .thenCompose(read -> at.all().deleteAsync(key, read.context())));
    }
    nodes.await("the purge", () -> nodes.tombstones() == 0);
  }

  private Stored onlyEntry(String node, String bucket) {
    List<Stored> entries = new ArrayList<>();
    for (Shard shard : nodes.server(node).shards()) {
      if (KeyLayout.bucket(shard.prefix) == nodes.topology().bucket(bucket).id()) {
        shard.scan(shard.prefix, (key, cell) -> entries.add(new Stored(shard, key, cell.copy())));
      }
    }
    assertThat(entries).as("the entries of %s on %s", bucket, node).hasSize(1);
    return entries.get(0);
  }

  /** Sends a cell to one node, for each of the keys and with each of the epochs. */
  private void store(String node, List<byte[]> keys, Cell cell, long... epochs) {
    ByteOutput stream = RawFrames.handshake("kv");
    for (long epoch : epochs) {
      for (byte[] key : keys) {
        RawFrames.message(
            stream,
            Fields.encode(out -> {
              Fields.writeEnum(out, Lane.MEMORY);
              out.writeVarint(epoch);
              Message.write(out, MessageType.STORE, 1, key, 0, cell);
            }));
      }
    }
    nodes.execute("faulty", () -> RawFrames.send(client, node, stream));
  }
}

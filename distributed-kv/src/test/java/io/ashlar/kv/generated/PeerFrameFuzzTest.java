package io.ashlar.kv.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.Fuzzing;
import io.ashlar.kv.clock.HybridLogicalClock;
import io.ashlar.kv.protocol.Fields;
import io.ashlar.kv.protocol.KeyLayout;
import io.ashlar.kv.protocol.Lane;
import io.ashlar.kv.protocol.Message;
import io.ashlar.kv.protocol.MessageType;
import io.ashlar.kv.protocol.Swap;
import io.ashlar.kv.storage.Shard;
import io.ashlar.kv.topology.BucketDefinition;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.Cluster;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.wire.Request.Kind;
import io.ashlar.raft.wire.SessionCommand;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No frames from an anonymous client stop a node of the store or a member of a replicated map. The
 * frames get correct checksums and follow a valid handshake, so that they reach the protocols.
 */
@Tag("long")
@Tag("generated")
public class PeerFrameFuzzTest {
  private static final String MAP = "map";

  private static final FuzzedCluster CLUSTER =
      new FuzzedCluster(PeerFrameFuzzTest::addMapAndAttacker);
  private static RaftNode map;
  private static Transport attacker;
  private static LongSupplier attackerMillis;

  @AfterAll
  static void release() {
    CLUSTER.checkAndRelease();
  }

  @Seeds(1)
  void survivesMutatedInputs(SeededRandom random) {
    Fuzzing.mutate(
        PeerFrameFuzzTest::fuzzerTestOneInput, samples(), random, Tier.select(50, 500, 5_000));
  }

  @Test
  @Tag("soak")
  void survivesJazzerInputs() throws IOException, InterruptedException {
    Fuzzing.withJazzer(getClass(), samples());
  }

  private static void addMapAndAttacker(Scripts script) {
    script.simulation.addNode(
        MAP,
        node ->
            map =
                RaftNode.builder(
                        Cluster.of(MAP, SimulatedNodes.member(MAP))
                            .withBootstrap()
                            .withDirectory(node.fileSystem().getPath("/")))
                    .stateMachine(new MapStateMachine())
                    .serveClients()
                    .transport(SimulatedTransport.of(node))
                    .executors(node::executor)
                    .ticker(node.clock().ticker())
                    .random(node.random())
                    .build());
    script.simulation.addNode(
        "attacker",
        node -> {
          attacker = SimulatedTransport.of(node);
          attackerMillis = node.clock()::millis;
        });
    script.runFor(3_000);
  }

  @Test
  void framesReachBothProtocols() {
    CLUSTER.checkAndRelease();
    Scripts script = CLUSTER.next();
    long entries = map.status().lastIndex();

    samples().forEach(PeerFrameFuzzTest::fuzzerTestOneInput);

    assertThat(map.status().lastIndex()).isGreaterThan(entries);
    assertThat(script.nodes.server("n0").shards().stream().mapToLong(Shard::values).sum())
        .isGreaterThan(1);
    assertThat(script.nodes.server("n0").shards())
        .as("shards after forged counters")
        .allMatch(shard -> shard.high() - script.nodes.topology().counterBase() < 1 << 25);
  }

  /** Jazzer found that replicas whose pulls overlap could exchange such values forever. */
  @Test
  void replicasAgreeOnOneOfTwoValuesUnderTheSameDot() {
    SeededRandom pauses = SeededRandom.of(0xa18d4fb3ca6917d0L);
    CLUSTER.checkAndRelease();
    Scripts script = CLUSTER.next();
    Topology topology = script.nodes.topology();
    BucketDefinition bucket =
        topology.buckets().stream().filter(it -> it.model() == Model.SIBLINGS).findAny().get();
    byte[] key = KeyLayout.of(bucket.id(), topology.partitions(), new byte[] {2, 'k'});

    for (byte value = 0; value < 2; value++) {
      Cell cell = Cell.siblings(5, SiblingSet.EMPTY.with(7, 5, new byte[] {0, value}));
      fuzzerTestOneInput(batch(Lane.MEMORY, topology, MessageType.STORE, key, cell.toByteArray()));
      script.runFor(pauses.nextInt(1_500));
    }

    CLUSTER.checkAndRelease();
  }

  /** Random bytes rarely form cells that contradict each other, so this test builds them. */
  @Seeds(40)
  void replicasAgreeAfterCellsThatContradictEachOther(SeededRandom random) {
    CLUSTER.checkAndRelease();
    Scripts script = CLUSTER.next();
    Topology topology = script.nodes.topology();

    for (int step = 0; step < 150; step++) {
      for (BucketDefinition bucket : topology.buckets()) {
        // Half of the keys are never written again, because a later write would hide a difference.
        byte[] name = {2, (byte) (random.nextBoolean() ? random.nextInt(8) : 8 + step)};
        byte[] key = KeyLayout.of(bucket.id(), topology.partitions(), name);
        long newest =
            switch (bucket.model()) {
              case LINEARIZABLE, CONDITIONAL -> topology.counterBase() + 1 + step;
              case LAST_WRITE_WINS -> HybridLogicalClock.timestamp(attackerMillis.getAsLong(), 0);
              case SIBLINGS -> 1 + step / 10;
            };
        for (int copy = random.nextInt(3); copy >= 0; copy--) {
          byte[] cell = forgedCell(bucket, newest, random).toByteArray();
          byte[] input = batch(Lane.MEMORY, topology, MessageType.STORE, key, cell);
          String node = "n" + random.nextInt(3);
          script.nodes.execute("attacker", () -> attack(node, "kv", input));
        }
      }
      script.runFor(10 + random.nextInt(500));
    }

    CLUSTER.checkAndRelease();
  }

  /** Returns a cell that probably reuses a tag or a dot, which may be sealed or purged by now. */
  private static Cell forgedCell(BucketDefinition bucket, long newest, SeededRandom random) {
    long counter = random.nextBoolean() ? newest : newest - random.nextLong(Math.min(newest, 150));
    byte[] value = {0, (byte) random.nextInt()};
    boolean deletes = random.nextInt(3) == 0;
    if (bucket.model() == Model.SIBLINGS) {
      SiblingSet set = SiblingSet.EMPTY.with(random.nextInt(2), counter, value);
      return Cell.siblings(newest, deletes ? set.context() : set);
    }
    long expiry =
        random.nextBoolean()
            ? Cell.NEVER
            : attackerMillis.getAsLong() + random.nextInt(-5_000, 30_000);
    return (deletes ? Cell.tombstone() : Cell.value(value, expiry)).stamp(counter, 1, 0);
  }

  private static List<byte[]> samples() {
    Topology topology = CLUSTER.next().nodes.topology();
    SiblingSet siblings = SiblingSet.EMPTY.with(7, 5, new byte[2]);
    List<byte[]> samples = new ArrayList<>();
    for (BucketDefinition bucket : topology.buckets()) {
      byte[] key = KeyLayout.of(bucket.id(), topology.partitions(), new byte[] {2, 'k'});
      for (MessageType type : MessageType.values()) {
        samples.add(
            batch(
                Lane.MEMORY,
                topology,
                type,
                key,
                Fields.encode(out -> {
                  siblings.context().write(out);
                  out.writeArray(new byte[2]);
                })));
      }
      for (long counter : new long[] {5, 1L << 62}) {
        Cell cell =
            bucket.model() == Model.SIBLINGS
                ? Cell.siblings(counter, siblings)
                : Cell.value(new byte[1], Cell.NEVER).stamp(counter, 1, 0);
        samples.add(batch(Lane.MEMORY, topology, MessageType.STORE, key, cell.toByteArray()));
      }
      for (Cell next : List.of(Cell.value(new byte[1], Cell.NEVER), Cell.tombstone())) {
        byte[] swap =
            new Swap(
                    0,
                    Swap.fingerprint(Cell.tombstone()),
                    next,
                    true,
                    System.nanoTime() + TimeUnit.MINUTES.toNanos(1))
                .encode();
        samples.add(batch(Lane.COORDINATOR, topology, MessageType.PROPOSE, key, swap));
      }
      Request define =
          new Request.Define("new", bucket.model(), null, 0, bucket.key(), bucket.key());
      samples.add(
          batch(Lane.CONTROL, topology, MessageType.REQUEST, key, Fields.encode(define::write)));
    }
    byte[] grant = {1, 1, 1, 100, 0};
    for (Kind kind : Kind.values()) {
      for (byte[] content :
          List.of(
              grant,
              SessionCommand.OPEN.encode(),
              new SessionCommand(3, 1, 1, false, grant).encode())) {
        samples.add(message(new io.ashlar.raft.wire.Request(1, kind, content).toBytes()));
      }
    }
    return samples;
  }

  private static byte[] batch(
      Lane lane, Topology topology, MessageType type, byte[] key, byte[] body) {
    return message(
        Fields.encode(out -> {
          Fields.writeEnum(out, lane);
          out.writeVarint(topology.epoch());
          Message.write(out, type, 1, key, 0, body);
        }));
  }

  private static byte[] message(byte[] body) {
    return ByteBuffer.allocate(3 + body.length)
        .put(RawFrames.MESSAGE)
        .put((byte) 1)
        .put((byte) body.length)
        .put(body)
        .array();
  }

  /**
   * The input is a series of frames: one byte each for kind, channel and length, and then the body.
   */
  public static void fuzzerTestOneInput(byte[] input) {
    Scripts script = CLUSTER.next();
    script.nodes.execute(
        "attacker",
        () -> {
          attack("n0", "kv", input);
          attack(MAP, "raft-client", input);
        });
    script.runFor(10);

    assertThat(map.failure()).isEmpty();
    assertThat(script.nodes.areHealthy()).as("all nodes serve").isTrue();
  }

  private static void attack(String host, String channel, byte[] input) {
    ByteOutput stream = RawFrames.handshake(channel);
    for (ByteBuffer in = ByteBuffer.wrap(input); in.remaining() >= 3; ) {
      byte kind = in.get();
      int channelId = in.get();
      byte[] body = new byte[Math.min(in.get() & 0xFF, in.remaining())];
      in.get(body);
      RawFrames.frame(stream, kind, channelId, out -> out.writeBytes(body, 0, body.length));
    }
    RawFrames.send(attacker, host, stream);
  }
}

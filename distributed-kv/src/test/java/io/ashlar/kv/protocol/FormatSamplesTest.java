package io.ashlar.kv.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.coordinator.KeyContext;
import io.ashlar.kv.memory.MemoryBudget;
import io.ashlar.kv.placement.Host;
import io.ashlar.kv.replica.Replica;
import io.ashlar.kv.replica.ReplicaSettings;
import io.ashlar.kv.replica.ReplicaStats;
import io.ashlar.kv.storage.MemoryStore;
import io.ashlar.kv.topology.Model;
import io.ashlar.kv.topology.Request;
import io.ashlar.kv.topology.StoredType;
import io.ashlar.kv.topology.Topology;
import io.ashlar.kv.topology.TopologyBuilder;
import io.ashlar.kv.version.Cell;
import io.ashlar.kv.version.SiblingSet;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The protocol keeps the bytes that an earlier build sent; see {@code docs/compatibility.md}. */
class FormatSamplesTest {
  private static final long MILLIS = 1_800_000_000_000L;
  private static final StoredType TYPE = new StoredType("byte[]", 0, "");
  private static final Request.Define VALUES =
      new Request.Define("values", Model.LINEARIZABLE, BucketStorage.MEMORY, 2, TYPE, TYPE);
  private static final Request.Define SIBLINGS =
      new Request.Define("siblings", Model.SIBLINGS, null, 2, TYPE, TYPE);

  private record Batch(String from, String to, ByteOutput bytes) {}

  @TempDir Path directory;

  private final Map<String, Replica> replicas = new TreeMap<>();
  private final Queue<Batch> inFlight = new ArrayDeque<>();
  private final Set<MessageType> seen = EnumSet.noneOf(MessageType.class);
  private final List<String> lines = new ArrayList<>();
  private Topology topology;

  @Test
  void messagesKeepTheirBytes() throws Exception {
    startReplicas();
    callAndRepair();
    addControlMessages();
    Path file = directory.resolve("messages.txt");

    FormatSample.extract("messages-0.1.zip", directory, () -> Files.write(file, lines));

    assertThat(lines).isEqualTo(Files.readAllLines(file));
    assertThat(seen).containsAll(EnumSet.range(MessageType.OK, MessageType.WANT));
  }

  @Test
  void requestsForPartsOfCellsAndTheirResponsesKeepTheirBytes() throws Exception {
    startReplicas();
    int bucket = topology.bucket("values").id();
    byte[] key = KeyLayout.of(bucket, 1, new byte[] {1});
    byte[] prefix = KeyLayout.prefix(bucket, 0);
    long counter = topology.counterBase();
    Cell large = Cell.value(new byte[300], MILLIS + 60_000).stamp(counter + 1, 5, 0);
    Cell expired = Cell.value(new byte[] {2}, MILLIS - 1).stamp(counter + 2, 5, 0);
    ByteOutput writes = send("#client", "ada");
    Message.store(writes, 1, key, Message.Priority.ADMITTED, large);
    Message.store(
        writes, 2, KeyLayout.of(bucket, 1, new byte[] {2}), Message.Priority.ADMITTED, expired);
    deliver();
    lines.clear();

    ByteOutput reads = send("#client", "ada");
    Message.fetch(reads, 3, key, Message.Detail.HEADER);
    Message.write(reads, MessageType.SCAN, 4, prefix, ScanOptions.KEYS.encode());
    Message.write(reads, MessageType.SCAN, 5, prefix, ScanOptions.KEYS.lookingAhead(200).encode());
    Message.write(
        reads, MessageType.SCAN, 6, prefix, ScanOptions.ENTRIES.lookingAhead(200).encode());
    Message.count(reads, 7, prefix, MILLIS);
    deliver();
    Path file = directory.resolve("messages.txt");

    FormatSample.extract("partial-reads-aa005f1c8.zip", directory, () -> Files.write(file, lines));

    assertThat(lines).isEqualTo(Files.readAllLines(file));
    assertThat(seen).doesNotContain(MessageType.REJECTED);
  }

  @Test
  void scanWithoutTombstonesAndItsResponseKeepTheirBytes() throws Exception {
    startReplicas();
    int bucket = topology.bucket("values").id();
    ByteOutput writes = send("#client", "ada");
    for (byte key = 1; key <= 3; key++) {
      Cell cell = key == 1 ? Cell.value(new byte[] {7}, Cell.NEVER) : Cell.tombstone();
      cell.stamp(topology.counterBase() + key, 5, 0);
      byte[] stored = KeyLayout.of(bucket, 1, new byte[] {key});
      Message.store(writes, key, stored, Message.Priority.ADMITTED, cell);
    }
    deliver();
    lines.clear();

    long options = ScanOptions.ENTRIES.withoutTombstones().encode();
    Message.write(
        send("#client", "ada"), MessageType.SCAN, 4, KeyLayout.prefix(bucket, 0), options);
    deliver();
    Path file = directory.resolve("messages.txt");

    FormatSample.extract("live-scan-21c16f8eb.zip", directory, () -> Files.write(file, lines));

    assertThat(lines).isEqualTo(Files.readAllLines(file));
    assertThat(seen).doesNotContain(MessageType.REJECTED);
  }

  private void startReplicas() {
    Map<Host, String> addresses = new TreeMap<>(Comparator.comparing(Host::name));
    Stream.of("ada", "bob").forEach(name -> addresses.put(Host.of(name), name + ":7000"));
    topology =
        TopologyBuilder.bootstrap(7, 1, false, addresses).apply(VALUES).apply(SIBLINGS).build();
    Stream.of("ada", "bob").forEach(name -> replicas.put(name, replica(name)));
    change(
        next -> topology.members().forEach(member -> next.register(member, 1, member.address())));
    change(next -> topology.members().forEach(next::serve));
  }

  private Replica replica(String name) {
    ReplicaSettings settings =
        new ReplicaSettings(
            name,
            1,
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            1 << 20,
            InstantSource.fixed(Instant.ofEpochMilli(MILLIS)),
            () -> 0,
            () -> new ClusterTime(MILLIS, MILLIS, true, false),
            new ReplicaStats());
    Outbox outbox =
        new Outbox() {
          @Override
          public ByteOutput to(String peer, Lane lane, int size) {
            return send(name, peer);
          }

          @Override
          public boolean isCongested(String peer) {
            return false;
          }
        };
    return new Replica(settings, Lane.MEMORY, new MemoryStore(new MemoryBudget(1 << 26)), outbox);
  }

  private void change(Consumer<TopologyBuilder> change) {
    TopologyBuilder next = new TopologyBuilder(topology);
    change.accept(next);
    topology = next.build();
    replicas.values().forEach(replica -> replica.adopt(topology));
    deliver();
  }

  private ByteOutput send(String from, String to) {
    ByteOutput bytes = new ByteOutput(64);
    inFlight.add(new Batch(from, to, bytes));
    return bytes;
  }

  /** A client writes different cells to the two replicas, and bob then pulls from ada. */
  private void callAndRepair() {
    int bucket = topology.bucket("values").id();
    byte[] key = KeyLayout.of(bucket, 1, new byte[] {1});
    byte[] prefix = KeyLayout.prefix(bucket, 0);
    long counter = topology.counterBase();
    Cell older = Cell.value(new byte[] {2}, MILLIS + 60_000).stamp(counter + 1, 5, 0);
    Cell newer = Cell.value(new byte[2_000], Cell.NEVER).stamp(counter + 2, 5, 0);
    byte[] sibling =
        Fields.encode(out -> {
          SiblingSet.EMPTY.write(out);
          out.writeArray(new byte[] {0, 3});
        });
    Message.store(send("#client", "bob"), 1, key, Message.Priority.NEW_VALUE, older);
    ByteOutput calls = send("#client", "ada");
    Message.probe(calls, 2, prefix, 2_000);
    Message.store(calls, 3, key, Message.Priority.ADMITTED, newer);
    Message.store(
        calls,
        4,
        KeyLayout.of(bucket, 1, new byte[] {2}),
        Message.Priority.URGENT,
        Cell.tombstone().stamp(counter + 3, 5, 0));
    Message.fetch(calls, 5, key, Message.Detail.DIGEST);
    Message.fetch(calls, 6, key, Message.Detail.CELL);
    Message.count(calls, 7, prefix, MILLIS);
    Message.write(calls, MessageType.SCAN, 8, prefix, 0);
    Message.write(
        calls,
        MessageType.WRITE,
        9,
        KeyLayout.of(topology.bucket("siblings").id(), 1, new byte[] {1}),
        0,
        sibling);
    Message.probe(calls, 10, KeyLayout.prefix(99, 0), 0);
    deliver();
    replicas.get("bob").connectionChanged("ada");
    deliver();
  }

  private void deliver() {
    for (Batch batch = inFlight.poll(); batch != null; batch = inFlight.poll()) {
      byte[] bytes = batch.bytes.toByteArray();
      add(batch.from + ">" + batch.to, bytes);
      Message message = new Message();
      for (ByteInput in = Fields.input(bytes); message.read(in); ) {
        seen.add(message.type);
      }
      if (replicas.containsKey(batch.to)) {
        replicas.get(batch.to).receive(batch.from, topology.epoch(), Fields.input(bytes));
      }
    }
  }

  /** Each value is also decoded, so that the readers keep understanding these bytes. */
  private void addControlMessages() {
    Handshake handshake = new Handshake(7, true, "placement");
    assertThat(Handshake.decode(add("handshake", handshake.encode()))).isEqualTo(handshake);
    Heartbeat heartbeat =
        new Heartbeat(
            MILLIS,
            -13,
            1,
            "ada:7000",
            2,
            3,
            true,
            false,
            Heartbeat.Health.STALLED,
            true,
            false,
            new Heartbeat.Memory(4, 5),
            new Progress(6, 7, 8, 9, 10, 11, 12));
    assertThat(Heartbeat.read(Fields.input(add("heartbeat", Fields.encode(heartbeat::write)))))
        .isEqualTo(heartbeat);
    Request.Change join = new Request.Change(new Host("cyd", "east", 2), "cyd:7000", "bob");
    byte[] moving = add("topology", new TopologyBuilder(topology).apply(join).build().encode());
    assertThat(Topology.read(Fields.input(moving)).encode()).isEqualTo(moving);
    for (Request request :
        List.of(
            VALUES,
            join,
            new Request.Drop(3),
            new Request.Recover(1, List.of("values")),
            new Request.Refresh())) {
      assertThat(Request.read(Fields.input(add("request", Fields.encode(request::write)))))
          .isEqualTo(request);
    }
    lines.add(
        KeyContext.of("siblings", new byte[] {1}, null, SiblingSet.EMPTY.with(1, 2, new byte[1]))
            .token());
    Cell value = Cell.value(new byte[] {7}, 1_000).stamp(5, 1, 0);
    add("promise", Cell.promising(value, Cell.tombstone().stamp(6, 2, 0)).toByteArray());
    add("swap", new Swap(1, Swap.fingerprint(value), value, true, -14).encode());
    Stream.of(
            MessageType.values(),
            Rejection.values(),
            Lane.values(),
            Model.values(),
            BucketStorage.values())
        .forEach(constants -> lines.add(Arrays.toString(constants)));
  }

  private byte[] add(String name, byte[] bytes) {
    lines.add(name + " " + HexFormat.of().formatHex(bytes));
    return bytes;
  }
}

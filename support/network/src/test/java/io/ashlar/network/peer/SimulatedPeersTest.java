package io.ashlar.network.peer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.Transport;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.generated.SequenceCheckingHandler;
import io.ashlar.network.generated.TappedTransport;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The contract in virtual time, and what needs the faults or the patience of a simulation. */
class SimulatedPeersTest extends PeersContractTest {
  private final Simulation simulation = Simulation.of(1);

  @Override
  String newAddress(String machine) {
    return machine + ":7000";
  }

  @Override
  Transport newTransport(String machine, String name) {
    boolean exists = simulation.nodes().stream().anyMatch(node -> node.name().equals(machine));
    SimulatedNode node = exists ? simulation.node(machine) : simulation.addNode(machine, any -> {});
    waitUntil(node::isUp);
    return SimulatedTransport.of(node);
  }

  @Override
  void waitUntil(BooleanSupplier condition) {
    assertThat(simulation.runUntil(condition, Duration.ofSeconds(20))).isTrue();
  }

  @Override
  boolean isLoopback() {
    return false;
  }

  @Override
  int steps() {
    return 2_000;
  }

  @Test
  void groupStartsAndStopsWithoutWarnings() {
    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      Peers ada = start("ada", "ada", "bob");
      simulation.runFor(Duration.ofSeconds(2));
      Peers bob = start("bob", "ada", "bob");
      simulation.runFor(Duration.ofSeconds(10));
      assertThat(ada.status()).allMatch(PeerStatus::isConnected);

      bob.close();
      simulation.runFor(Duration.ofSeconds(2));

      assertThat(ada.status()).noneMatch(PeerStatus::isConnected);
      assertThat(log.messages()).isEmpty();
    }
  }

  @Test
  void idleConnectionLastsAndASilentOneIsReplaced() {
    SequenceCheckingHandler ada = record(start("ada", "ada", "bob"));
    record(start("bob", "ada", "bob"));
    waitUntil(() -> ada.isConnectedWith("bob"));
    simulation.runFor(Duration.ofMinutes(1));
    assertThat(ada.disconnections).hasValue(0);

    simulation.network().halfOpenConnections("ada", "bob");

    waitUntil(() -> ada.disconnections.get() == 1 && ada.isConnectedWith("bob"));
  }

  @Test
  void idleConnectionLastsBetweenNodesWithDifferentTimeouts() {
    Cluster patient = Cluster.of("ada", members("ada", "bob"));
    SequenceCheckingHandler ada =
        record(start("ada", patient, peers -> peers.timeout(Duration.ofMinutes(1))));
    record(start("bob", "ada", "bob"));
    waitUntil(() -> ada.isConnectedWith("bob"));

    simulation.runFor(Duration.ofMinutes(2));

    assertThat(ada.disconnections).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"handshake", "admit", "onConnected"})
  void failingHandlerDisturbsNoOtherChannel(String method) {
    Peers ada = start("ada", "ada", "bob");
    Peers bob = start("bob", "ada", "bob");
    SequenceCheckingHandler healthy = record(ada);
    record(bob);
    waitUntil(() -> healthy.isConnectedWith("bob"));
    Set<String> broken = new HashSet<>(Set.of(method));
    Channel other = ada.register("chat", Audience.MEMBERS, (peer, message) -> {});
    Channel own =
        bob.register(
            "chat",
            Audience.MEMBERS,
            new PeerHandler() {
              @Override
              public byte[] handshake(PeerId peer) {
                assertThat(broken).doesNotContain("handshake");
                return new byte[0];
              }

              @Override
              public void admit(PeerId peer, byte[] handshake, Admission admission) {
                assertThat(broken).doesNotContain("admit");
                admission.accept();
              }

              @Override
              public void onConnected(PeerId peer) {
                assertThat(broken).doesNotContain("onConnected");
              }

              @Override
              public void onMessage(PeerId peer, ByteBuffer message) {}
            });

    waitUntil(() -> bob.status(own).toString().contains("the handler of the channel chat"));
    waitUntil(() -> ada.status(other).toString().contains("chat: its handler has thrown"));
    simulation.runFor(Duration.ofSeconds(10));
    broken.clear();

    waitUntil(() -> ada.status(other).get(0).isConnected() && bob.status(own).get(0).isConnected());
    assertThat(healthy.disconnections).hasValue(0);
  }

  @Test
  void bothSidesSayWhoseAdmissionIsPending() {
    Peers ada = start("ada", "ada", "bob");
    Peers bob = start("bob", "ada", "bob");
    Channel waiting = ada.register("chat", Audience.MEMBERS, (peer, message) -> {});
    Channel undecided =
        bob.register(
            "chat",
            Audience.MEMBERS,
            new PeerHandler() {
              @Override
              public void admit(PeerId peer, byte[] handshake, Admission admission) {}

              @Override
              public void onMessage(PeerId peer, ByteBuffer message) {}
            });

    waitUntil(() -> ada.status(waiting).toString().contains("has not yet admitted this node"));
    waitUntil(() -> bob.status(undecided).toString().contains("waits for this node to admit it"));
  }

  /** If each side kept a different one of the two connections, both would be closed. */
  @Test
  void simultaneousDialsLeaveOneConnectionOnASlowNetwork() {
    Latency slow = Latency.uniform(Duration.ofMillis(100), Duration.ofMillis(400));
    simulation.network().conditions(LinkConditions.ofDefaults().withLatency(slow));
    SequenceCheckingHandler ada = record(start("ada", "ada", "bob"));
    SequenceCheckingHandler bob = record(start("bob", "ada", "bob"));

    for (int round = 0; round < 50; round++) {
      simulation.runFor(Duration.ofSeconds(10));
      assertThat(ada.isConnectedWith("bob") && bob.isConnectedWith("ada")).isTrue();
      assertThat(ada.disconnections).hasValue(round);
      simulation.network().resetConnections("ada", "bob");
    }
  }

  @Test
  void unreachableMemberIsLoggedWithItsCauseOnceAMinute() {
    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      start("ada", "ada", "bob");

      simulation.runFor(Duration.ofSeconds(150));

      assertThat(log.messages())
          .hasSize(3)
          .containsOnly("ada: bob (bob:7000) cannot be reached: no node bob");
    }
  }

  /**
   * A stopped process accepts connections and never responds. Without a timeout, those connections
   * would use up all descriptors.
   */
  @Test
  void unansweredConnectionAttemptsTimeOut() {
    TappedTransport bob = new TappedTransport(newTransport("bob", "bob"));
    bob.listen(new InetSocketAddress(7000), connection -> new Silent());
    Peers ada = start("ada", "ada", "bob");

    simulation.runFor(Duration.ofMinutes(2));

    assertThat(ada.describe()).contains("has not completed the handshake in time");
    assertThat(bob.connections())
        .hasSizeGreaterThan(9)
        .filteredOn(Connection::isOpen)
        .hasSizeLessThan(2);
  }

  @Test
  void floodOfSilentConnectionsDoesNotLockOutAMember() {
    SequenceCheckingHandler ada =
        record(start("ada", Cluster.of("ada", "ada=ada:7000", "bob=old:1"), builder -> builder));
    TappedTransport flood = new TappedTransport(newTransport("flood", "flood"));
    for (int i = 0; i < 1_000; i++) {
      flood.connect(Addresses.parse("ada:7000"), connection -> new Silent());
    }
    simulation.runFor(Duration.ofMillis(500));
    record(start("bob", "ada", "bob"));
    simulation.runFor(Duration.ofMillis(500));

    assertThat(ada.isConnectedWith("bob")).isTrue();
    assertThat(flood.connections()).filteredOn(Connection::isOpen).hasSizeLessThanOrEqualTo(256);
  }

  @Test
  void badInputIsNamedInOneLogLine() {
    record(start("ada", "ada", "bob"));
    Transport attacker = newTransport("eve", "eve");
    ByteOutput newer = hello("bob").encode();
    newer.array()[0] = 7;
    newer.array()[1] = 9;
    byte[] corrupt = stream(frame(FrameFormat.HELLO, 0, hello("bob").encode()));
    corrupt[corrupt.length - 1]++;
    Map<String, byte[]> inputs =
        Map.of(
            "it speaks another protocol", "GET / HTTP/1.1\r\n".getBytes(UTF_8),
            "7 to 9 were offered", stream(frame(FrameFormat.HELLO, 0, newer)),
            "its checksum does not match", corrupt,
            "frame length 4294967295 exceeds", stream(new byte[] {-1, -1, -1, -1}),
            "came before the handshake", stream(frame(FrameFormat.MESSAGE, 1, new ByteOutput(0))),
            "e?ve is not among the members",
                stream(frame(FrameFormat.HELLO, 0, hello("e\nve").encode())),
            "two nodes are named ada", stream(frame(FrameFormat.HELLO, 0, hello("ada").encode())));

    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      for (int i = 0; i < 3; i++) {
        inputs.values().forEach(bytes -> assertThat(attack(attacker, bytes).isOpen()).isFalse());
      }

      for (String cause : inputs.keySet()) {
        assertThat(log.messages()).filteredOn(line -> line.contains(cause)).as(cause).hasSize(1);
      }
    }
  }

  @Seeds(value = 20, quick = 2)
  @Tag("generated")
  void fuzzedHandshakesDisturbNoHealthyPeer(SeededRandom random) {
    Peers ada = start("ada", "ada", "bob", "cyd");
    SequenceCheckingHandler healthy = record(ada);
    SequenceCheckingHandler bob = record(start("bob", "ada", "bob", "cyd"));
    ada.register("target", Audience.CLIENTS, (peer, message) -> {});
    Transport attacker = newTransport("eve", "eve");
    waitUntil(() -> healthy.isConnectedWith("bob"));

    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      for (int i = 0; i < 500; i++) {
        attack(attacker, fuzzed(random)).close();
        bob.send("ada", 4);
      }

      waitUntil(() -> healthy.sizes.size() == 500);
      assertThat(healthy.disconnections).hasValue(0);
      assertThat(log.messages())
          .hasSizeBetween(10, 100)
          .noneMatch(line -> line.contains("handler"));
    }
  }

  /** Returns a valid conversation with mutations, mostly under valid checksums. */
  private static byte[] fuzzed(SeededRandom random) {
    ByteOutput open = new ByteOutput(16);
    open.writeText("target");
    open.writeArray(new byte[3]);
    ByteOutput accept = new ByteOutput(16);
    accept.writeInt(2);
    accept.writeText("");
    String name = List.of("bob", "cyd", "#client").get(random.nextInt(3));
    List<ByteOutput> bodies = List.of(hello(name).encode(), open, accept, open, accept);
    byte[] kinds = {
      FrameFormat.HELLO, FrameFormat.OPEN, FrameFormat.ACCEPT, FrameFormat.PART, FrameFormat.MESSAGE
    };
    byte[][] frames = new byte[kinds.length][];
    for (int i = 0; i < kinds.length; i++) {
      ByteOutput body = bodies.get(i);
      if (random.nextInt(4) == 0) {
        body.array()[random.nextInt(body.size())] = (byte) random.nextInt(256);
      }
      byte kind = random.nextInt(8) == 0 ? (byte) random.nextInt(15) : kinds[i];
      frames[i] = frame(kind, random.nextInt(8) == 0 ? random.nextInt(3) : 1, body);
    }
    byte[] bytes = stream(frames);
    if (random.nextInt(4) == 0) {
      bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    }
    return random.nextInt(8) == 0 ? Arrays.copyOf(bytes, random.nextInt(bytes.length)) : bytes;
  }

  private static Hello hello(String from) {
    return new Hello("default", 0, from, "ada", 1, 1, Hello.DEFAULT_TIMEOUT);
  }

  private static byte[] frame(byte kind, int channel, ByteOutput body) {
    ByteBuffer frame = ByteBuffer.allocate(FrameFormat.HEADER_SIZE + body.size());
    frame.putInt(body.size()).putInt(0).put(kind).putInt(channel).put(body.toByteArray());
    CRC32C checksum = new CRC32C();
    checksum.update(frame.position(FrameFormat.KIND_OFFSET));
    return frame.putInt(FrameFormat.CHECKSUM_OFFSET, (int) checksum.getValue()).array();
  }

  private static byte[] stream(byte[]... frames) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes("ASHP".getBytes(UTF_8));
    Stream.of(frames).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private Connection attack(Transport attacker, byte[] bytes) {
    Connection connection = attacker.connect(Addresses.parse("ada:7000"), opened -> new Silent());
    waitUntil(connection::isOpen);
    connection.write(bytes, 0, bytes.length);
    connection.flush();
    simulation.runFor(Duration.ofMillis(20));
    return connection;
  }

  private static final class Silent implements ConnectionHandler {
    @Override
    public void onRead(ByteBuffer bytes) {
      bytes.position(bytes.limit());
    }

    @Override
    public void onClosed(IOException cause) {}
  }
}

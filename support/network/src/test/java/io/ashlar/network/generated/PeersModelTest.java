package io.ashlar.network.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.peer.Audience;
import io.ashlar.network.peer.Internals;
import io.ashlar.network.peer.PeerStatus;
import io.ashlar.network.peer.Peers;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Latency;
import io.ashlar.testkit.simulation.LinkConditions;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.Tag;

/**
 * Three members and a client exchange messages on two channels, in virtual time. Each round adds
 * one fault to the traffic, and then lets the cluster settle. Only the connections that the fault
 * concerns may end, all must return, and one that lasts must deliver every message in order.
 */
@Tag("generated")
class PeersModelTest {
  private static final List<String> MEMBERS = List.of("ada", "bob", "cyd");
  private static final String CLIENT = "app";
  private static final String[] ADDRESSES = {"ada=ada:7000", "bob=bob:7000", "cyd=cyd:7000"};
  private static final int MAX_UNSENT = 6 << 20;
  private static final int MAX_CLIENT_UNSENT = 4 << 20;
  private static final int LARGE = 3 * Internals.MAX_FRAME_BODY;

  private enum Fault {
    NONE,
    RESET,
    HALF_OPEN,
    PARTITION,
    ONE_WAY_PARTITION,
    /** The link is silent for less than the timeout. */
    HICCUP,
    KILL,
    POWER_LOSS,
    /** Restarted members' names lead to addresses that are unused, or that a member has taken. */
    OUTDATED_NAMES,
    SECOND_PROCESS,
    REMOVAL,
    NEW_REGISTRATION,
    THROWING_HANDLER,
    CORRUPTION,
    STALLED_MEMBER,
    STALLED_CLIENT
  }

  private record Node(Peers peers, List<SequenceCheckingHandler> channels) {}

  private final Map<String, Node> nodes = new TreeMap<>();
  private final List<SequenceCheckingHandler> allHandlers = new ArrayList<>();
  private final Map<String, String> misleadingNames = new TreeMap<>();
  private SeededRandom random;
  private Simulation simulation;
  private Duration shortestTimeout;
  private int strays;

  @Seeds(value = 20, longTier = 10, quick = 1)
  void faultEndsOnlyTheConnectionsThatItConcerns(SeededRandom seeded) {
    random = seeded;
    simulation = Simulation.builder(random.nextLong()).maxEvents(Long.MAX_VALUE).build();
    shortestTimeout = Duration.ofSeconds(1 + random.nextInt(3));
    Latency latency =
        Latency.uniform(Duration.ofMillis(1), Duration.ofMillis(2 + random.nextInt(15)));
    simulation.network().conditions(LinkConditions.ofDefaults().withLatency(latency));
    MEMBERS.forEach(name -> start(name, Cluster.of(name, ADDRESSES)));
    start(CLIENT, Cluster.ofClient(ADDRESSES));
    settle();

    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, new Random(random.nextLong()));
    for (Fault fault : faults) {
      int index = random.nextInt(3);
      String one = MEMBERS.get(index);
      String other = MEMBERS.get((index + 1 + random.nextInt(2)) % 3);
      allHandlers.forEach(handler -> handler.disconnected.clear());
      nodes.keySet().forEach(this::sendLater);
      simulation.runFor(Duration.ofMillis(random.nextInt(100)));
      inject(fault, one, other);
      settle();
      check(fault, one, other);
    }
  }

  private void start(String machine, Cluster cluster) {
    Duration timeout = shortestTimeout.multipliedBy(random.nextBoolean() ? 1 : 3);
    simulation.addNode(
        machine,
        node -> {
          Peers peers =
              Peers.builder(cluster)
                  .transport(new TappedTransport(SimulatedTransport.of(node, misleadingNames)))
                  .random(node.random())
                  .timeout(timeout)
                  .maxUnsentBytes(MAX_UNSENT)
                  .build();
          List<SequenceCheckingHandler> channels = new ArrayList<>();
          channels.add(register(peers, 0));
          channels.add(register(peers, 1));
          nodes.put(machine, new Node(peers, channels));
        });
  }

  /** Channel 0 is for members, and channel 1 admits clients too. */
  private SequenceCheckingHandler register(Peers peers, int channel) {
    Audience audience = channel == 0 ? Audience.MEMBERS : Audience.CLIENTS;
    allHandlers.add(new SequenceCheckingHandler(peers, "channel" + channel, audience));
    return allHandlers.get(allHandlers.size() - 1);
  }

  private void settle() {
    simulation.runFor(shortestTimeout.multipliedBy(8));
  }

  private void sendLater(String name) {
    Node node = nodes.get(name);
    Runnable batch =
        () -> {
          for (SequenceCheckingHandler channel : node.channels) {
            for (String peer : new TreeMap<>(channel.connected).keySet()) {
              for (int i = random.nextInt(4); i > 0; i--) {
                channel.enqueue(peer, random.nextInt(3) == 0, length());
              }
            }
          }
          node.peers.flush();
        };
    for (int i = 0; i < 6; i++) {
      node.peers
          .executor()
          .schedule(batch, random.nextInt(1 << (2 * i + 1)), TimeUnit.MILLISECONDS);
    }
  }

  private int length() {
    return random.nextInt(12) == 0
        ? (1 + random.nextInt(2)) * Internals.MAX_FRAME_BODY + random.nextInt(3) - 1
        : 4 + random.nextInt(1 << random.nextInt(14));
  }

  private void inject(Fault fault, String one, String other) {
    Node node = nodes.get(one);
    switch (fault) {
      case NONE -> {}
      case RESET -> simulation.network().resetConnections(one, other);
      case HALF_OPEN -> simulation.network().halfOpenConnections(one, other);
      case PARTITION, ONE_WAY_PARTITION -> {
        if (fault == Fault.PARTITION) {
          simulation.network().partition(Set.of(one), Set.of(other));
        } else {
          simulation.network().partitionOneWay(Set.of(other), Set.of(one));
        }
        // A node's own messages and heartbeats must not reset its peer's timeout.
        for (int i = 0; i < 20; i++) {
          node.channels.get(0).send(other, 4);
          simulation.runFor(shortestTimeout.dividedBy(5));
        }
        assertThat(node.channels.get(0).connected).as("after %s", fault).doesNotContainKey(other);
        simulation.network().heal();
      }
      case HICCUP -> {
        simulation.network().pause(one, other);
        simulation.runFor(shortestTimeout.dividedBy(2));
        simulation.network().heal();
      }
      case KILL, POWER_LOSS -> {
        simulation
            .node(one)
            .crash(fault == Fault.KILL ? CrashKind.PROCESS_KILL : CrashKind.POWER_LOSS);
        simulation.runFor(Duration.ofMillis(random.nextInt(1 << random.nextInt(13))));
        simulation.node(one).restart();
      }
      case OUTDATED_NAMES -> restartWithOutdatedNames(one, other);
      case SECOND_PROCESS -> {
        String machine = "stray" + strays++;
        start(
            machine, Cluster.of(one, one + "=" + machine + ":7000", other + "=" + other + ":7000"));
        settle();
        assertThat(nodes.remove(machine).channels).allMatch(channel -> channel.isConnectedWith());
        simulation.node(machine).crash(CrashKind.PROCESS_KILL);
      }
      case REMOVAL -> {
        node.peers.remove(other);
        settle();
        assertThat(node.channels).noneMatch(channel -> channel.connected.containsKey(other));
        node.peers.add(other, Addresses.parse(other + ":7000"));
      }
      case NEW_REGISTRATION -> {
        for (int i = random.nextInt(4); i >= 0; i--) {
          node.channels.get(0).channel.close();
          node.channels.set(0, register(node.peers, 0));
          sendLater(other);
          simulation.runFor(Duration.ofMillis(random.nextInt(40)));
        }
      }
      case THROWING_HANDLER -> {
        node.channels.get(0).throwsOnce = true;
        nodes.get(other).channels.get(0).send(one, 4, LARGE, 4);
      }
      case CORRUPTION -> {
        simulation.runFor(Duration.ofSeconds(3));
        tap(one).disturb(this::sendCorruptMessage);
      }
      case STALLED_MEMBER -> flood(one, other, other, MAX_UNSENT);
      case STALLED_CLIENT -> flood(one, CLIENT, clientsOf(one).get(0), MAX_CLIENT_UNSENT + LARGE);
    }
  }

  /** No connection may end once the members are back, even one that a wrong name has opened. */
  private void restartWithOutdatedNames(String one, String other) {
    misleadingNames.put(one, other);
    misleadingNames.put(other, List.of("nowhere", one, other).get(random.nextInt(3)));
    for (String name : List.of(one, other)) {
      simulation.node(name).crash(CrashKind.PROCESS_KILL);
      simulation.runFor(Duration.ofMillis(100));
    }
    allHandlers.forEach(handler -> handler.disconnected.clear());
    List.of(one, other).forEach(name -> simulation.node(name).restart());
    settle();
    misleadingNames.clear();
  }

  private TappedTransport tap(String machine) {
    return (TappedTransport) nodes.get(machine).peers.transport();
  }

  /** Only the checksum of this frame is wrong. */
  private void sendCorruptMessage(Connection connection) {
    ByteBuffer frame = ByteBuffer.allocate(Internals.FRAME_HEADER_SIZE + 8);
    frame.putInt(8).putInt(random.nextInt()).put(Internals.MESSAGE_FRAME).putInt(2);
    connection.write(frame.array(), 0, frame.capacity());
    connection.flush();
  }

  /** The reader still sends heartbeats, so only the limit of the queue can end its connection. */
  private void flood(String sender, String machine, String reader, int limit) {
    Node node = nodes.get(sender);
    SequenceCheckingHandler channel = node.channels.get(1);
    simulation.runFor(Duration.ofSeconds(3));
    tap(machine)
        .disturb(connection -> {
          if (connection.remoteAddress().getHostString().equals(sender)) {
            connection.pauseReading();
          }
        });
    boolean isBulk = random.nextBoolean();
    int length = random.nextBoolean() ? LARGE : Internals.MAX_FRAME_BODY / 2;
    LongAccumulator mostUnsent = new LongAccumulator(Math::max, 0);
    node.peers
        .executor()
        .execute(() -> {
          for (long sent = 0; sent < 2L * limit; sent += length) {
            channel.enqueue(reader, isBulk, length);
            node.peers.flush();
            mostUnsent.accumulate(node.peers.unsentBytes(reader, channel.channel));
          }
        });
    simulation.runFor(Duration.ofMillis(300));
    assertThat(channel.disconnected).as("after a flood").contains(reader);
    assertThat(mostUnsent.get()).isBetween(limit - 2L * LARGE, limit + 2L * LARGE);
  }

  private List<String> clientsOf(String member) {
    return nodes.get(member).channels.get(1).connected.keySet().stream()
        .filter(name -> !MEMBERS.contains(name))
        .toList();
  }

  private void check(Fault fault, String one, String other) {
    allHandlers.forEach(handler -> assertThat(handler.violations).as("%s", fault).isEmpty());
    for (String member : MEMBERS) {
      assertThat(clientsOf(member)).as("clients of %s after %s", member, fault).hasSize(1);
      assertThat(nodes.get(member).channels.get(0).connected).hasSize(MEMBERS.size() - 1);
      for (String machine : nodes.keySet()) {
        boolean isClient = machine.equals(CLIENT);
        for (int channel = isClient ? 1 : 0; channel < 2 && !machine.equals(member); channel++) {
          SequenceCheckingHandler own = nodes.get(member).channels.get(channel);
          SequenceCheckingHandler remote = nodes.get(machine).channels.get(channel);
          String name = isClient ? clientsOf(member).get(0) : machine;
          String story =
              "channel %d of %s and %s after %s of %s and %s"
                  .formatted(channel, member, machine, fault, one, other);
          assertThat(remote.connected.get(member))
              .as(story)
              .isEqualTo(nodes.get(member).peers.self());
          assertThat(own.connected).as(story).containsKey(name);
          assertThat(remote.countReceived(member)).as(story).isEqualTo(own.countSent(name));
          assertThat(own.countReceived(name)).as(story).isEqualTo(remote.countSent(member));
          assertThat(nodes.get(member).peers.status(own.channel)).allMatch(PeerStatus::isConnected);
          Set<String> pair = Set.of(member, machine);
          if (!mayDisconnect(fault, one, other, pair, channel)) {
            assertThat(remote.disconnected).as(story).doesNotContain(member);
          } else if (fault == Fault.CORRUPTION && member.equals(one)) {
            assertThat(remote.disconnected).as(story).contains(member);
          }
        }
      }
    }
  }

  private static boolean mayDisconnect(
      Fault fault, String one, String other, Set<String> pair, int channel) {
    return switch (fault) {
      case NONE, HICCUP, OUTDATED_NAMES, SECOND_PROCESS -> false;
      case RESET, HALF_OPEN, PARTITION, ONE_WAY_PARTITION, REMOVAL, STALLED_MEMBER ->
          pair.equals(Set.of(one, other));
      case STALLED_CLIENT -> pair.equals(Set.of(one, CLIENT));
      case KILL, POWER_LOSS, CORRUPTION -> pair.contains(one);
      case NEW_REGISTRATION, THROWING_HANDLER -> pair.contains(one) && channel == 0;
    };
  }
}

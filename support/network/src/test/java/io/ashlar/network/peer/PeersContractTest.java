package io.ashlar.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ashlar.conventions.LogCapture;
import io.ashlar.network.Addresses;
import io.ashlar.network.Cluster;
import io.ashlar.network.Connection;
import io.ashlar.network.Transport;
import io.ashlar.network.generated.SequenceCheckingHandler;
import io.ashlar.network.generated.TappedTransport;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The guarantees of {@link Peers}, which hold over every transport. */
abstract class PeersContractTest {
  private final Map<String, String> addresses = new HashMap<>();
  private final List<Peers> started = new ArrayList<>();
  private final List<SequenceCheckingHandler> protocols = new ArrayList<>();

  /** Returns a new {@code host:port} for a machine. */
  abstract String newAddress(String machine);

  /** Returns a transport on a machine, with a certificate for a name if it uses TLS. */
  abstract Transport newTransport(String machine, String name);

  /** Waits for a condition, and fails if it does not come to hold. */
  abstract void waitUntil(BooleanSupplier condition);

  /** Returns whether the machines reach each other over loopback. */
  abstract boolean isLoopback();

  /** Returns the number of steps of the test with random faults. */
  int steps() {
    return Tier.select(60, 300, 3_000);
  }

  @AfterEach
  void closePeers() {
    started.forEach(Peers::close);
    started.forEach(peers -> peers.transport().close());
    protocols.forEach(protocol -> assertThat(protocol.violations).isEmpty());
  }

  String address(String machine) {
    return addresses.computeIfAbsent(machine, this::newAddress);
  }

  String[] members(String... names) {
    return Stream.of(names).map(name -> name + "=" + address(name)).toArray(String[]::new);
  }

  Peers start(String self, String... names) {
    return start(self, Cluster.of(self, members(names)), UnaryOperator.identity());
  }

  Peers start(String machine, Cluster cluster, UnaryOperator<PeersBuilder> options) {
    return start(
        cluster, newTransport(machine, cluster.isClient() ? machine : cluster.self()), options);
  }

  Peers start(Cluster cluster, Transport transport, UnaryOperator<PeersBuilder> options) {
    PeersBuilder builder =
        Peers.builder(cluster)
            .transport(new TappedTransport(transport))
            .random(new SplittableRandom(started.size()));
    Peers peers = options.apply(builder).build();
    started.add(peers);
    return peers;
  }

  SequenceCheckingHandler record(Peers peers) {
    return record(peers, "test", Audience.MEMBERS);
  }

  SequenceCheckingHandler record(Peers peers, String channel, Audience audience) {
    SequenceCheckingHandler protocol = new SequenceCheckingHandler(peers, channel, audience);
    protocols.add(protocol);
    return protocol;
  }

  void awaitState(Peers peers, String part) {
    waitUntil(() -> peers.describe().contains(part));
  }

  private void awaitState(Peers peers, Channel channel, String part) {
    waitUntil(() -> peers.status(channel).toString().contains(part));
  }

  private static void disturb(Peers peers, Consumer<Connection> fault) {
    ((TappedTransport) peers.transport()).disturb(fault);
  }

  private void settle(Peers peers) {
    Future<?> done = peers.executor().submit(() -> {});
    waitUntil(done::isDone);
  }

  @Test
  void messagesOfEverySizeArriveInOrderOnTheirChannel() {
    Peers ada = start("ada", "ada", "bob");
    Peers bob = start("bob", "ada", "bob");
    SequenceCheckingHandler first = record(ada);
    SequenceCheckingHandler second = record(ada, "other", Audience.MEMBERS);
    SequenceCheckingHandler firstOfBob = record(bob);
    SequenceCheckingHandler secondOfBob = record(bob, "other", Audience.MEMBERS);
    waitUntil(() -> first.isConnectedWith("bob") && secondOfBob.isConnectedWith("ada"));
    int frame = FrameFormat.MAX_BODY;

    first.send("bob", 4, frame, frame + 1, 5, 3 * frame, 1_000_000, 6);
    secondOfBob.send("ada", 7);

    waitUntil(() -> firstOfBob.sizes.size() == 7 && second.sizes.size() == 1);
    assertThat(firstOfBob.sizes).containsExactly(4, frame, frame + 1, 5, 3 * frame, 1_000_000, 6);
    assertThat(first.sizes).isEmpty();
    assertThat(first.connected.get("bob")).isEqualTo(bob.self());
    assertThat(ada.status()).singleElement().matches(PeerStatus::isConnected);
  }

  private enum Step {
    @Weight(2)
    REMOVE_PEER,
    @Weight(4)
    ADD_PEER,
    RESET,
    PAUSE_READING,
    WRITE_GARBAGE,
    @Weight(2)
    REOPEN_CHANNEL,
    @Weight(9)
    NONE
  }

  @Seeds(value = 3, quick = 1)
  @Tag("generated")
  void peersAreAddedAndRemovedUnderFaults(SeededRandom random) {
    List<String> names = List.of("ada", "bob", "cyd", "dan");
    Map<String, Peers> nodes = new TreeMap<>();
    Map<String, SequenceCheckingHandler> channels = new TreeMap<>();
    UnaryOperator<PeersBuilder> impatient = builder -> builder.timeout(Duration.ofSeconds(1));
    for (String name : names) {
      Cluster cluster = Cluster.of(name, members(names.toArray(String[]::new)));
      nodes.put(name, start(name, cluster, impatient));
      channels.put(name, record(nodes.get(name)));
    }
    waitUntil(() -> channels.values().stream().allMatch(each -> each.connected.size() == 3));

    for (int step = 0; step < steps(); step++) {
      int index = random.nextInt(4);
      String name = names.get(index);
      String other = names.get((index + 1 + random.nextInt(3)) % 4);
      Peers peers = nodes.get(name);
      channels.get(name).send(other, 4 + random.nextInt(1 << random.nextInt(19)), 4);
      switch (Choices.sample(random, Step.class)) {
        case REMOVE_PEER -> peers.remove(other);
        case ADD_PEER -> peers.add(other, Addresses.parse(address(other)));
        case RESET -> disturb(peers, Connection::reset);
        case PAUSE_READING -> disturb(peers, Connection::pauseReading);
        case WRITE_GARBAGE -> disturb(peers, connection -> connection.write(new byte[3], 0, 3));
        case REOPEN_CHANNEL -> {
          channels.get(name).channel.close();
          channels.put(name, record(peers));
        }
        case NONE -> {}
      }
      Future<?> pause = peers.executor().schedule(() -> {}, 5, TimeUnit.MILLISECONDS);
      waitUntil(pause::isDone);
    }

    for (String name : names) {
      names.stream()
          .filter(other -> !other.equals(name))
          .forEach(other -> nodes.get(name).add(other, Addresses.parse(address(other))));
      disturb(nodes.get(name), Connection::reset);
      channels.get(name).channel.close();
      settle(nodes.get(name));
    }
    names.forEach(name -> channels.put(name, record(nodes.get(name), "last", Audience.MEMBERS)));
    waitUntil(() -> channels.values().stream().allMatch(each -> each.connected.size() == 3));
    channels.values().forEach(each -> names.forEach(other -> each.send(other, 9)));
    waitUntil(() -> channels.values().stream().allMatch(each -> each.sizes.size() == 3));
  }

  @Test
  void unknownPeerIsRejectedUntilItIsAddedAndAfterItIsRemoved() {
    Peers ada = start("ada", "ada");
    Peers bob = start("bob", "ada", "bob");
    SequenceCheckingHandler channel = record(ada);
    record(bob);
    awaitState(bob, "rejects this node: bob is not among the members that ada knows");

    ada.add("bob", Addresses.parse(address("bob")));
    waitUntil(() -> channel.isConnectedWith("bob"));
    ada.remove("bob");

    waitUntil(channel::isConnectedWith);
    awaitState(bob, "rejects this node");
    assertThat(ada.status()).isEmpty();
  }

  @Test
  void peerOfAnotherClusterIsRejected() {
    Peers ada = start("ada", "ada", "bob");
    start("bob", Cluster.of("bob", members("ada", "bob")).withName("orders"), builder -> builder);

    awaitState(ada, "ada belongs to the cluster default, bob to orders");
  }

  @Test
  void peerWithoutAClusterIdIsAdmittedUntilItHasAnotherOne() {
    Peers ada = start("ada", "ada", "bob");
    ada.setClusterId(1);
    Peers bob = start("bob", "ada", "bob");
    SequenceCheckingHandler channel = record(ada);
    record(bob);
    waitUntil(() -> channel.isConnectedWith("bob"));

    bob.setClusterId(2);

    waitUntil(channel::isConnectedWith);
    awaitState(ada, "ada has the cluster id 0000000000000001, bob has 0000000000000002");
  }

  @Test
  void nodeAtTheAddressOfAnotherMemberIsNamed() {
    start("bob", "ada", "bob");
    Cluster mistaken = Cluster.of("ada", "ada=" + address("ada"), "cyd=" + address("bob"));

    awaitState(start("ada", mistaken, builder -> builder), "ada has dialled cyd and reached bob");
  }

  @Test
  void secondProcessDoesNotEvictALivingMemberAndTakesOverAfterIt() {
    SequenceCheckingHandler ada = record(start("ada", "ada", "bob"));
    Peers first = start("bob", "ada", "bob");
    record(first);
    waitUntil(() -> ada.isConnectedWith("bob"));
    Cluster moved = Cluster.of("bob", "ada=" + address("ada"), "bob=" + address("elsewhere"));

    Peers second = start("elsewhere", moved, builder -> builder);
    record(second);
    awaitState(second, "another process is running as bob");
    assertThat(ada.disconnections).hasValue(0);
    first.close();

    waitUntil(() -> second.self().equals(ada.connected.get("bob")));
  }

  @Test
  void peerThatReadsNothingIsDisconnectedInsteadOfFillingTheHeap() {
    Cluster cluster = Cluster.of("ada", members("ada", "bob"));
    Peers ada =
        start(
            "ada",
            cluster,
            builder -> builder.maxUnsentBytes(1 << 16).timeout(Duration.ofHours(1)));
    Peers bob = start("bob", "ada", "bob");
    SequenceCheckingHandler channel = record(ada);
    record(bob);
    waitUntil(() -> channel.isConnectedWith("bob"));
    disturb(bob, Connection::pauseReading);
    settle(bob);

    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      channel.send("bob", IntStream.generate(() -> 1 << 20).limit(24).toArray());

      waitUntil(() -> channel.disconnections.get() > 0);
      assertThat(log.messages()).anyMatch(line -> line.contains("reads too slowly"));
    }
  }

  @Test
  void batchThatExceedsTheQueueIsOfferedToThePeerBeforeItsFlush() {
    Cluster cluster = Cluster.of("ada", members("ada", "bob"));
    SequenceCheckingHandler ada =
        record(start("ada", cluster, builder -> builder.maxUnsentBytes(1 << 16)));
    SequenceCheckingHandler bob = record(start("bob", "ada", "bob"));
    waitUntil(() -> ada.isConnectedWith("bob"));

    ada.send("bob", IntStream.generate(() -> 1_000).limit(90).toArray());

    waitUntil(() -> bob.sizes.size() == 90);
    assertThat(ada.disconnections).hasValue(0);
  }

  @Test
  void bulkMessagesDoNotDelayOthers() {
    Peers ada = start("ada", "ada", "bob");
    SequenceCheckingHandler channel = record(ada);
    List<Integer> sizes = new CopyOnWriteArrayList<>();
    start("bob", "ada", "bob")
        .register("test", Audience.MEMBERS, (peer, message) -> sizes.add(message.remaining()));
    waitUntil(() -> channel.isConnectedWith("bob"));
    AtomicLong unsent = new AtomicLong();

    ada.executor()
        .execute(() -> {
          ada.sendBulk("bob", channel.channel, ByteBuffer.allocate(4 << 20));
          ada.sendBulk("bob", channel.channel, ByteBuffer.allocateDirect(2));
          ada.send("bob", channel.channel, ByteBuffer.allocate(0));
          unsent.set(ada.unsentBytes("bob", channel.channel));
          ada.flush();
        });

    waitUntil(() -> sizes.size() == 3);
    assertThat(sizes).containsExactly(0, 4 << 20, 2);
    assertThat(unsent).hasValueGreaterThan(4 << 20);
  }

  @Test
  void channelConnectsOnceItsHandlerAdmitsThePeer() {
    Peers ada = start("ada", "ada", "bob");
    Peers bob = start("bob", "ada", "bob");
    AtomicInteger version = new AtomicInteger(1);
    Channel offering =
        bob.register(
            "test",
            Audience.MEMBERS,
            new PeerHandler() {
              @Override
              public byte[] handshake(PeerId peer) {
                return new byte[] {(byte) version.get()};
              }

              @Override
              public void onMessage(PeerId peer, ByteBuffer message) {}
            });
    awaitState(bob, offering, "has not opened the channel test");

    ada.register(
        "test",
        Audience.MEMBERS,
        new PeerHandler() {
          @Override
          public void admit(PeerId peer, byte[] handshake, Admission admission) {
            ada.executor()
                .execute(handshake[0] == 2 ? admission::accept : () -> admission.reject("too old"));
          }

          @Override
          public void onMessage(PeerId peer, ByteBuffer message) {}
        });
    awaitState(bob, offering, "rejects this node on the channel test: too old");
    version.set(2);

    awaitState(bob, offering, "is connected");
  }

  @Test
  void closedChannelDoesNotDisturbAnother() {
    Peers ada = start("ada", "ada", "bob");
    Peers bob = start("bob", "ada", "bob");
    SequenceCheckingHandler closing = record(ada);
    SequenceCheckingHandler staying = record(ada, "other", Audience.MEMBERS);
    SequenceCheckingHandler remote = record(bob);
    record(bob, "other", Audience.MEMBERS);
    waitUntil(() -> closing.isConnectedWith("bob") && staying.isConnectedWith("bob"));

    closing.channel.close();
    waitUntil(() -> remote.disconnections.get() == 1);
    record(ada);

    waitUntil(() -> remote.isConnectedWith("ada"));
    assertThat(staying.disconnections).hasValue(0);
  }

  @Test
  void handlerThatThrowsEndsItsChannelWhichIsOpenedAgain() {
    SequenceCheckingHandler ada = record(start("ada", "ada", "bob"));
    start("bob", "ada", "bob")
        .register(
            "test",
            Audience.MEMBERS,
            (peer, message) -> {
              throw new AssertionError("broken");
            });
    waitUntil(() -> ada.isConnectedWith("bob"));

    try (LogCapture log = LogCapture.of(Peers.class).quiet().level(Level.WARN)) {
      ada.send("bob", 4);

      waitUntil(() -> ada.disconnections.get() == 1 && ada.isConnectedWith("bob"));
      assertThat(log.messages()).anyMatch(line -> line.contains("AssertionError: broken"));
    }
  }

  @Test
  void clientIsConfinedToTheChannelsForClients() {
    Peers ada = start("ada", "ada");
    SequenceCheckingHandler internal = record(ada);
    Peers client = start("app", Cluster.ofClient(members("ada")), builder -> builder);
    awaitState(client, "has no channel for clients. It may still be starting");

    SequenceCheckingHandler served = record(ada, "public", Audience.CLIENTS);
    record(ada, "admin", Audience.ADMINISTRATORS);
    SequenceCheckingHandler forbidden = record(client);
    SequenceCheckingHandler allowed = record(client, "public", Audience.CLIENTS);
    SequenceCheckingHandler admin = record(client, "admin", Audience.ADMINISTRATORS);
    waitUntil(() -> served.connected.size() == 1 && allowed.isConnectedWith("ada"));
    PeerId caller = served.connected.values().iterator().next();
    served.send(caller.name(), 8);

    waitUntil(() -> allowed.sizes.size() == 1);
    awaitState(client, forbidden.channel, "the channel is for members only");
    awaitState(client, admin.channel, isLoopback() ? "is connected" : "needs a listed certificate");
    assertThat(caller.isClient()).isTrue();
    assertThat(internal.connected).isEmpty();
    Future<Boolean> tooLong =
        client
            .executor()
            .submit(() -> client.send("ada", allowed.channel, ByteBuffer.allocate(2 << 20)));
    waitUntil(tooLong::isDone);
    assertThatThrownBy(tooLong::get).hasMessageContaining("exceeds the maximum of 1048576");
  }
}

package io.ashlar.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ashlar.network.Cluster;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.simulation.CrashKind;
import io.ashlar.testkit.simulation.Simulation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a client finds its cluster and stays with it, in virtual time. */
class ClusterClientTest {
  private static final String SERVICE = "orders";
  private static final ClusterView THREE_MEMBERS =
      new ClusterView(7, 1, Map.of("ada", "ada:7000", "bob", "bob:7000", "cyd", "cyd:7000"));

  private final Simulation simulation = Simulation.of(1);
  private final Map<String, Peers> machines = new HashMap<>();
  private final Set<String> connected = new TreeSet<>();
  private final Set<String> everConnected = new TreeSet<>();
  private final Set<String> everDisconnected = new TreeSet<>();
  private final Map<String, String> misleadingNames = new TreeMap<>();

  private Peers start(String machine, Cluster cluster, PeerHandler handler) {
    simulation.addNode(
        machine,
        node -> {
          Peers peers =
              Peers.builder(cluster)
                  .discover(SERVICE)
                  .transport(SimulatedTransport.of(node, misleadingNames))
                  .random(node.random())
                  .build();
          peers.register(SERVICE, Audience.CLIENTS, handler);
          machines.put(machine, peers);
        });
    settle();
    return machines.get(machine);
  }

  private void serve(String machine, String name, ClusterView view) {
    start(machine, Cluster.of(name, name + "=" + machine + ":7000"), (peer, message) -> {});
    advertise(machine, view);
  }

  private void advertise(String machine, ClusterView view) {
    machines.get(machine).advertise(SERVICE, view);
    settle();
  }

  private Peers connect(Cluster seeds) {
    return start(
        "app",
        seeds,
        new PeerHandler() {
          @Override
          public void onConnected(PeerId peer) {
            connected.add(peer.name());
            everConnected.add(peer.name());
          }

          @Override
          public void onMessage(PeerId peer, ByteBuffer message) {}

          @Override
          public void onDisconnected(PeerId peer) {
            connected.remove(peer.name());
            everDisconnected.add(peer.name());
          }
        });
  }

  private void kill(String machine) {
    simulation.node(machine).crash(CrashKind.PROCESS_KILL);
    settle();
  }

  private void settle() {
    simulation.runFor(Duration.ofSeconds(5));
  }

  private static ClusterView clusterWithId(long id) {
    return new ClusterView(id, 1, Map.of());
  }

  /** The seeds restart, join clusters and leave them at random. */
  @Seeds(value = 60, quick = 6)
  @Tag("generated")
  void clientStaysWithItsClusterWhateverItsSeedsDo(SeededRandom random) {
    List<String> seeds = List.of("one", "two", "three").subList(0, 1 + random.nextInt(3));
    Map<String, Long> ids = new TreeMap<>();
    for (String seed : seeds) {
      ids.put(seed, random.nextInt(4) == 0 ? 8L : 7L);
      serve(seed, seed, clusterWithId(ids.get(seed)));
    }
    Cluster plain = Cluster.ofClient(String.join(":7000,", seeds) + ":7000");
    Cluster options =
        List.of(plain, plain.withExpectedId(8), plain.withFollowReplacement())
            .get(random.nextInt(3));
    connect(options);
    long own = options.expectedId();

    for (int step = 0; step < 30; step++) {
      List<Long> offered = ids.values().stream().filter(id -> id != 0).toList();
      boolean isReplaced =
          options.followsReplacement()
              && !offered.contains(own)
              && 2 * offered.size() > seeds.size();
      if ((own == 0 || isReplaced) && Set.copyOf(offered).size() == 1) {
        own = offered.get(0);
      }
      long expected = own;
      assertThat(connected)
          .as("the seeds have %s, and the client belongs to %s", ids, own)
          .containsExactlyInAnyOrderElementsOf(
              seeds.stream().filter(seed -> expected != 0 && ids.get(seed) == expected).toList());
      assertThat(everConnected).as("connected in between").isSubsetOf(connected);
      everConnected.clear();

      String seed = seeds.get(random.nextInt(seeds.size()));
      ids.put(seed, List.of(0L, 7L, 8L).get(random.nextInt(3)));
      if (!simulation.node(seed).isUp()) {
        simulation.node(seed).restart();
        waitUntilUp(seed);
      }
      if (ids.get(seed) == 0) {
        kill(seed);
      } else {
        advertise(seed, clusterWithId(ids.get(seed)));
      }
    }
  }

  /** The one seed names two more members. Their machines change clusters at random. */
  @Seeds(value = 10, quick = 3)
  @Tag("generated")
  void clientUsesADiscoveredAddressOnlyWhileItBelongsToItsCluster(SeededRandom random) {
    Map<String, String> members =
        Map.of("one", "one:7000", "two", "two:7000", "three", "three:7000");
    Map<String, Long> ids = new TreeMap<>();
    for (String name : new TreeSet<>(members.keySet())) {
      ids.put(name, name.equals("one") || random.nextBoolean() ? 7L : 8L);
      serve(name, name, new ClusterView(ids.get(name), ids.get(name), members));
    }
    connect(Cluster.ofClient("one:7000"));

    for (int step = 0; step < 10; step++) {
      assertThat(connected)
          .as("the members have %s", ids)
          .containsExactlyElementsOf(
              ids.keySet().stream().filter(name -> ids.get(name) == 7).toList());
      assertThat(everConnected).as("connected in between").isSubsetOf(connected);
      everConnected.clear();

      String name = random.nextBoolean() ? "two" : "three";
      ids.put(name, random.nextBoolean() ? 7L : 8L);
      advertise(name, new ClusterView(ids.get(name), ids.get(name), members));
    }
  }

  /**
   * Members restart while their names lead to other members, to another cluster or nowhere. The
   * client's seeds are those names, or a load balancer.
   */
  @Seeds(value = 40, quick = 6)
  @Tag("generated")
  void clientFindsEachMemberOnceItsNameIsRightAndEndsNoRouteMeanwhile(SeededRandom random) {
    List<String> names = List.of("ada", "bob", "cyd");
    names.forEach(name -> serve(name, name, THREE_MEMBERS));
    serve("stranger", "cyd", clusterWithId(8));
    misleadingNames.put("balancer", "ada");
    List<String> seeds =
        List.of("balancer:7000", "bob:7000,cyd:7000", "ada=ada:7000,bob=bob:7000,cyd=cyd:7000");
    Peers client = connect(Cluster.ofClient(seeds.get(random.nextInt(seeds.size()))));
    List<String> targets = List.of("ada", "bob", "cyd", "stranger", "nowhere");

    for (int step = 0; step < 10; step++) {
      List<String> restarted = names.stream().filter(name -> random.nextBoolean()).toList();
      for (String name : restarted) {
        misleadingNames.put(name, targets.get(random.nextInt(targets.size())));
        kill(name);
      }
      misleadingNames.put("balancer", names.get(random.nextInt(names.size())));
      everDisconnected.clear();
      for (String name : restarted) {
        simulation.node(name).restart();
        waitUntilUp(name);
        advertise(name, THREE_MEMBERS);
      }
      String story = "after the names %s".formatted(misleadingNames);
      for (String name : restarted) {
        misleadingNames.remove(name);
        settle();
        assertThat(connected).as(story).contains(name);
      }

      assertThat(everDisconnected).as(story).isEmpty();
      assertThat(client.status())
          .filteredOn(PeerStatus::isConnected)
          .map(PeerStatus::name)
          .isEqualTo(names);
    }
  }

  @Test
  void routeThroughTheNameOfARemovedMemberStaysOpen() {
    ClusterView withoutCyd = new ClusterView(7, 2, Map.of("ada", "ada:7000", "bob", "bob:7000"));
    serve("ada", "ada", THREE_MEMBERS);
    serve("bob", "bob", withoutCyd);
    misleadingNames.put("bob", "nowhere");
    misleadingNames.put("cyd", "bob");
    connect(Cluster.ofClient("ada:7000"));

    advertise("ada", withoutCyd);

    assertThat(connected).containsExactly("ada", "bob");
    assertThat(everDisconnected).isEmpty();
  }

  @Test
  void statusNamesTheMemberWhoseAddressLeadsToAnother() {
    List.of("ada", "bob").forEach(name -> serve(name, name, THREE_MEMBERS));
    misleadingNames.put("bob", "nowhere");
    misleadingNames.put("cyd", "bob");

    Peers client = connect(Cluster.ofClient("ada:7000"));

    assertThat(client.status())
        .map(PeerStatus::toString)
        .containsExactly(
            "ada (ada:7000) is connected",
            "bob (cyd:7000) is connected",
            "cyd (cyd:7000) is missing: its address has led to bob");
  }

  private void waitUntilUp(String machine) {
    Peers before = machines.get(machine);
    simulation.runUntil(() -> machines.get(machine) != before, Duration.ofMinutes(1));
  }

  @Test
  void oneUnnamedSeedLeadsToAllMembersAndToTheirNewAddresses() {
    ClusterView first = new ClusterView(7, 1, Map.of("ada", "hidden:7000", "bob", "old:7000"));
    serve("service", "ada", first);
    serve("old", "bob", first);
    Peers client = connect(Cluster.ofClient("service:7000"));
    assertThat(connected).containsExactly("ada", "bob");

    kill("old");
    ClusterView second = new ClusterView(7, 2, Map.of("ada", "hidden:7000", "bob", "new:7000"));
    serve("new", "bob", second);
    advertise("service", second);

    assertThat(client.status())
        .map(PeerStatus::toString)
        .containsExactly("ada (service:7000) is connected", "bob (new:7000) is connected");
  }

  @Test
  void seedsThatDisagreeAreAConflictUntilTheStrayNodeStops() {
    serve("one", "ada", clusterWithId(7));
    serve("two", "bob", clusterWithId(8));

    Peers client = connect(Cluster.ofClient("one:7000,two:7000"));

    assertThat(client.conflict().orElseThrow()).contains("different clusters");
    assertThat(connected).isEmpty();
    kill("two");
    assertThat(client.conflict()).isEmpty();
    assertThat(connected).containsExactly("ada");
  }

  @Test
  void strayNodeIsNotUsedEvenWhileTheExpectedClusterIsDown() {
    serve("one", "ada", clusterWithId(7));
    serve("two", "ada", clusterWithId(8));
    Peers client = connect(Cluster.ofClient("one:7000,two:7000").withExpectedId(8));
    assertThat(client.describe()).contains("ada (two:7000) is connected");

    kill("two");

    assertThat(connected).isEmpty();
    assertThat(client.describe()).contains("it has the cluster id 0000000000000007");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacementIsFollowedOnlyOnRequest(boolean follows) {
    serve("one", "ada", clusterWithId(7));
    Cluster seeds = Cluster.ofClient("one:7000");
    Peers client = connect(follows ? seeds.withFollowReplacement() : seeds);

    advertise("one", ClusterView.NONE);
    assertThat(connected).isEmpty();
    advertise("one", clusterWithId(8));

    assertThat(connected.contains("ada")).isEqualTo(follows);
    assertThat(client.conflict().isEmpty()).isEqualTo(follows);
  }

  @Test
  void contradictoryOptionsAreRejected() {
    Cluster seeds = Cluster.ofClient("one:7000");

    assertThatIllegalArgumentException().isThrownBy(() -> seeds.withExpectedId(0));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> seeds.withExpectedId(7).withFollowReplacement());
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Cluster.of("ada", "ada=one:7000").withBootstrap().withExpectedId(7));
    assertThatIllegalArgumentException().isThrownBy(() -> Cluster.parseMember("one:7000"));
    assertThatIllegalStateException().isThrownBy(() -> connect(seeds).remove("ada"));
  }

  /** If the client ignored the id, it would send its messages to any cluster. */
  @Test
  void expectedIdWithoutDiscoveryIsRejected() {
    Cluster seeds = Cluster.ofClient("one:7000").withExpectedId(7);

    assertThatIllegalArgumentException()
        .isThrownBy(() -> Peers.open(seeds))
        .withMessageContaining("discover");
  }
}

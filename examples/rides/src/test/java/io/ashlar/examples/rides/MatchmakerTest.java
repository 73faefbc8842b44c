package io.ashlar.examples.rides;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.rides.Dispatch.Decision;
import io.ashlar.examples.rides.Dispatch.Request;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.testkit.process.FreePorts;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two nodes compete for the only driver. The ledger is a Raft group of one member. */
@Timeout(180)
class MatchmakerTest {
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final int DRIVER = 7;

  private final MapStateMachine state = new MapStateMachine();
  private final RaftNode raft =
      RaftNode.builder(Cluster.of("a", "a=localhost:" + FreePorts.next()))
          .inMemory()
          .stateMachine(state)
          .timeout(LONG)
          .build();
  private final ReplicatedMap ledger = ReplicatedMap.of(raft.client());
  private final Phones accepts = (driver, token) -> Phones.Reply.ACCEPTED;
  private long now = 1_000_000;
  private final InstantSource clock = () -> Instant.ofEpochMilli(now);

  @AfterEach
  void close() {
    ledger.close();
    raft.close();
  }

  /** Returns a node to which the driver has reported for a whole round. */
  private Matchmaker node(ReplicatedMap map, Phones phones) {
    Locations locations = new Locations(new S2Index(), clock);
    for (long time : List.of(now - Locations.ROUND_MILLIS, now)) {
      now = time;
      locations.update(List.of(new Locations.Position(DRIVER, Fleet.CENTER, now, true)));
    }
    return new Matchmaker(map, locations, new Prices(locations, clock), phones, LONG, clock);
  }

  private Request request(long id) {
    return new Request(id, now, Fleet.CENTER);
  }

  @Test
  void nodeThatWakesUpWithoutItsLeaseCannotAssignTheDriver() {
    ReplicatedMap leases = ReplicatedMap.of(raft.client());
    ReplicatedMap withOwnLeases =
        (ReplicatedMap)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ReplicatedMap.class},
                (proxy, method, args) ->
                    method.invoke(method.getName().equals("lock") ? leases : ledger, args));
    List<Decision> meanwhile = new ArrayList<>();
    Matchmaker sleeper =
        node(
            withOwnLeases,
            (driver, token) -> {
              leases.close(); // as if the lease expired while the node is suspended
              ledger.lock("driver/" + driver, LONG).acquire().join().release();
              meanwhile.add(node(ledger, accepts).request(request(2)));
              return Phones.Reply.ACCEPTED;
            });

    Decision late = sleeper.request(request(1));

    assertThat(meanwhile).extracting(Decision::driver).containsExactly(DRIVER);
    assertThat(late.isRide()).isFalse();
    assertThat(sleeper.fenced()).isEqualTo(1);
  }

  @Test
  void driverWithAnOpenOfferGetsNoSecondOne() {
    List<Decision> meanwhile = new ArrayList<>();
    Phones slow =
        (driver, token) -> {
          meanwhile.add(node(ledger, accepts).request(request(2)));
          return Phones.Reply.ACCEPTED;
        };

    assertThat(node(ledger, slow).request(request(1)).driver()).isEqualTo(DRIVER);
    assertThat(meanwhile).extracting(Decision::isRide).containsExactly(false);
  }

  @Test
  void repeatedCallsChangeNothing() {
    Decision first = node(ledger, accepts).request(request(1));
    Decision none = node(ledger, accepts).request(request(2));
    Matchmaker other = node(ledger, accepts);
    other.finish(first);

    assertThat(other.request(request(1))).isEqualTo(first);
    assertThat(other.request(request(2))).isEqualTo(none).matches(decision -> !decision.isRide());
    assertThat(other.request(request(3)).driver()).isEqualTo(DRIVER);
    other.finish(first);
    assertThat(node(ledger, accepts).request(request(4)).isRide()).isFalse();
  }

  @Test
  void decisionIsRemovedOnlyAfterItsRequestHasExpired() {
    Matchmaker node = node(ledger, (driver, token) -> Phones.Reply.DECLINED);
    Request request = request(1);
    node.request(request);

    now += 300_001;
    node.removeOldDecisions();
    assertThat(ledger.list(Matchmaker.DECISIONS).entries()).hasSize(1);
    assertThatThrownBy(() -> node.request(request)).hasMessageContaining("five minutes");
    assertThatThrownBy(() -> node.request(request(2)))
        .hasMessageContaining("does not know all drivers");

    now += 300_000;
    node.removeOldDecisions();
    assertThat(ledger.list(Matchmaker.DECISIONS).entries()).isEmpty();
  }

  @Test
  void phoneRejectsAnOfferWithAnOlderToken() {
    Fleet fleet = new Fleet(10, Duration.ZERO);

    assertThat(fleet.offer(DRIVER, 9)).isNotEqualTo(Phones.Reply.STALE);
    assertThat(fleet.offer(DRIVER, 8)).isEqualTo(Phones.Reply.STALE);

    fleet.pickUp(DRIVER);
    fleet.pickUp(DRIVER);
    assertThat(fleet.doubleBookings()).as("the checker notices two rides").isEqualTo(1);
  }
}

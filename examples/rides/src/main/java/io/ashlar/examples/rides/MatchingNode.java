package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.network.Cluster;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.RaftNode;
import io.ashlar.raft.map.KeyValue;
import io.ashlar.raft.map.Listing;
import io.ashlar.raft.map.MapStateMachine;
import io.ashlar.raft.map.ReplicatedMap;
import io.ashlar.raft.map.Watch;
import io.ashlar.raft.map.WatchEvent;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.StatusCode;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One of three identical nodes. Each has all positions, and a replica of the ledger of rides. */
final class MatchingNode implements Node, Dispatch {
  private static final Logger LOG = LoggerFactory.getLogger(MatchingNode.class);
  private static final int NEAREST_DRIVERS = 5;
  private static final double MIN_VIEW_METRES = 500;

  private final GeoIndex.Kind kind;
  private final Locations locations;
  private final Prices prices;
  private final RaftNode raft;
  private final ReplicatedMap ledger;
  private final RpcClient phones;
  private final Matchmaker matchmaker;
  private final RpcServer server;
  private final ExecutorService matching = Executors.newFixedThreadPool(64);
  private final ScheduledExecutorService background = Executors.newScheduledThreadPool(2);

  MatchingNode(Settings settings) {
    InstantSource clock = InstantSource.system();
    kind = settings.choice("INDEX", GeoIndex.Kind.S2);
    locations = new Locations(kind.create(), clock);
    prices = new Prices(locations, clock);
    Cluster cluster =
        Cluster.of(settings.text("NODE"), settings.text("MEMBERS"))
            .withBootstrap()
            .withDirectory(settings.directory());
    MapStateMachine state = new MapStateMachine();
    raft = RaftNode.builder(cluster).stateMachine(state).timeout(settings.timeout()).build();
    ledger = ReplicatedMap.of(raft.client());
    phones =
        RpcClient.builder()
            .address("127.0.0.1", settings.number("PHONES_PORT", 8407, 65_535))
            .timeout(Duration.ofMinutes(1))
            .build();
    Duration lease = settings.seconds("LEASE_SECONDS", 3);
    matchmaker =
        new Matchmaker(ledger, locations, prices, phones.service(Phones.class), lease, clock);
    server =
        RpcServer.builder()
            .listenAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), settings.port(8401)))
            .service(Dispatch.class, this)
            // A search takes less time than a hand-off to another thread.
            .nonBlocking()
            .drainTime(Duration.ofSeconds(1))
            .build();
    Object unused = background.scheduleWithFixedDelay(this::followDemand, 0, 1, TimeUnit.SECONDS);
    unused = background.scheduleWithFixedDelay(this::cleanUp, 1, 1, TimeUnit.MINUTES);
  }

  /**
   * Every node counts the requests of all nodes, so that their prices agree. After a start or a
   * failure, it begins with the requests that the ledger already has.
   */
  private void followDemand() {
    try {
      Listing past = ledger.list(Matchmaker.DECISIONS);
      prices.clear();
      past.entries().forEach(this::countRequest);
      try (Watch watch = ledger.watch(Matchmaker.DECISIONS, past.revision())) {
        while (!background.isShutdown()) {
          for (WatchEvent event : watch.next(Duration.ofSeconds(1))) {
            if (!event.isDeletion()) {
              countRequest(event.entry());
            }
          }
        }
      }
    } catch (RuntimeException e) {
      LOG.info("prices do not follow the demand for now: {}", e.toString());
    }
  }

  private void countRequest(KeyValue decision) {
    prices.recordRequest(Matchmaker.decode(decision.value()).request());
  }

  private void cleanUp() {
    LOG.info("{} drivers are online", locations.removeOffline());
    prices.removeQuietCells();
    try {
      if (raft.leadership().token().isPresent()) {
        matchmaker.removeOldDecisions();
      }
    } catch (RaftException e) {
      LOG.warn("old decisions stay for another minute: {}", e.toString());
    }
  }

  @Override
  public CompletableFuture<Integer> report(List<Locations.Position> positions) {
    return CompletableFuture.completedFuture(locations.update(positions));
  }

  @Override
  public CompletableFuture<List<Locations.Nearby>> nearest(Place place) {
    return CompletableFuture.completedFuture(locations.nearest(place, NEAREST_DRIVERS));
  }

  @Override
  public CompletableFuture<Decision> request(Request request) {
    return withLedger(() -> matchmaker.request(request));
  }

  @Override
  public CompletableFuture<Void> finish(Decision ride) {
    return withLedger(() -> matchmaker.finish(ride)).thenRun(() -> {});
  }

  /**
   * Runs blocking work outside the event loop, and outside the deadline of the call: an accepted
   * offer is recorded even if the rider has to ask again.
   */
  private <T> CompletableFuture<T> withLedger(Supplier<T> work) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return work.get();
          } catch (RaftException e) {
            // The client then tries another node.
            throw new RpcException(StatusCode.UNAVAILABLE, e.getMessage());
          }
        },
        matching);
  }

  @Override
  public CompletableFuture<View> view(Place place) {
    List<Locations.Nearby> nearest = locations.nearest(place, NEAREST_DRIVERS);
    double metres =
        nearest.stream().mapToDouble(Locations.Nearby::metres).reduce(MIN_VIEW_METRES, Math::max);
    return CompletableFuture.completedFuture(
        new View(
            kind.name(), place, metres, locations.cells(place, metres), nearest, prices.surges()));
  }

  @Override
  public long fenced() {
    return matchmaker.fenced();
  }

  @Override
  public int openOffers() {
    return matchmaker.openOffers();
  }

  @Override
  public void close() {
    background.shutdownNow();
    server.close();
    matching.shutdownNow();
    phones.close();
    ledger.close();
    raft.close();
  }
}

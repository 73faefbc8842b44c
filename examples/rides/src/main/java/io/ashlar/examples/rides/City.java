package io.ashlar.examples.rides;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointSource;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcClientBuilder;
import io.ashlar.rpc.RpcServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three matching nodes with one kind of index each, and the drivers and riders that use them. */
final class City implements Node {
  static final List<String> NAMES = List.of("n1", "n2", "n3");

  /**
   * One port for the web page, an RPC port and a Raft port for each node, and one for the phones.
   */
  static final int PORTS = 8;

  /** The interval at which each driver reports its position. */
  private static final long REPORT_MILLIS = 4_000;

  private static final int REPORTS_PER_BATCH = 100;
  private static final int MAX_BATCHES_IN_FLIGHT = 250;

  final Fleet fleet;
  final Riders riders;
  final List<Dispatch> nodes = new ArrayList<>();
  final int port;

  private final List<RpcClient> clients = new ArrayList<>();

  /** For each node, limits the batches of reports that it has not acknowledged yet. */
  private final List<Semaphore> windows = new ArrayList<>();

  private final RpcServer phones;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  City(Launcher launcher, Settings settings) {
    port = settings.freePorts(8400, PORTS);
    String members =
        IntStream.range(0, NAMES.size())
            .mapToObj(i -> NAMES.get(i) + "=127.0.0.1:" + (port + 4 + i))
            .collect(Collectors.joining(","));
    List<Endpoint> endpoints = new ArrayList<>();
    for (int i = 0; i < NAMES.size(); i++) {
      endpoints.add(Endpoint.of(NAMES.get(i), "127.0.0.1", port + 1 + i));
      Settings own =
          settings
              .with("MEMBERS", members)
              .with("PORT", port + 1 + i)
              .with("PHONES_PORT", port + 7)
              .with("INDEX", settings.choice("INDEX", List.of(GeoIndex.Kind.values()).get(i)));
      launcher.start(NAMES.get(i), MatchingNode.class, own);
    }
    fleet =
        new Fleet(
            settings.number("DRIVERS", 100_000, 1_000_000), settings.seconds("THINK_SECONDS", 0.2));
    phones =
        RpcServer.builder()
            .listenAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + 7))
            .service(Phones.class, fleet)
            .build();
    launcher.awaitReady();
    for (Endpoint endpoint : endpoints) {
      nodes.add(connect(RpcClient.builder().nonBlocking(), List.of(endpoint), settings.timeout()));
      windows.add(new Semaphore(MAX_BATCHES_IN_FLIGHT));
    }
    // A rider does not wait long for one node, because another one may be available.
    Duration attemptTimeout = settings.seconds("RETRY_SECONDS", 2);
    riders =
        new Riders(
            connect(RpcClient.builder(), endpoints, attemptTimeout),
            fleet,
            settings.seconds("TRIP_SECONDS", 30));

    // The nodes learn all positions before the first request, in batches that are much larger.
    for (int sent = 0; sent < fleet.size(); sent += 25 * REPORTS_PER_BATCH) {
      reportToAll(25 * REPORTS_PER_BATCH).join();
    }
    int batch = Math.min(REPORTS_PER_BATCH, fleet.size());
    long periodMicros = 1_000 * REPORT_MILLIS * batch / fleet.size();
    Object unused =
        timer.scheduleAtFixedRate(() -> report(batch), 0, periodMicros, TimeUnit.MICROSECONDS);
    unused = timer.scheduleWithFixedDelay(this::hail, 100, 100, TimeUnit.MILLISECONDS);
  }

  private Dispatch connect(RpcClientBuilder builder, List<Endpoint> endpoints, Duration timeout) {
    EndpointSource source = EndpointSource.fixed(endpoints.toArray(Endpoint[]::new));
    RpcClient client = builder.source(source).timeout(timeout).build();
    clients.add(client);
    return client.service(Dispatch.class);
  }

  /** Sends some reports to all nodes. The future completes when all have applied them. */
  CompletableFuture<Void> reportToAll(int count) {
    List<Locations.Position> batch = fleet.nextReports(count);
    return CompletableFuture.allOf(
        nodes.stream().map(node -> node.report(batch)).toArray(CompletableFuture<?>[]::new));
  }

  /** A node that falls behind misses batches: the next position replaces a lost one anyway. */
  private void report(int count) {
    List<Locations.Position> batch = fleet.nextReports(count);
    for (int i = 0; i < nodes.size(); i++) {
      Semaphore window = windows.get(i);
      if (window.tryAcquire()) {
        Object _ = nodes.get(i).report(batch).whenComplete((ok, failure) -> window.release());
      }
    }
  }

  /** The usual demand: ten requests per second. */
  private void hail() {
    if (riders.waiting() < 1_000) {
      Object _ = riders.hail(fleet.randomPlace());
    }
  }

  /** Ends a concert in the center, and returns the decisions of its visitors. */
  List<CompletableFuture<Dispatch.Decision>> endConcert(int visitors) {
    Place venue = Fleet.CENTER.moved(-1_000, 0);
    return Stream.generate(() -> riders.hail(venue)).limit(visitors).toList();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    riders.close();
    clients.forEach(RpcClient::close);
    phones.close();
  }
}

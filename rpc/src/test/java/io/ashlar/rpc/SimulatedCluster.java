package io.ashlar.rpc;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.EndpointFeed;
import io.ashlar.loadbalancer.policy.Policies;
import io.ashlar.network.Transport;
import io.ashlar.network.simulation.SimulatedTransport;
import io.ashlar.resilience.Deadline;
import io.ashlar.testkit.simulation.SimulatedNode;
import io.ashlar.testkit.simulation.Simulation;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Servers and one client in virtual time, which a test starts, calls and disturbs step by step. */
final class SimulatedCluster {
  static final int PORT = 7000;

  interface Store {
    @Idempotent
    CompletableFuture<String> read(int key);

    CompletableFuture<String> write(int key);
  }

  final Simulation simulation;
  final Map<String, Integer> executions = new TreeMap<>();
  final Map<String, Integer> delayMillis = new TreeMap<>();
  private final EndpointFeed feed = new EndpointFeed(List.of());
  final List<CompletableFuture<String>> calls = new ArrayList<>();
  UnaryOperator<RpcServerBuilder> serverOptions = options -> options;
  RpcClient client;
  final List<Duration> connects = new ArrayList<>();
  SimulatedNode clientNode;

  SimulatedCluster() {
    this(7);
  }

  SimulatedCluster(long seed) {
    simulation = Simulation.of(seed);
  }

  void startServer(String name) {
    simulation.addNode(
        name,
        node -> {
          Store store =
              new Store() {
                @Override
                public CompletableFuture<String> read(int key) {
                  executions.merge(name, 1, Integer::sum);
                  CompletableFuture<String> response = new CompletableFuture<>();
                  node.executor()
                      .schedule(
                          () -> response.complete(name),
                          delayMillis.getOrDefault(name, 1),
                          TimeUnit.MILLISECONDS);
                  return response;
                }

                @Override
                public CompletableFuture<String> write(int key) {
                  return read(key);
                }
              };
          serverOptions
              .apply(RpcServer.builder())
              .transport(SimulatedTransport.of(node))
              .listenAddress(InetSocketAddress.createUnresolved(name, PORT))
              .ticker(node.clock().ticker())
              .executor(node.executor())
              .service(Store.class, store)
              .build();
        });
  }

  void startClient(UnaryOperator<RpcClientBuilder> options) {
    clientNode =
        simulation.addNode(
            "client",
            node ->
                client =
                    options
                        .apply(
                            RpcClient.builder()
                                .transport(observed(SimulatedTransport.of(node)))
                                .source(feed)
                                .balancing(balancer -> balancer.policy(Policies.roundRobin()))
                                .ticker(node.clock().ticker())
                                .random(node.random())
                                .executor(node.executor()))
                        .build());
  }

  /** Notes when the client opens connections. */
  Transport observed(Transport transport) {
    return (Transport)
        Proxy.newProxyInstance(
            Transport.class.getClassLoader(),
            new Class<?>[] {Transport.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("connect")) {
                connects.add(simulation.elapsed());
              }
              return method.invoke(transport, arguments);
            });
  }

  void publish(String... names) {
    List<Endpoint> endpoints = new ArrayList<>();
    for (String name : names) {
      endpoints.add(Endpoint.of(name, name, PORT));
    }
    clientNode.executor().execute(() -> feed.publish(endpoints));
  }

  /** Makes a call every 10 milliseconds. */
  void callFor(Duration time, boolean idempotent) {
    Store store = client.service(Store.class);
    for (int i = 0; i < time.toMillis() / 10; i++) {
      clientNode
          .executor()
          .execute(() ->
              calls.add(
                  Deadline.after(Duration.ofSeconds(2), clientNode.clock().ticker())
                      .call(() -> idempotent ? store.read(1) : store.write(1))));
      simulation.runFor(Duration.ofMillis(10));
    }
    simulation.runFor(Duration.ofSeconds(3));
  }

  void startThree(UnaryOperator<RpcClientBuilder> options) {
    List.of("a", "b", "c").forEach(this::startServer);
    startClient(options);
    simulation.runFor(Duration.ofSeconds(1));
    publish("a", "b", "c");
    simulation.runFor(Duration.ofSeconds(1));
  }

  long attempts() {
    long[] total = new long[1];
    client.engine().follow((method, stats) -> total[0] += stats.total());
    return total[0];
  }
}

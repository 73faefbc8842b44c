package io.ashlar.rpc;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.health.HealthProbe;
import io.ashlar.loadbalancer.policy.LoadProbe;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Transport;
import io.ashlar.rpc.client.ProbeConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Probes RPC servers for their health and load on behalf of a load balancer.
 *
 * <pre>{@code
 * RpcProbe probe = RpcProbe.of(transport);
 * RpcClient.builder()
 *     .source(endpoints)
 *     .balancing(options -> options.checks(ActiveChecks.by(probe)))
 * }</pre>
 *
 * <p>It keeps one connection to each server, separate from the connections that carry calls.
 * Thread-safe.
 */
public final class RpcProbe implements HealthProbe, LoadProbe, AutoCloseable {
  private final Transport transport;
  private final LongSupplier ticker;

  /** Confined to the transport's executor. */
  private final Map<Endpoint, ProbeConnection> connections = new HashMap<>();

  private RpcProbe(Transport transport, LongSupplier ticker) {
    this.transport = transport;
    this.ticker = ticker;
  }

  /**
   * Returns a probe.
   *
   * @param transport opens the connections; the probe does not close it
   * @return a new probe without connections
   */
  public static RpcProbe of(Transport transport) {
    return new RpcProbe(Objects.requireNonNull(transport, "transport"), System::nanoTime);
  }

  @Override
  public CompletableFuture<Boolean> probe(Endpoint endpoint, Duration timeout) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    ask(
        endpoint,
        new ProbeConnection.Question(ticker.getAsLong()) {
          @Override
          public void onResult(boolean healthy, LoadReport load) {
            response.complete(healthy);
          }

          @Override
          public void onFailure() {
            response.complete(false);
          }
        });
    return response.completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public void send(Endpoint endpoint, Consumer<LoadReport> response) {
    ask(
        endpoint,
        new ProbeConnection.Question(ticker.getAsLong()) {
          @Override
          public void onResult(boolean healthy, LoadReport load) {
            response.accept(load);
          }

          @Override
          public void onFailure() {}
        });
  }

  private void ask(Endpoint endpoint, ProbeConnection.Question question) {
    try {
      transport.executor().execute(() -> connection(endpoint).enqueue(question));
    } catch (RejectedExecutionException e) {
      question.onFailure();
    }
  }

  private ProbeConnection connection(Endpoint endpoint) {
    ProbeConnection known = connections.get(endpoint);
    if (known != null && !known.isLost()) {
      return known;
    }
    ProbeConnection[] created = new ProbeConnection[1];
    var unused =
        transport.connect(
            endpoint.address(),
            connection -> {
              created[0] = new ProbeConnection(connection, ticker);
              return created[0];
            });
    connections.values().removeIf(ProbeConnection::isLost); // also those of servers that are gone
    connections.put(endpoint, created[0]);
    return created[0];
  }

  /** Closes the connections. */
  @Override
  public void close() {
    try {
      transport
          .executor()
          .execute(() -> {
            connections.values().forEach(ProbeConnection::shutDown);
            connections.clear();
          });
    } catch (RejectedExecutionException e) {
      // The transport was closed, and its connections with it.
    }
  }
}

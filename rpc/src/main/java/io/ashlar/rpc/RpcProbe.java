package io.ashlar.rpc;

import io.ashlar.loadbalancer.Endpoint;
import io.ashlar.loadbalancer.health.HealthProbe;
import io.ashlar.loadbalancer.policy.LoadProbe;
import io.ashlar.loadbalancer.policy.LoadReport;
import io.ashlar.network.Transport;
import io.ashlar.rpc.client.ProbeConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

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
 * <p>It keeps one connection to each address, separate from the connections that carry calls. A
 * connection that is unused, or whose server is silent, closes after 10 to 20 seconds, or later if
 * a health probe has had a longer timeout. No load probe is sent to a server that owes 256
 * responses. Thread-safe.
 */
public final class RpcProbe implements HealthProbe, LoadProbe, AutoCloseable {
  private static final long MIN_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_UNANSWERED = 256;

  private final Transport transport;

  /** Confined to the transport's executor. */
  private final Map<InetSocketAddress, ProbeConnection> connections = new HashMap<>();

  private RpcProbe(Transport transport) {
    this.transport = transport;
  }

  /**
   * Returns a probe.
   *
   * @param transport opens the connections; the probe does not close it
   * @return a new probe without connections
   */
  public static RpcProbe of(Transport transport) {
    return new RpcProbe(Objects.requireNonNull(transport, "transport"));
  }

  @Override
  public CompletableFuture<Boolean> probe(Endpoint endpoint, Duration timeout) {
    CompletableFuture<Boolean> response = new CompletableFuture<>();
    long nanos = timeout.toNanos();
    boolean isSent =
        execute(() ->
            connection(endpoint.address())
                .ping(nanos, pong -> response.complete(pong != null && pong.healthy())));
    return response.completeOnTimeout(false, isSent ? nanos : 0, TimeUnit.NANOSECONDS);
  }

  @Override
  public void send(Endpoint endpoint, Consumer<LoadReport> callback) {
    execute(() -> {
      ProbeConnection connection = connection(endpoint.address());
      if (connection.unanswered() < MAX_UNANSWERED) {
        connection.ping(
            MIN_SILENCE_NANOS,
            pong -> {
              if (pong != null) {
                callback.accept(pong.load());
              }
            });
      }
    });
  }

  private ProbeConnection connection(InetSocketAddress address) {
    ProbeConnection known = connections.get(address);
    if (known != null && !known.isLost()) {
      return known;
    }
    ProbeConnection[] created = new ProbeConnection[1];
    transport.connect(
        address,
        connection -> {
          created[0] = new ProbeConnection(connection, System::nanoTime);
          return created[0];
        });
    connections.put(address, created[0]);
    if (known == null) {
      checkProgressAfter(MIN_SILENCE_NANOS, address);
    }
    return created[0];
  }

  /**
   * Each address in the map has one such timer, which outlasts the replacement of a lost
   * connection.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // the timer ends by itself
  private void checkProgressAfter(long nanos, InetSocketAddress address) {
    transport.executor().schedule(() -> checkProgress(address), nanos, TimeUnit.NANOSECONDS);
  }

  private void checkProgress(InetSocketAddress address) {
    ProbeConnection connection = Objects.requireNonNull(connections.get(address));
    if (connection.takeProgress()) {
      checkProgressAfter(Math.max(MIN_SILENCE_NANOS, connection.maxTimeoutNanos()), address);
    } else {
      connections.remove(address);
      connection.shutDown();
    }
  }

  /** Closes the connections. */
  @Override
  public void close() {
    execute(() -> connections.values().forEach(ProbeConnection::shutDown));
  }

  private boolean execute(Runnable task) {
    try {
      transport.executor().execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false; // The transport was closed, and its connections with it.
    }
  }
}

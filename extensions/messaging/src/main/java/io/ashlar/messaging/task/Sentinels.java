package io.ashlar.messaging.task;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.sentinel.api.StatefulRedisSentinelConnection;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Asks the Sentinels of an address for their primary. Thread-safe.
 *
 * <p>Lettuce always begins with the first Sentinel, and waits for a whole timeout if that one
 * hangs. This class follows Sentinel's specification for clients instead: it moves on to the next
 * Sentinel after a short delay, and then keeps asking the one that has responded. Staying with one
 * Sentinel also keeps two that disagree from causing one reconnect after another.
 */
final class Sentinels implements AutoCloseable {
  /** After this time the next Sentinel is asked too, but a late response still counts. */
  private static final Duration HEDGE_DELAY = Duration.ofMillis(250);

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RedisClient client;
  private final RedisURI uri;
  private final List<Sentinel> all;
  private final AtomicReference<Sentinel> preferred;
  private volatile boolean isClosed;

  /** Creates an object for an address that has at least one Sentinel. */
  Sentinels(RedisClient client, RedisURI uri) {
    this.client = client;
    this.uri = uri;
    all = uri.getSentinels().stream().map(Sentinel::new).toList();
    preferred = new AtomicReference<>(all.getFirst());
  }

  /** Returns the primary's address. The future fails if no Sentinel names one. */
  CompletableFuture<InetSocketAddress> primary() {
    List<Sentinel> order = new ArrayList<>(all);
    Collections.rotate(order, -order.indexOf(preferred.get()));
    CompletableFuture<Response> first = new CompletableFuture<>();
    Object _ = ask(order, first).exceptionally(first::completeExceptionally);
    return first.thenApply(response -> {
      preferred.compareAndSet(order.getFirst(), response.sentinel);
      return response.primary;
    });
  }

  /**
   * Turns to the next Sentinel if the preferred one names a server that has rejected a write as a
   * replica. A Sentinel that is cut off from the others can keep naming a former primary.
   */
  void reportReplica(@Nullable InetSocketAddress server) {
    Sentinel asked = Objects.requireNonNull(preferred.get());
    if (Objects.equals(server, asked.latestAnswer)) {
      preferred.compareAndSet(asked, all.get((all.indexOf(asked) + 1) % all.size()));
    }
  }

  private record Response(Sentinel sentinel, InetSocketAddress primary) {}

  /** Completes {@code first} with the first response. The result fails if all Sentinels do. */
  private CompletableFuture<Boolean> ask(List<Sentinel> order, CompletableFuture<Response> first) {
    Sentinel sentinel = order.getFirst();
    CompletableFuture<Boolean> asked =
        sentinel.ask().thenApply(primary -> first.complete(new Response(sentinel, primary)));
    if (order.size() == 1) {
      return asked;
    }
    return asked
        .copy()
        .orTimeout(HEDGE_DELAY.toNanos(), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(
            _ -> ask(order.subList(1, order.size()), first).exceptionallyCompose(_ -> asked));
  }

  /** Returns the address of a primary, with the credentials and options for connecting to it. */
  RedisURI uriOf(InetSocketAddress primary) {
    RedisURI direct =
        RedisURI.Builder.redis(primary.getHostString(), primary.getPort())
            .withAuthentication(uri)
            .withSsl(uri)
            .withDatabase(uri.getDatabase())
            .withTimeout(uri.getTimeout())
            .build();
    direct.setClientName(uri.getClientName());
    return direct;
  }

  @Override
  public void close() {
    isClosed = true;
    all.forEach(Sentinel::disconnect);
  }

  /** One Sentinel, with at most one connection and one request in flight. */
  private final class Sentinel {
    private final RedisURI address;
    private volatile @Nullable InetSocketAddress latestAnswer;

    // Guarded by this.
    private @Nullable CompletableFuture<StatefulRedisSentinelConnection<String, String>> connection;
    private @Nullable CompletableFuture<InetSocketAddress> request;

    Sentinel(RedisURI address) {
      this.address = RedisURI.builder(address).withTimeout(TIMEOUT).build();
    }

    synchronized CompletableFuture<InetSocketAddress> ask() {
      if (isClosed) {
        return CompletableFuture.failedFuture(new RedisConnectionException("closed"));
      }
      if (request != null && !request.isDone()) {
        return request;
      }
      if (request != null && request.isCompletedExceptionally()) {
        disconnect();
      }
      if (connection == null) {
        connection = client.connectSentinelAsync(StringCodec.UTF8, address);
      }
      String name = uri.getSentinelMasterId();
      request =
          connection
              .thenCompose(sentinel -> sentinel.async().getMasterAddrByName(name))
              .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
              .thenApply(primary -> {
                if (primary instanceof InetSocketAddress named) {
                  latestAnswer = named;
                  return named;
                }
                throw new RedisConnectionException(address + " knows no primary named " + name);
              });
      return request;
    }

    synchronized void disconnect() {
      if (connection != null) {
        Object _ = connection.thenCompose(StatefulRedisSentinelConnection::closeAsync);
        connection = null;
      }
    }
  }
}

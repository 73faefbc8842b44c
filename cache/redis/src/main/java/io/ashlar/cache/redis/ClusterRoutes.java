package io.ashlar.cache.redis;

import io.ashlar.cache.redis.ClusterRequest.Attempt;
import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.ByteArrayCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends each request to the primary that owns its key in a Redis Cluster, and follows redirections.
 *
 * <p>Lettuce's cluster client cannot do this for a near cache. It opens and reopens its connections
 * to the nodes by itself, without enabling tracking first, and lets a later request of a key
 * overtake one that it redirects.
 *
 * <p>The requests of a key are sent in batches ({@link KeyQueues}). If one is redirected, it is
 * sent again together with all that follow it in its batch, so the key's last change is always
 * applied last.
 */
final class ClusterRoutes implements RedisRoutes {
  /** Servers that disagree about a slot could otherwise pass a request around indefinitely. */
  private static final int MAX_REDIRECTIONS = 5;

  private final RedisClient client;
  private final ClusterTopology topology;
  private final KeyQueues<ClusterRequest<?>> queues;

  /** The results of the requests that are queued or in flight. */
  private final Set<CompletableFuture<?>> pending = ConcurrentHashMap.newKeySet();

  ClusterRoutes(RedisClient client, ClusterTopology topology) {
    this.client = client;
    this.topology = topology;
    queues = new KeyQueues<>(this::sendBatch);
  }

  @Override
  public CompletionStage<?> open() {
    return topology.open();
  }

  @Override
  @SuppressWarnings("UndefinedEquals") // A CompletableFuture equals only itself.
  public <T> CompletionStage<T> send(
      byte[] key, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
    CompletableFuture<T> result = new CompletableFuture<>();
    pending.add(result);
    Object _ = result.whenComplete((_, _) -> pending.remove(result));
    queues.add(key, new ClusterRequest<>(request, result));
    return result;
  }

  private CompletableFuture<?> sendBatch(byte[] key, List<ClusterRequest<?>> batch) {
    return sendToOwner(SlotHash.getSlot(key), batch, MAX_REDIRECTIONS)
        .whenComplete((done, failure) -> {
          if (failure != null) {
            batch.forEach(request -> request.result().completeExceptionally(failure));
          }
        })
        .toCompletableFuture();
  }

  private CompletionStage<Void> sendToOwner(
      int slot, List<ClusterRequest<?>> batch, int redirectionsLeft) {
    TrackingConnection owner = topology.ownerOf(slot);
    if (owner == null) {
      return CompletableFuture.failedFuture(topology.unknownOwner(slot));
    }
    return owner
        .send(connection -> pipeline(batch, connection, _ -> {}))
        .exceptionally(failure -> batch.stream().<Attempt<?>>map(r -> r.failed(failure)).toList())
        .thenCompose(attempts -> settle(slot, owner, attempts, redirectionsLeft));
  }

  /** Delivers the outcomes up to the first redirected request, and sends the others again. */
  private CompletionStage<Void> settle(
      int slot, TrackingConnection owner, List<Attempt<?>> attempts, int redirectionsLeft) {
    for (int i = 0; i < attempts.size(); i++) {
      Attempt<?> attempt = attempts.get(i);
      String error = attempt.errorReply();
      // A link is closed with its requests in flight when its server loses its last slot.
      boolean isCutOff = attempt.failure() != null && error.isEmpty() && owner.isClosed();
      if (redirectionsLeft == 0
          || !(isCutOff || error.startsWith("MOVED ") || error.startsWith("ASK "))) {
        attempt.deliver();
        continue;
      }
      List<ClusterRequest<?>> rest =
          attempts.stream().skip(i).<ClusterRequest<?>>map(Attempt::request).toList();
      if (error.startsWith("ASK ")) {
        return ask(addressIn(error, owner), rest)
            .thenCompose(next -> settle(slot, owner, next, redirectionsLeft - 1));
      }
      // The owner learns of a move before the other servers do.
      return topology
          .refreshFrom(owner)
          .exceptionallyCompose(
              _ -> owner.isClosed() ? CompletableFuture.completedFuture(null) : topology.refresh())
          .thenCompose(_ -> sendToOwner(slot, rest, redirectionsLeft - 1));
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Parses a redirection such as {@code ASK 3999 127.0.0.1:6381}. */
  private RedisURI addressIn(String redirection, TrackingConnection source) {
    int colon = redirection.lastIndexOf(':');
    String host = redirection.substring(redirection.lastIndexOf(' ') + 1, colon);
    return topology.uriOf(host, Integer.parseInt(redirection.substring(colon + 1)), source);
  }

  /**
   * Sends requests to the server that is importing a slot, after an {@code ASK} redirection. {@code
   * ASKING} applies to the next command on its connection only, so this uses a connection of its
   * own, which is closed after the responses. That connection is not tracked, so a value read here
   * must not be cached locally (see {@link RedisStore#get}).
   */
  @SuppressWarnings("FutureReturnValueIgnored") // only the responses to the requests matter
  private CompletionStage<List<Attempt<?>>> ask(RedisURI importer, List<ClusterRequest<?>> batch) {
    return client
        .connectAsync(ByteArrayCodec.INSTANCE, importer)
        .thenCompose(connection ->
            pipeline(batch, connection.async(), RedisAsyncCommands::asking)
                .whenComplete((attempts, failure) -> connection.closeAsync()));
  }

  /** Sends requests in order, without waiting in between, and returns their outcomes. */
  private static CompletionStage<List<Attempt<?>>> pipeline(
      List<ClusterRequest<?>> batch,
      RedisAsyncCommands<byte[], byte[]> connection,
      Consumer<RedisAsyncCommands<byte[], byte[]>> beforeEach) {
    List<CompletableFuture<? extends Attempt<?>>> attempts = new ArrayList<>();
    for (ClusterRequest<?> request : batch) {
      beforeEach.accept(connection);
      attempts.add(request.attempt(connection));
    }
    return CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> attempts.stream().<Attempt<?>>map(CompletableFuture::resultNow).toList());
  }

  /** Waits for all earlier requests, because a redirected one could land behind the scan. */
  @Override
  public CompletionStage<List<byte[]>> keys(KeyScanArgs selection) {
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new))
        .exceptionally(_ -> null) // Each request reports its own failure.
        .thenCompose(_ -> new ClusterScan(topology, selection).run());
  }

  @Override
  public void stop() {
    topology.stop();
  }
}

package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.cluster.models.slots.ClusterSlotRange;
import io.lettuce.core.cluster.models.slots.ClusterSlotsParser;
import io.lettuce.core.codec.ByteArrayCodec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The topology of a Redis Cluster: a tracking connection (a <i>link</i>) to each primary, and the
 * primary that owns each hash slot.
 *
 * <p>The topology is read at every heartbeat, and immediately when a server replies {@code MOVED}.
 * After a change, the server that tracked a locally cached key may no longer own it, so all local
 * copies are dropped. Any server can report the topology: an owner that is up, or one of the seed
 * addresses, whose links serve no other purpose.
 */
final class ClusterRoutes implements RedisRoutes {
  private final RedisClient client;
  private final RedisURI seed;
  private final ScheduledExecutorService scheduler;
  private final long heartbeatMillis;
  private final ConnectionStateTracker states;
  private final List<TrackingConnection> seedLinks = new ArrayList<>();

  /** Held while the topology is replaced. No thread waits for a server while holding it. */
  private final ReentrantLock lock = new ReentrantLock();

  /** The links to the owners, by address. Guarded by the lock. */
  private final Map<String, TrackingConnection> links = new HashMap<>();

  /**
   * The owner of each slot, or null if it has none. The array is replaced as a whole, under the
   * lock.
   */
  private volatile @Nullable TrackingConnection[] owners =
      new TrackingConnection[SlotHash.SLOT_COUNT];

  private volatile @Nullable ScheduledFuture<?> heartbeats;
  private boolean closed; // guarded by the lock

  ClusterRoutes(
      RedisClient client,
      List<RedisURI> seeds,
      ScheduledExecutorService scheduler,
      long heartbeatMillis,
      ConnectionStateTracker states) {
    this.client = client;
    this.scheduler = scheduler;
    this.seed = seeds.get(0);
    this.heartbeatMillis = heartbeatMillis;
    this.states = states;
    for (RedisURI uri : seeds) {
      seedLinks.add(
          new TrackingConnection(client, uri, scheduler, heartbeatMillis, new NoOpListener()));
    }
  }

  /** Ignores all events, because no keys are read through the links to the seed addresses. */
  private static final class NoOpListener implements TrackingConnection.Owner {
    @Override
    public void up(TrackingConnection link) {}

    @Override
    public void down(TrackingConnection link) {}

    @Override
    public void invalidated(@Nullable List<?> keys) {}
  }

  @Override
  public CompletionStage<?> open() {
    heartbeats =
        scheduler.scheduleWithFixedDelay(
            this::refreshTopology, heartbeatMillis, heartbeatMillis, TimeUnit.MILLISECONDS);
    CompletableFuture<?>[] firstAttempts =
        seedLinks.stream()
            .map(seedLink -> seedLink.open().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(firstAttempts)
        .handle((ok, failure) -> null) // one seed is enough
        .thenCompose(ok -> refreshTopology())
        .thenCompose(ok -> allReady());
  }

  private CompletionStage<Void> allReady() {
    return CompletableFuture.allOf(
        links().stream()
            .map(link -> link.send(commands -> commands.ping()).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  @Override
  public <T> CompletionStage<T> send(
      byte[] key, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
    int slot = SlotHash.getSlot(key);
    return sendToOwner(slot, request)
        .<CompletionStage<T>>handle((response, failure) ->
            failure == null
                ? CompletableFuture.completedFuture(response)
                : redirect(slot, request, failure))
        .thenCompose(stage -> stage);
  }

  private <T> CompletionStage<T> redirect(
      int slot,
      Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request,
      Throwable failure) {
    String redirection = redirection(failure);
    if (redirection.startsWith("MOVED ")) {
      return refreshTopology().thenCompose(ok -> sendToOwner(slot, request));
    }
    if (redirection.startsWith("ASK ")) {
      return ask(redirection.substring(redirection.lastIndexOf(' ') + 1), request);
    }
    return CompletableFuture.failedFuture(failure);
  }

  private static String redirection(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof RedisCommandExecutionException
        ? String.valueOf(cause.getMessage())
        : "";
  }

  /**
   * Sends a request to the server that is importing a slot, after an {@code ASK} redirection.
   * {@code ASKING} applies to the next command on its connection only, so this uses a connection of
   * its own, which is closed after the response. That connection is not tracked, so a value read
   * here must not be cached locally (see {@link RedisStore#get}).
   */
  @SuppressWarnings("FutureReturnValueIgnored") // only the responses to the request matter
  private <T> CompletionStage<T> ask(
      String address, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
    int colon = address.lastIndexOf(':');
    RedisURI uri =
        uriOf(address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    return client
        .connectAsync(ByteArrayCodec.INSTANCE, uri)
        .thenCompose(connection -> {
          connection.async().asking();
          return request
              .apply(connection.async())
              .whenComplete((response, failure) -> connection.closeAsync());
        });
  }

  private <T> CompletionStage<T> sendToOwner(
      int slot, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
    TrackingConnection owner = owners[slot];
    return owner == null
        ? CompletableFuture.failedFuture(new IllegalStateException("no owner of slot " + slot))
        : owner.send(request);
  }

  /** Reads the topology from the first server that is up and knows it, and applies it. */
  private CompletionStage<Void> refreshTopology() {
    CompletionStage<Void> read =
        CompletableFuture.failedFuture(new IllegalStateException("no server of the cluster"));
    for (TrackingConnection link : topologySources()) {
      if (link.isUp()) {
        read = read.exceptionallyCompose(failure -> refreshTopology(link));
      }
    }
    return read;
  }

  private CompletionStage<Void> refreshTopology(TrackingConnection link) {
    return link.send(RedisAsyncCommands::clusterSlots)
        .thenAccept(slots -> {
          if (slots.isEmpty()) {
            throw new IllegalStateException(
                link + " knows no slots: it is not part of a cluster yet");
          }
          apply(ClusterSlotsParser.parse((List<?>) decodeStrings(slots)));
        });
  }

  /** Converts the byte arrays in a response to strings, as the parser requires. */
  private static Object decodeStrings(Object response) {
    if (response instanceof List<?> list) {
      return list.stream().map(ClusterRoutes::decodeStrings).toList();
    }
    return response instanceof byte[] bytes ? new String(bytes, US_ASCII) : response;
  }

  private List<TrackingConnection> topologySources() {
    List<TrackingConnection> all = new ArrayList<>(links());
    all.addAll(seedLinks);
    return all;
  }

  private void apply(List<ClusterSlotRange> ranges) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      @Nullable TrackingConnection[] next = new TrackingConnection[SlotHash.SLOT_COUNT];
      Set<String> addresses = new HashSet<>();
      for (ClusterSlotRange range : ranges) {
        RedisURI address = range.getUpstream().getUri();
        String name = address.getHost() + ":" + address.getPort();
        addresses.add(name);
        Arrays.fill(next, range.getFrom(), range.getTo() + 1, linkTo(name, address));
      }
      if (Arrays.equals(next, owners)) {
        return;
      }
      owners = next;
      // Null invalidates all keys.
      states.invalidated(null);
      for (String name : List.copyOf(links.keySet())) {
        if (!addresses.contains(name)) {
          close(links.remove(name));
        }
      }
    } finally {
      lock.unlock();
    }
  }

  private TrackingConnection linkTo(String name, RedisURI address) {
    return links.computeIfAbsent(
        name,
        absent -> {
          RedisURI uri = uriOf(address.getHost(), address.getPort());
          TrackingConnection link =
              new TrackingConnection(client, uri, scheduler, heartbeatMillis, states);
          link.open();
          return link;
        });
  }

  /** Returns another address with the same credentials and options. */
  private RedisURI uriOf(String host, int port) {
    RedisURI uri = RedisURI.builder(seed).build();
    uri.setHost(host);
    uri.setPort(port);
    return uri;
  }

  private void close(@Nullable TrackingConnection link) {
    if (link != null) {
      link.close();
      states.forget(link);
    }
  }

  @Override
  public Collection<TrackingConnection> links() {
    lock.lock();
    try {
      return List.copyOf(links.values());
    } finally {
      lock.unlock();
    }
  }

  @Override
  public boolean isComplete() {
    return !Arrays.asList(owners).contains(null);
  }

  @Override
  public void stop() {
    ScheduledFuture<?> heartbeatTask = heartbeats;
    if (heartbeatTask != null) {
      heartbeatTask.cancel(false);
    }
    lock.lock();
    try {
      closed = true;
      links.values().forEach(TrackingConnection::stop);
    } finally {
      lock.unlock();
    }
    seedLinks.forEach(TrackingConnection::stop);
  }
}

package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.cluster.SlotHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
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
final class ClusterTopology {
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

  /** Why the latest refresh has failed, or null if it has succeeded. */
  private volatile @Nullable Throwable refreshFailure;

  private boolean closed; // guarded by the lock

  ClusterTopology(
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

  /** Starts to connect, as {@link RedisRoutes#open} describes. */
  CompletionStage<?> open() {
    heartbeats =
        scheduler.scheduleWithFixedDelay(
            this::refresh, heartbeatMillis, heartbeatMillis, TimeUnit.MILLISECONDS);
    CompletableFuture<?>[] firstAttempts =
        seedLinks.stream()
            .map(seedLink -> seedLink.open().toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(firstAttempts)
        .handle((ok, failure) -> null) // one seed is enough
        .thenCompose(ok -> refresh())
        .thenCompose(ok -> allReady());
  }

  private CompletionStage<Void> allReady() {
    return CompletableFuture.allOf(
        links().stream()
            .map(link -> link.send(commands -> commands.ping()).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Returns the link to the owner of a slot, or null if none is known. */
  @Nullable TrackingConnection ownerOf(int slot) {
    return owners[slot];
  }

  /** Returns the failure of a request for a slot without a known owner. */
  IllegalStateException unknownOwner(int slot) {
    Throwable cause = refreshFailure;
    return new IllegalStateException(
        "slot " + slot + " has no known owner" + (cause == null ? "" : ": " + cause.getMessage()),
        cause);
  }

  /** Reads the topology from the first server that is up and knows it, and applies it. */
  CompletionStage<Void> refresh() {
    CompletionStage<Void> read =
        CompletableFuture.failedFuture(
            new IllegalStateException("no server of the cluster is reachable"));
    for (TrackingConnection link : topologySources()) {
      if (link.isUp()) {
        read = read.exceptionallyCompose(failure -> refreshFrom(link));
      }
    }
    return read.whenComplete((ok, failure) -> refreshFailure = failure);
  }

  /** Reads the topology from one server, and applies it. */
  CompletionStage<Void> refreshFrom(TrackingConnection link) {
    return link.send(RedisAsyncCommands::clusterSlots)
        .thenAccept(slots -> {
          if (slots.isEmpty()) {
            throw new IllegalStateException(
                link + " knows no slots: it is not part of a cluster yet");
          }
          apply(slots, link);
        });
  }

  private List<TrackingConnection> topologySources() {
    List<TrackingConnection> all = new ArrayList<>(links());
    all.addAll(seedLinks);
    return all;
  }

  /**
   * Applies a reply to {@code CLUSTER SLOTS}. Lettuce's parser is of no use, because it rejects a
   * primary without a host.
   */
  private void apply(List<?> ranges, TrackingConnection source) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      @Nullable TrackingConnection[] next = new TrackingConnection[SlotHash.SLOT_COUNT];
      Set<String> addresses = new HashSet<>();
      for (Object each : ranges) {
        List<?> range = (List<?>) each; // The first slot, the last one, the primary, its replicas.
        List<?> primary = (List<?>) range.get(2);
        String host = primary.get(0) instanceof byte[] bytes ? new String(bytes, US_ASCII) : "";
        RedisURI address = uriOf(host, number(primary, 1), source);
        String name = address.getHost() + ":" + address.getPort();
        addresses.add(name);
        Arrays.fill(next, number(range, 0), number(range, 1) + 1, linkTo(name, address));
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

  private static int number(List<?> reply, int index) {
    return ((Number) reply.get(index)).intValue();
  }

  private TrackingConnection linkTo(String name, RedisURI uri) {
    return links.computeIfAbsent(
        name,
        absent -> {
          TrackingConnection link =
              new TrackingConnection(client, uri, scheduler, heartbeatMillis, states);
          link.open();
          return link;
        });
  }

  /**
   * Returns the address of a server, with the credentials and options of the seeds.
   *
   * @param host empty for the host of the server that has named it. That is how a node names itself
   *     while it is alone, and how nodes behind a load balancer name each other
   */
  RedisURI uriOf(String host, int port, TrackingConnection namedBy) {
    RedisURI uri = RedisURI.builder(seed).build();
    uri.setHost(host.isEmpty() ? namedBy.host() : host);
    uri.setPort(port);
    return uri;
  }

  private void close(@Nullable TrackingConnection link) {
    if (link != null) {
      link.close();
      states.forget(link);
    }
  }

  /** Returns one link for each server that owns slots. */
  Collection<TrackingConnection> links() {
    lock.lock();
    try {
      return List.copyOf(links.values());
    } finally {
      lock.unlock();
    }
  }

  void stop() {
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

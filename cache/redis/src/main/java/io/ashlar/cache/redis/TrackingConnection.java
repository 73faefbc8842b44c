package io.ashlar.cache.redis;

import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScanCursor;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.api.push.PushMessage;
import io.lettuce.core.codec.ByteArrayCodec;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to Redis with tracking enabled. A lost connection is replaced with a new one.
 *
 * <p><b>Why not Lettuce's own reconnect.</b> Lettuce resends in-flight commands as soon as it has
 * reconnected, but tracking is off on a new connection. A value read at that moment would never be
 * invalidated. This class never reconnects a connection. It opens a new one, enables tracking,
 * makes the cache drop all earlier copies, and only then uses the new connection.
 *
 * <p><b>Why not {@code NOLOOP}.</b> That option also suppresses the notifications for other keys
 * that Redis evicts during a command of this connection. Their copies would stay forever.
 *
 * <p><b>Hanging connections.</b> A connection that hangs looks like one on which nothing changes.
 * So it is pinged at every heartbeat and closed if there is no response within the command timeout.
 * Invalidations arrive on the same connection and in order: a client that has received a response
 * has also received every invalidation sent before it.
 *
 * <p><b>Sentinel.</b> After a planned failover, the former primary stays writable for about ten
 * seconds, and then discards what it has acknowledged meanwhile. So the link keeps asking for the
 * primary; unlike a subscription, a poll cannot miss an announcement. Lettuce's {@code
 * MasterReplica} connection follows Sentinel too, but it hides the connection on which tracking
 * must be enabled.
 */
final class TrackingConnection {
  private static final Logger LOG = LoggerFactory.getLogger(TrackingConnection.class);
  private static final long INITIAL_BACKOFF_MILLIS = 20;
  private static final long SENTINEL_POLL_MILLIS = 250;

  /**
   * Receives the events of a link. Calls of {@link #down} and {@link #up} alternate, beginning with
   * {@link #down}, and never overlap.
   */
  interface Owner {
    /** Called before the new connection is used for requests. */
    void up(TrackingConnection link);

    void down(TrackingConnection link);

    /** Called when keys have changed. A null list means that all keys may have. */
    void invalidated(@Nullable List<?> keys);
  }

  private final RedisClient client;
  private final RedisURI uri;
  private final long heartbeatMillis;
  private final Owner owner;
  private final ScheduledExecutorService scheduler;

  /** Null unless the address names Sentinels instead of a server. */
  private final @Nullable Sentinels sentinels;

  /**
   * The connection in use. The thread that removes it also reports that the link is down and opens
   * the next connection.
   */
  private final AtomicReference<@Nullable StatefulRedisConnection<byte[], byte[]>> current =
      new AtomicReference<>();

  /**
   * The connection that requests wait for. The future is pending only during the very first
   * attempt. After that, requests fail immediately while there is no connection.
   */
  private volatile CompletableFuture<StatefulRedisConnection<byte[], byte[]>> ready =
      new CompletableFuture<>();

  /** Completes later than {@link #ready}, when {@link #isUp} is true as well. */
  private final CompletableFuture<Boolean> firstAttempt = new CompletableFuture<>();

  /**
   * Whether the server has rejected a write because it has become a replica. The next heartbeat
   * then reconnects, since the address may lead to the new primary.
   */
  private volatile boolean isDemoted;

  /** The primary that a Sentinel has named for the latest connection. */
  private volatile @Nullable InetSocketAddress primary;

  private volatile @Nullable ScheduledFuture<?> heartbeats;
  private volatile boolean closed;

  TrackingConnection(
      RedisClient client,
      RedisURI uri,
      ScheduledExecutorService scheduler,
      long heartbeatMillis,
      Owner owner) {
    this.client = client;
    this.uri = uri;
    this.scheduler = scheduler;
    this.heartbeatMillis = heartbeatMillis;
    this.owner = owner;
    sentinels = uri.getSentinels().isEmpty() ? null : new Sentinels(client, uri);
  }

  /** Starts to connect. Returns a stage that completes with the first attempt. */
  CompletionStage<?> open() {
    owner.down(this);
    heartbeats =
        scheduler.scheduleWithFixedDelay(
            this::sendHeartbeat, heartbeatMillis, heartbeatMillis, TimeUnit.MILLISECONDS);
    if (sentinels != null) {
      followFailovers(sentinels);
    }
    connect(INITIAL_BACKOFF_MILLIS);
    return firstAttempt;
  }

  @SuppressWarnings("FutureReturnValueIgnored") // the result is handled in whenComplete
  private void connect(long backoffMillis) {
    if (closed) {
      return;
    }
    serverUri()
        .thenCompose(server -> client.connectAsync(ByteArrayCodec.INSTANCE, server))
        .thenCompose(this::enableTracking)
        .whenComplete((connection, failure) -> {
          if (failure == null) {
            use(connection);
            firstAttempt.complete(true);
            return;
          }
          fail(failure);
          if (!closed) {
            LOG.debug("no connection to {}, next attempt in {} ms", uri, backoffMillis, failure);
            long nextBackoffMillis = Math.min(heartbeatMillis, 2 * backoffMillis);
            scheduler.schedule(
                () -> connect(nextBackoffMillis), backoffMillis, TimeUnit.MILLISECONDS);
          }
        });
  }

  private CompletionStage<RedisURI> serverUri() {
    if (sentinels == null) {
      return CompletableFuture.completedFuture(uri);
    }
    return sentinels
        .primary()
        .thenApply(named -> {
          primary = named;
          return sentinels.uriOf(named);
        });
  }

  @SuppressWarnings("FutureReturnValueIgnored") // no need to wait for a connection to close
  private CompletionStage<StatefulRedisConnection<byte[], byte[]>> enableTracking(
      StatefulRedisConnection<byte[], byte[]> connection) {
    connection.addListener(this::onPushMessage);
    connection.addListener(
        new RedisConnectionStateListener() {
          @Override
          public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
            drop(connection);
          }
        });
    return connection
        .async()
        .clientTracking(TrackingArgs.Builder.enabled())
        .thenApply(ok -> connection)
        .whenComplete((ok, failure) -> {
          if (failure != null) {
            connection.closeAsync();
          }
        });
  }

  private void use(StatefulRedisConnection<byte[], byte[]> connection) {
    isDemoted = false;
    owner.up(this);
    if (!ready.complete(connection)) {
      ready = CompletableFuture.completedFuture(connection);
    }
    // Publish the connection last, because drop() can run from now on and must override the writes
    // above.
    current.set(connection);
    // drop() ignored a disconnect before the connection was published.
    if (closed || !connection.isOpen()) {
      drop(connection);
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // no need to wait for a connection to close
  private void drop(StatefulRedisConnection<byte[], byte[]> connection) {
    if (current.compareAndSet(connection, null)) {
      fail(new IllegalStateException("connection lost: " + uri));
      if (!closed) {
        LOG.warn("Lost the connection to {}; reconnecting", uri);
      }
      owner.down(this);
      if (connection.isOpen()) {
        connection.closeAsync();
      }
      connect(INITIAL_BACKOFF_MILLIS);
    }
  }

  private void fail(Throwable cause) {
    if (!ready.completeExceptionally(cause)) {
      ready = CompletableFuture.failedFuture(cause);
    }
    firstAttempt.completeExceptionally(cause);
  }

  private void sendHeartbeat() {
    StatefulRedisConnection<byte[], byte[]> connection = current.get();
    if (connection != null) {
      connection
          .async()
          .ping()
          .whenComplete((pong, failure) -> {
            if (failure != null || isDemoted) {
              drop(connection);
            }
          });
    }
  }

  /** Keeps asking for the primary, and drops a connection that leads to another server. */
  private void followFailovers(Sentinels sentinels) {
    StatefulRedisConnection<byte[], byte[]> connection = current.get();
    Object _ =
        sentinels
            .primary()
            .whenComplete((named, failure) -> {
              if (failure != null) {
                LOG.debug("no Sentinel of {} has named the primary", uri, failure);
              } else if (connection != null && !named.equals(primary)) {
                drop(connection);
              }
              if (!closed) {
                Object _ =
                    scheduler.schedule(
                        () -> followFailovers(sentinels),
                        SENTINEL_POLL_MILLIS,
                        TimeUnit.MILLISECONDS);
              }
            });
  }

  private void onPushMessage(PushMessage message) {
    if (message.getType().equals("invalidate")) {
      List<Object> content = message.getContent(ByteArrayCodec.INSTANCE::decodeKey);
      owner.invalidated((List<?>) content.get(1));
    }
  }

  String host() {
    return uri.getHost();
  }

  boolean isUp() {
    return current.get() != null;
  }

  /** Sends a request, if there is a connection. */
  <T> CompletionStage<T> send(
      Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
    return ready
        .thenCompose(connection -> request.apply(connection.async()))
        .whenComplete((response, failure) -> {
          if (failure != null && String.valueOf(failure.getMessage()).contains("READONLY")) {
            isDemoted = true;
            if (sentinels != null) {
              sentinels.reportReplica(primary);
            }
          }
        });
  }

  /** Returns the selected keys of this server, some of them possibly twice. */
  CompletionStage<List<byte[]>> keys(KeyScanArgs selection) {
    return scan(ScanCursor.INITIAL, selection, new ArrayList<>());
  }

  private CompletionStage<List<byte[]>> scan(
      ScanCursor cursor, KeyScanArgs selection, List<byte[]> found) {
    return send(commands -> commands.scan(cursor, selection))
        .thenCompose(page -> {
          found.addAll(page.getKeys());
          return page.isFinished()
              ? CompletableFuture.completedFuture(found)
              : scan(page, selection, found);
        });
  }

  /** Stops opening connections. */
  void stop() {
    closed = true;
    ScheduledFuture<?> heartbeatTask = heartbeats;
    if (heartbeatTask != null) {
      heartbeatTask.cancel(false);
    }
    if (sentinels != null) {
      sentinels.close();
    }
    fail(new IllegalStateException("closed"));
  }

  boolean isClosed() {
    return closed;
  }

  /** Stops opening connections and closes the current one. */
  void close() {
    stop();
    StatefulRedisConnection<byte[], byte[]> connection = current.get();
    if (connection != null) {
      drop(connection);
    }
  }

  @Override
  public String toString() {
    return uri.toString();
  }
}

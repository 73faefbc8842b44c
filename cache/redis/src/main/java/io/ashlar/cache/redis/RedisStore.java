package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.cache.concurrent.Blocking;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.KeyScanArgs;
import io.lettuce.core.MaintNotificationsConfig;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.SocketOptions;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.protocol.ProtocolVersion;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second level in Redis 6 or newer: a single server, one managed by Sentinel, or a cluster.
 *
 * <pre>{@code
 * RedisStore.builder("redis://localhost").prefix("users:").connect()
 * RedisStore.builder("redis-sentinel://a,b,c/0#mymaster").prefix("users:").connect()
 * RedisStore.builder("redis://a", "redis://b").cluster().prefix("users:").connect()
 * }</pre>
 *
 * <p>Changes are reported by Redis's own tracking ({@code CLIENT TRACKING}, in RESP3), so other
 * programs may change the keys with any command except {@code SWAPDB}, which Redis does not report.
 * Redis enforces the time to live, with millisecond precision. {@link TrackingConnection} explains
 * how lost connections are handled, and {@link ClusterRoutes} how moved slots are handled.
 *
 * <p>A failover can lose the latest puts and invalidations, because Redis replicates
 * asynchronously. An old primary that is cut off from its Sentinels, but not from this process,
 * stays in use until they name another one.
 *
 * <p>Thread-safe. Requires {@code io.lettuce:lettuce-core}, which is an optional dependency of this
 * module.
 */
public final class RedisStore extends RemoteStore {
  private static final Logger LOG = LoggerFactory.getLogger(RedisStore.class);

  /**
   * The connect timeout is longer than the command timeout, because a process that has just started
   * runs slowly until the JIT compiler has warmed up.
   */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * A compare-and-set script. ARGV[1] is the expected value and ARGV[3] the new one. ARGV[2] is
   * {@code remove} to delete the key, empty for no expiration, or the time to live in milliseconds.
   */
  private static final String REPLACE_SCRIPT =
      """
      if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end
      if ARGV[2] == 'remove' then redis.call('DEL', KEYS[1])
      elseif ARGV[2] == '' then redis.call('SET', KEYS[1], ARGV[3])
      else redis.call('SET', KEYS[1], ARGV[3], 'PX', ARGV[2]) end
      return 1
      """;

  private final byte[] prefix;

  /** Whether the application has chosen the prefix, which may still be empty. */
  private final boolean hasPrefix;

  private final ConnectionStateTracker states;
  private final RedisRoutes routes;

  /** Ends the connections and their threads, unless they belong to another store. */
  private final Runnable disconnect;

  private volatile boolean isClosed;

  private RedisStore(RedisStore owner, byte[] prefix) {
    this.prefix = prefix;
    hasPrefix = true;
    states = owner.states;
    routes = owner.routes;
    disconnect = () -> {};
  }

  RedisStore(RedisStoreBuilder options) {
    prefix = Objects.requireNonNullElse(options.prefix, "").getBytes(UTF_8);
    hasPrefix = options.prefix != null;
    states = new ConnectionStateTracker();
    ScheduledExecutorService scheduler =
        Executors.newSingleThreadScheduledExecutor(RedisStore::heartbeatThread);
    RedisClient client = RedisClient.create();
    client.setOptions(
        ClientOptions.builder()
            .maintNotificationsConfig(MaintNotificationsConfig.disabled())
            .protocolVersion(ProtocolVersion.RESP3)
            .autoReconnect(false)
            .sslOptions(options.ssl)
            .timeoutOptions(TimeoutOptions.enabled(options.timeout))
            .socketOptions(SocketOptions.builder().connectTimeout(CONNECT_TIMEOUT).build())
            .build());
    long heartbeatMillis = options.heartbeat.toMillis();
    options.uris.forEach(uri -> uri.setTimeout(CONNECT_TIMEOUT));
    routes =
        options.cluster
            ? new ClusterRoutes(
                client,
                new ClusterTopology(client, options.uris, scheduler, heartbeatMillis, states))
            : RedisRoutes.single(
                new TrackingConnection(
                    client, options.uris.get(0), scheduler, heartbeatMillis, states));
    disconnect =
        () -> {
          states.close();
          routes.stop();
          scheduler.shutdownNow();
          Blocking.awaitUninterruptibly(
              Blocking.completionOf(client.shutdownAsync(0, 2, TimeUnit.SECONDS)));
        };
    awaitFirstAttempt();
  }

  private void awaitFirstAttempt() {
    try {
      Blocking.get(
          routes
              .open()
              .toCompletableFuture()
              .copy()
              .orTimeout(CONNECT_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
    } catch (ExecutionException e) {
      LOG.warn("Redis is not reachable yet, retrying: {}", String.valueOf(e.getCause()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Connects to a single server, or to the primary that Sentinel reports.
   *
   * @param uri an address in Lettuce's format: {@code redis://}, {@code rediss://} or {@code
   *     redis-sentinel://}
   * @return a new store without a prefix, so each cache needs a {@link #namespace} of it
   * @throws IllegalArgumentException if the address is invalid
   */
  public static RedisStore connect(String uri) {
    return builder(uri).connect();
  }

  /**
   * {@return a builder for a store with custom options}
   *
   * @param uris one address or, for a cluster, any number of addresses, one of which has to respond
   * @throws IllegalArgumentException if there is no address, or one is invalid
   */
  public static RedisStoreBuilder builder(String... uris) {
    return new RedisStoreBuilder(Arrays.stream(uris).map(RedisStore::parseUri).toList());
  }

  /**
   * {@return a builder for addresses that a string cannot express, such as Sentinels with a
   * password}
   *
   * @param uris as for {@link #builder(String...)}; the store overwrites their timeouts
   * @throws IllegalArgumentException if there is no address
   */
  public static RedisStoreBuilder builder(List<RedisURI> uris) {
    return new RedisStoreBuilder(uris);
  }

  /**
   * {@return a store for another cache, which shares this store's connections and threads} Closing
   * it leaves them open. Close its cache before you close this store.
   *
   * @param prefix is appended to this store's {@linkplain RedisStoreBuilder#prefix prefix}
   */
  public RedisStore namespace(String prefix) {
    return new RedisStore(this, prefixed(prefix.getBytes(UTF_8)));
  }

  private <T> CompletionStage<T> send(
      byte[] redisKey, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> request) {
    return isClosed
        ? CompletableFuture.failedFuture(new IllegalStateException("closed"))
        : routes.send(redisKey, request);
  }

  @Override
  void listen(RemoteListener listener) {
    if (!hasPrefix) {
      throw new IllegalStateException(
          "the store has no prefix, so this cache would return the values of other caches on its server: call prefix(\"users:\") on the store's builder, or use namespace(\"users:\"). To keep entries that were stored without a prefix, pass the empty string");
    }
    states.listen(this, prefix, listener);
  }

  @Override
  CompletionStage<@Nullable RemoteValue> get(byte[] key) {
    byte[] redisKey = prefixed(key);
    return send(
        redisKey,
        commands ->
            commands
                .get(redisKey)
                .thenCombine(commands.pttl(redisKey).exceptionally(e -> 0L), RedisStore::value));
  }

  /**
   * Converts a response. Redis returns a remaining time of -1 for a value without expiration and -2
   * if the key has disappeared meanwhile; 0 stands for unknown.
   */
  private static @Nullable RemoteValue value(byte @Nullable [] bytes, long ttlMillis) {
    if (bytes == null) {
      return null;
    }
    return new RemoteValue(
        bytes, ttlMillis == -1 ? RemoteValue.FOREVER : Duration.ofMillis(ttlMillis));
  }

  @Override
  CompletionStage<Void> put(byte[] key, byte[] value, Duration ttl) {
    byte[] redisKey = prefixed(key);
    return write(
        redisKey,
        commands -> commands.set(redisKey, value, setArgsWithTtl(ttl)).thenApply(ok -> null));
  }

  private static SetArgs setArgsWithTtl(Duration ttl) {
    SetArgs arguments = new SetArgs();
    return isForever(ttl) ? arguments : arguments.px(millis(ttl));
  }

  private static boolean isForever(Duration ttl) {
    return ttl.compareTo(Duration.ofDays(100 * 365)) > 0;
  }

  private static long millis(Duration ttl) {
    return Math.max(1, ttl.toMillis());
  }

  @Override
  CompletionStage<Void> remove(byte[] key) {
    byte[] redisKey = prefixed(key);
    return write(redisKey, commands -> commands.del(redisKey).thenApply(ok -> null));
  }

  @Override
  CompletionStage<Void> removeAll(List<byte[]> keys) {
    if (routes instanceof ClusterRoutes) {
      return super.removeAll(keys); // A cluster rejects a command with keys of different slots.
    }
    byte[][] redisKeys = keys.stream().map(this::prefixed).toArray(byte[][]::new);
    return write(redisKeys[0], commands -> commands.del(redisKeys).thenApply(count -> null));
  }

  @Override
  CompletionStage<Boolean> replace(
      byte[] key, byte @Nullable [] expected, byte @Nullable [] value, Duration ttl) {
    byte[] redisKey = prefixed(key);
    if (expected != null) {
      String mode = value == null ? "remove" : isForever(ttl) ? "" : "" + millis(ttl);
      byte[][] arguments = {expected, mode.getBytes(UTF_8), value == null ? new byte[0] : value};
      return write(
          redisKey,
          commands ->
              commands.eval(
                  REPLACE_SCRIPT, ScriptOutputType.BOOLEAN, new byte[][] {redisKey}, arguments));
    }
    if (value == null) {
      throw new IllegalArgumentException("the expected and the new value are both null");
    }
    return write(
        redisKey,
        commands ->
            commands.set(redisKey, value, setArgsWithTtl(ttl).nx()).thenApply("OK"::equals));
  }

  /**
   * Sends a write. Redis reports the change to this connection after the write's response, so a
   * pipelined ping makes the caller wait for that report. Otherwise the report could arrive during
   * the caller's next read, and keep its result from being cached.
   */
  private <T> CompletionStage<T> write(
      byte[] redisKey, Function<RedisAsyncCommands<byte[], byte[]>, CompletionStage<T>> command) {
    return send(
        redisKey,
        commands -> command.apply(commands).thenCombine(commands.ping(), (result, pong) -> result));
  }

  /**
   * Returns whether there is a prefix that ends with a delimiter, because the prefix {@code user}
   * would also match the keys of the prefix {@code users}.
   */
  @Override
  boolean ownsAllKeys() {
    return new String(prefix, UTF_8).matches("(?s).*\\p{Punct}");
  }

  @Override
  CompletionStage<List<byte[]>> keys() {
    if (isClosed) {
      return CompletableFuture.failedFuture(new IllegalStateException("closed"));
    }
    return routes
        .keys(prefixScanArgs())
        .thenApply(keys -> keys.stream().map(this::withoutPrefix).toList());
  }

  /** Returns arguments that select all string values whose key has the prefix. */
  private KeyScanArgs prefixScanArgs() {
    String quoted = new String(prefix, UTF_8).replaceAll("([*?\\[\\]\\\\])", "\\\\$1");
    return new KeyScanArgs().type("string").match(quoted + "*").limit(1_000);
  }

  private byte[] prefixed(byte[] key) {
    byte[] redisKey = Arrays.copyOf(prefix, prefix.length + key.length);
    System.arraycopy(key, 0, redisKey, prefix.length, key.length);
    return redisKey;
  }

  private byte[] withoutPrefix(byte[] redisKey) {
    return Arrays.copyOfRange(redisKey, prefix.length, redisKey.length);
  }

  @Override
  public void close() {
    isClosed = true;
    states.stopListening(this);
    disconnect.run();
  }

  /**
   * Creates the heartbeat thread. It inherits no thread-locals, because it outlives the application
   * request during which the store was connected.
   */
  private static Thread heartbeatThread(Runnable task) {
    Thread thread = new Thread(null, task, "redis-heartbeat", 0, false);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Parses an address. The parser's exception is not attached as the cause, because its message
   * includes the password.
   */
  private static RedisURI parseUri(String uri) {
    try {
      return RedisURI.create(uri);
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IllegalArgumentException(
          "an address must have the form redis://[user:password@]host[:port][/database], with special characters percent-encoded");
    }
  }
}

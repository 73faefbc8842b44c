package io.ashlar.cache.redis;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A builder of {@link RedisStore} instances. Not thread-safe. */
public final class RedisStoreBuilder {
  final List<RedisURI> uris;
  boolean cluster;
  @Nullable String prefix;
  Duration timeout = Duration.ofSeconds(1);
  Duration heartbeat = Duration.ofSeconds(1);
  SslOptions ssl = SslOptions.create();

  RedisStoreBuilder(List<RedisURI> uris) {
    if (uris.isEmpty()) {
      throw new IllegalArgumentException("no address");
    }
    this.uris = List.copyOf(uris);
  }

  /**
   * Declares that the addresses belong to a Redis Cluster. Default: a single server, or Sentinels
   * that monitor it.
   *
   * @return this builder
   */
  public RedisStoreBuilder cluster() {
    cluster = true;
    return this;
  }

  /**
   * Sets a prefix for all keys in Redis, which keeps the caches on one server apart. A cache needs
   * a prefix or a {@linkplain RedisStore#namespace namespace}. {@link TieredCache#invalidateAll}
   * needs a prefix that ends with a delimiter. No cache's prefix may begin with the prefix of
   * another.
   *
   * @param prefix the prefix, for example {@code "users:"}; empty for a cache that has its database
   *     to itself
   * @return this builder
   */
  public RedisStoreBuilder prefix(String prefix) {
    this.prefix = Objects.requireNonNull(prefix, "prefix");
    return this;
  }

  /**
   * Sets the longest time to wait for a response. Default: one second.
   *
   * @param timeout a positive duration
   * @return this builder
   * @throws IllegalArgumentException if the duration is not positive
   */
  public RedisStoreBuilder timeout(Duration timeout) {
    DurationOptions.positive("timeout", timeout);
    this.timeout = timeout;
    return this;
  }

  /**
   * Sets the interval at which connections are pinged and the topology of a cluster is read. A
   * hanging connection is detected after one heartbeat plus one {@link #timeout}; until then
   * changes may go unnoticed. Default: one second.
   *
   * @param interval at least one millisecond
   * @return this builder
   * @throws IllegalArgumentException if it is shorter
   */
  public RedisStoreBuilder heartbeat(Duration interval) {
    if (interval.toMillis() < 1) {
      throw new IllegalArgumentException("heartbeat=" + interval + ", must be >= 1 ms");
    }
    heartbeat = interval;
    return this;
  }

  /**
   * Sets the certificates for {@code rediss://} addresses. Default: the JVM's trust store.
   *
   * @param ssl Lettuce's TLS options
   * @return this builder
   */
  public RedisStoreBuilder ssl(SslOptions ssl) {
    this.ssl = Objects.requireNonNull(ssl, "ssl");
    return this;
  }

  /**
   * Connects to Redis. Waits for the first attempt, but at most ten seconds. If the attempt fails,
   * the store is returned nevertheless and continues to try, so a service can start while its cache
   * is down.
   *
   * @return a new store, for use by one cache
   * @throws IllegalStateException if there are several addresses without {@link #cluster}
   */
  public RedisStore connect() {
    if (uris.size() > 1 && !cluster) {
      throw new IllegalStateException(
          "several addresses need cluster(); for Sentinels, use one redis-sentinel:// address");
    }
    return new RedisStore(this);
  }
}

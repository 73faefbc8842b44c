package io.ashlar.spring.cache;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of all caches.
 *
 * @param enabled Whether the starter supplies the cache manager. Any other property enables it,
 *     too.
 * @param transactionAware Whether puts and evictions wait for the commit of the current
 *     transaction.
 * @param defaults Settings of every cache, unless it has its own.
 * @param caches Settings of single caches, by name.
 * @param redis Connection to the second level.
 */
@ConfigurationProperties(prefix = "ashlar.cache", ignoreUnknownFields = false)
record CacheProperties(
    @DefaultValue("true") boolean enabled,
    boolean transactionAware,
    @DefaultValue Settings defaults,
    @DefaultValue Map<String, Settings> caches,
    @DefaultValue Redis redis) {
  /**
   * The properties of one cache.
   *
   * @param maximumSize Maximum number of entries in this process. Default: 10,000.
   * @param expireAfterWrite Time to live of an entry. Default: unlimited, or one hour in Redis.
   * @param expireAfterAccess Time after which an unused entry expires. Not for shared caches.
   * @param refreshAfterWrite Age at which a method reloads its entry in one of its callers. Not for
   *     shared caches.
   * @param jitter Share by which times to live are shortened at random, from 0 to 1.
   * @param cacheNulls Whether null results are cached. Default: true.
   * @param shared Whether the values are kept in Redis, with copies in this process.
   */
  record Settings(
      @Nullable Long maximumSize,
      @Nullable Duration expireAfterWrite,
      @Nullable Duration expireAfterAccess,
      @Nullable Duration refreshAfterWrite,
      @Nullable Double jitter,
      @Nullable Boolean cacheNulls,
      @Nullable Boolean shared) {}

  /**
   * The properties of the second level.
   *
   * @param uris Addresses such as redis://localhost:6379 or redis-sentinel://host#primary. Default:
   *     those of spring.data.redis.
   * @param cluster Whether the addresses belong to a Redis Cluster.
   * @param keyPrefix Prefix of all keys, before the name of the cache.
   * @param timeout Maximum time for a request.
   */
  record Redis(
      @DefaultValue List<String> uris,
      boolean cluster,
      @DefaultValue("ashlar:") String keyPrefix,
      @Nullable Duration timeout) {}
}

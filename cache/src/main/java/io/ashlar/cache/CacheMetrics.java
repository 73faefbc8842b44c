package io.ashlar.cache;

import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.cache.protection.GuardedCacheStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Exports the statistics of a cache as Micrometer meters. The names are those of Micrometer's own
 * cache binders wherever they define one, so existing dashboards work. Every meter has the tag
 * {@code cache} with the value of {@link MinimalCache#name}.
 *
 * <table>
 * <caption>Meters of a {@link Cache}</caption>
 * <tr><th>name</th><th>additional tag</th><th>meaning</th></tr>
 * <tr><td>{@code cache.size}</td><td></td><td>current number of entries</td></tr>
 * <tr><td>{@code cache.maximum}</td><td></td><td>maximum number of entries, or their maximum total
 * weight</td></tr>
 * <tr><td>{@code cache.weight}</td><td></td><td>their current total weight</td></tr>
 * <tr><td>{@code cache.removals.pending}</td><td></td><td>removals that the listener has not
 * finished processing</td></tr>
 * <tr><td>{@code cache.gets}</td><td>{@code result=hit|miss}</td><td>requests</td></tr>
 * <tr><td>{@code cache.puts}</td><td></td><td>values put or loaded</td></tr>
 * <tr><td>{@code cache.evictions}</td><td></td><td>entries evicted</td></tr>
 * <tr><td>{@code cache.eviction.weight}</td><td></td><td>total weight of the evicted
 * entries</td></tr>
 * <tr><td>{@code cache.load}</td><td>{@code result=success|failure}</td><td>loads</td></tr>
 * <tr><td>{@code cache.load.duration}</td><td></td><td>total time spent loading</td></tr>
 * </table>
 *
 * <table>
 * <caption>Meters of a {@link GuardedCache}</caption>
 * <tr><th>name</th><th>additional tag</th><th>meaning</th></tr>
 * <tr><td>{@code cache.size}</td><td></td><td>current number of values and cached absences</td></tr>
 * <tr><td>{@code cache.guard.gets}</td><td>{@code
 * result=fresh|stale|stale-on-error|absent|impossible|waited}</td><td>requests, by how they were
 * served</td></tr>
 * <tr><td>{@code cache.guard.loads}</td><td></td><td>calls of the loader</td></tr>
 * <tr><td>{@code cache.guard.failures}</td><td></td><td>calls that failed</td></tr>
 * </table>
 *
 * <p>The registry does not keep the cache from being garbage-collected. Reading a meter briefly
 * takes the cache's lock. Requires {@code io.micrometer:micrometer-core}, which is an optional
 * dependency of this module.
 */
public final class CacheMetrics implements MeterBinder {
  private final MinimalCache<?, ?> cache;
  private final Tags tags;

  /**
   * Creates the meters of one cache. They replace those of an earlier cache with the same name.
   *
   * @param cache the cache to measure
   */
  public CacheMetrics(MinimalCache<?, ?> cache) {
    this(cache, Tags.empty());
  }

  /**
   * Creates the meters of one cache. They replace those of an earlier cache with the same name and
   * tags.
   *
   * @param cache the cache to measure
   * @param tags additional tags for all meters
   */
  public CacheMetrics(MinimalCache<?, ?> cache, Iterable<Tag> tags) {
    this.cache = Objects.requireNonNull(cache, "cache");
    this.tags = Tags.of(tags).and("cache", cache.name());
  }

  /**
   * Registers the meters.
   *
   * @throws IllegalArgumentException if this kind of cache has no statistics
   */
  @Override
  public void bindTo(MeterRegistry registry) {
    Meters meters =
        new Meters(Objects.requireNonNull(registry, "registry"), new MeterSet(registry), tags);
    if (cache instanceof Cache<?, ?> local) {
      bind(local, meters);
    } else if (cache instanceof GuardedCache<?, ?> guarded) {
      bind(guarded, meters);

    } else {
      throw new IllegalArgumentException(
          "cache=" + cache.name() + ", has no statistics: " + cache.getClass().getName());
    }
  }

  private static void bind(Cache<?, ? extends @Nullable Object> local, Meters meters) {
    meters.gauge("cache.size", "Entries in the cache", local, c -> c.size());
    meters.gauge("cache.maximum", "Maximum size or weight", local, c -> c.maximum());
    meters.gauge("cache.weight", "Weight of the entries", local, c -> c.weightedSize());
    meters.gauge(
        "cache.removals.pending",
        "Removals that the listener has not finished processing",
        local,
        c -> c.pendingRemovals());
    Counts<CacheStats> counts =
        (name, description, count, tags) ->
            meters.count(name, description, local, c -> count.applyAsDouble(c.stats()), tags);
    counts.add("cache.gets", "Requests", CacheStats::hits, "result", "hit");
    counts.add("cache.gets", "Requests", CacheStats::misses, "result", "miss");
    counts.add("cache.puts", "Values put or loaded", CacheStats::puts);
    counts.add("cache.evictions", "Entries evicted", CacheStats::evictions);
    counts.add("cache.eviction.weight", "Weight evicted", CacheStats::evictedWeight);
    counts.add("cache.load", "Loads", CacheStats::loadSuccesses, "result", "success");
    counts.add("cache.load", "Loads", CacheStats::loadFailures, "result", "failure");
    meters.time(
        "cache.load.duration", "Total time of all loads", local, c -> c.stats().totalLoadNanos());
  }

  private static void bind(GuardedCache<?, ?> guarded, Meters meters) {
    meters.gauge("cache.size", "Values in the cache", guarded, GuardedCache::size);
    Counts<GuardedCacheStats> counts =
        (name, description, count, tags) ->
            meters.count(name, description, guarded, c -> count.applyAsDouble(c.stats()), tags);
    counts.add("cache.guard.gets", "Requests", GuardedCacheStats::fresh, "result", "fresh");
    counts.add("cache.guard.gets", "Requests", GuardedCacheStats::stale, "result", "stale");
    counts.add(
        "cache.guard.gets",
        "Requests",
        GuardedCacheStats::staleOnError,
        "result",
        "stale-on-error");
    counts.add("cache.guard.gets", "Requests", GuardedCacheStats::absent, "result", "absent");
    counts.add(
        "cache.guard.gets", "Requests", GuardedCacheStats::impossible, "result", "impossible");
    counts.add("cache.guard.gets", "Requests", GuardedCacheStats::waited, "result", "waited");
    counts.add("cache.guard.loads", "Calls of the loader", GuardedCacheStats::loads);
    counts.add(
        "cache.guard.failures", "Failed calls of the loader", GuardedCacheStats::loadFailures);
  }

  /** Registers a counter that reads one count of a snapshot of the statistics. */
  @FunctionalInterface
  private interface Counts<S> {
    void add(String name, String description, ToDoubleFunction<S> count, String... tags);
  }

  /** Registers meters with the name of one cache. */
  private record Meters(MeterRegistry registry, MeterSet set, Tags common) {
    <C> void gauge(
        String name, String description, C cache, ToDoubleFunction<C> value, String... tags) {
      Gauge.Builder<C> meter = Gauge.builder(name, cache, value).description(description);
      set.add(name, common.and(tags), () -> meter.tags(common.and(tags)).register(registry));
    }

    <C> void count(
        String name, String description, C cache, ToDoubleFunction<C> value, String... tags) {
      FunctionCounter.Builder<C> meter =
          FunctionCounter.builder(name, cache, value).description(description);
      set.add(name, common.and(tags), () -> meter.tags(common.and(tags)).register(registry));
    }

    <C> void time(String name, String description, C cache, ToDoubleFunction<C> nanos) {
      TimeGauge.Builder<C> meter =
          TimeGauge.builder(name, cache, TimeUnit.NANOSECONDS, nanos).description(description);
      set.add(name, common, () -> meter.tags(common).register(registry));
    }
  }
}

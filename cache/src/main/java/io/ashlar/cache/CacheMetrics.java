package io.ashlar.cache;

import io.ashlar.cache.protection.GuardStats;
import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.cache.statistics.MeterSet;
import io.ashlar.cache.tier.TierStats;
import io.ashlar.cache.tier.TieredCache;
import io.ashlar.cache.update.WriteBehindCache;
import io.ashlar.cache.update.WriteBehindStats;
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
 * {@code cache} with the value of {@link Cache#name}.
 *
 * <table>
 * <caption>Meters of a {@link LocalCache}</caption>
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
 * <tr><td>{@code cache.size}</td><td></td><td>current number of values</td></tr>
 * <tr><td>{@code cache.guard.absences}</td><td></td><td>keys cached as absent</td></tr>
 * <tr><td>{@code cache.guard.gets}</td><td>{@code
 * result=fresh|stale|stale-on-error|absent|impossible|waited}</td><td>requests, by how they were
 * served</td></tr>
 * <tr><td>{@code cache.guard.loads}</td><td></td><td>calls of the loader</td></tr>
 * <tr><td>{@code cache.guard.failures}</td><td></td><td>calls that failed</td></tr>
 * </table>
 *
 * <table>
 * <caption>Meters of a {@link TieredCache}</caption>
 * <tr><th>name</th><th>additional tags</th><th>meaning</th></tr>
 * <tr><td>{@code cache.size}</td><td></td><td>current number of local copies</td></tr>
 * <tr><td>{@code cache.tier.gets}</td><td>{@code level=local, result=hit}</td><td>requests served
 * locally</td></tr>
 * <tr><td>{@code cache.tier.gets}</td><td>{@code level=remote, result=hit|miss}</td><td>requests
 * served by the remote level</td></tr>
 * <tr><td>{@code cache.tier.failures}</td><td></td><td>failed reads and writes of the remote
 * level</td></tr>
 * <tr><td>{@code cache.tier.invalidations}</td><td></td><td>key invalidations reported by the
 *     remote level</td></tr>
 * <tr><td>{@code cache.tier.flushes}</td><td></td><td>times when all copies were dropped</td></tr>
 * <tr><td>{@code cache.tier.staleness}</td><td></td><td>how long changes may have gone unnoticed;
 * set an alert on it</td></tr>
 * </table>
 *
 * <table>
 * <caption>Meters of a {@link WriteBehindCache}</caption>
 * <tr><th>name</th><th>meaning</th></tr>
 * <tr><td>{@code cache.write.dirty}</td><td>keys whose latest change is not written yet; set an alert
 * on it</td></tr>
 * <tr><td>{@code cache.write.changes}</td><td>accepted puts and deletions</td></tr>
 * <tr><td>{@code cache.write.coalesced}</td><td>changes that replaced an unwritten one</td></tr>
 * <tr><td>{@code cache.write.calls}</td><td>calls of the writer</td></tr>
 * <tr><td>{@code cache.write.failures}</td><td>calls that failed</td></tr>
 * <tr><td>{@code cache.write.written}</td><td>changes that the store has acknowledged</td></tr>
 * <tr><td>{@code cache.write.given.up}</td><td>changes abandoned after their last attempt</td></tr>
 * </table>
 *
 * <p>The caches that also write keep their values in a {@link LocalCache}. Bind that one, too.
 *
 * <p>The registry does not keep the cache from being garbage-collected. Reading a meter briefly
 * takes the cache's lock. Requires {@code io.micrometer:micrometer-core}, which is an optional
 * dependency of this module.
 */
public final class CacheMetrics implements MeterBinder {
  private final Cache<?, ?> cache;
  private final Tags tags;

  /**
   * Creates the meters of one cache. They replace those of an earlier cache with the same name, and
   * are removed when the cache is closed.
   *
   * @param cache the cache to measure
   */
  public CacheMetrics(Cache<?, ?> cache) {
    this(cache, Tags.empty());
  }

  /**
   * Creates the meters of one cache. They replace those of an earlier cache with the same name and
   * tags, and are removed when the cache is closed.
   *
   * @param cache the cache to measure
   * @param tags additional tags for all meters
   */
  public CacheMetrics(Cache<?, ?> cache, Iterable<Tag> tags) {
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
    if (cache instanceof LocalCache<?, ?> local) {
      bind(local, meters);
    } else if (cache instanceof GuardedCache<?, ?> guarded) {
      bind(guarded, meters);
    } else if (cache instanceof TieredCache<?, ?> tiered) {
      bind(tiered, meters);
      tiered.onClose(meters.set::remove);
    } else if (cache instanceof WriteBehindCache<?, ?> behind) {
      bind(behind, meters);
      behind.onClose(meters.set::remove);
    } else {
      throw new IllegalArgumentException(
          "cache=" + cache.name() + ", has no statistics: " + cache.getClass().getName());
    }
  }

  private static void bind(LocalCache<?, ? extends @Nullable Object> local, Meters meters) {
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
    meters.gauge("cache.guard.absences", "Absent keys", guarded, GuardedCache::absences);
    Counts<GuardStats> counts =
        (name, description, count, tags) ->
            meters.count(name, description, guarded, c -> count.applyAsDouble(c.stats()), tags);
    counts.add("cache.guard.gets", "Requests", GuardStats::fresh, "result", "fresh");
    counts.add("cache.guard.gets", "Requests", GuardStats::stale, "result", "stale");
    counts.add(
        "cache.guard.gets", "Requests", GuardStats::staleOnError, "result", "stale-on-error");
    counts.add("cache.guard.gets", "Requests", GuardStats::absent, "result", "absent");
    counts.add("cache.guard.gets", "Requests", GuardStats::impossible, "result", "impossible");
    counts.add("cache.guard.gets", "Requests", GuardStats::waited, "result", "waited");
    counts.add("cache.guard.loads", "Calls of the loader", GuardStats::loads);
    counts.add("cache.guard.failures", "Failed calls of the loader", GuardStats::failures);
  }

  private static void bind(TieredCache<?, ?> tiered, Meters meters) {
    meters.gauge("cache.size", "Local copies", tiered, TieredCache::localSize);
    meters.time(
        "cache.tier.staleness",
        "For how long changes may have gone unnoticed",
        tiered,
        c -> c.staleness().toNanos());
    Counts<TierStats> counts =
        (name, description, count, tags) ->
            meters.count(name, description, tiered, c -> count.applyAsDouble(c.stats()), tags);
    counts.add(
        "cache.tier.gets", "Requests", TierStats::localHits, "level", "local", "result", "hit");
    counts.add(
        "cache.tier.gets", "Requests", TierStats::remoteHits, "level", "remote", "result", "hit");
    counts.add(
        "cache.tier.gets",
        "Requests",
        TierStats::remoteMisses,
        "level",
        "remote",
        "result",
        "miss");
    counts.add("cache.tier.failures", "Failed remote requests", TierStats::remoteFailures);
    counts.add("cache.tier.invalidations", "Keys changed by others", TierStats::invalidations);
    counts.add("cache.tier.flushes", "Times when all copies were dropped", TierStats::flushes);
  }

  private static void bind(WriteBehindCache<?, ?> behind, Meters meters) {
    meters.gauge("cache.write.dirty", "Unwritten keys", behind, c -> c.stats().dirty());
    Counts<WriteBehindStats> counts =
        (name, description, count, tags) ->
            meters.count(name, description, behind, c -> count.applyAsDouble(c.stats()), tags);
    counts.add("cache.write.changes", "Puts and deletions", WriteBehindStats::changes);
    counts.add(
        "cache.write.coalesced", "Changes that replaced another", WriteBehindStats::coalesced);
    counts.add("cache.write.calls", "Calls of the writer", WriteBehindStats::calls);
    counts.add("cache.write.failures", "Failed calls of the writer", WriteBehindStats::failedCalls);
    counts.add("cache.write.written", "Changes written", WriteBehindStats::written);
    counts.add("cache.write.given.up", "Changes given up", WriteBehindStats::deadLettered);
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

package io.ashlar.cache.redis;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Exports the statistics of a two-level cache as Micrometer meters. Every meter has the tag {@code
 * cache} with the cache's name. The meters replace those of an earlier cache with the same name and
 * tags, and are removed when the cache is closed.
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
 * <p>Requires {@code io.micrometer:micrometer-core}, which is an optional dependency of this
 * module.
 */
public final class TierMetrics implements MeterBinder {
  private final TieredCache<?, ?> cache;
  private final Tags tags;

  /**
   * Creates the meters of one cache.
   *
   * @param cache the cache to measure
   */
  public TierMetrics(TieredCache<?, ?> cache) {
    this(cache, Tags.empty());
  }

  /**
   * Creates the meters of one cache.
   *
   * @param cache the cache to measure
   * @param tags additional tags for all meters
   */
  public TierMetrics(TieredCache<?, ?> cache, Iterable<Tag> tags) {
    this.cache = Objects.requireNonNull(cache, "cache");
    this.tags = Tags.of(tags).and("cache", cache.name());
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(Objects.requireNonNull(registry, "registry"));
    meters.add(
        "cache.size",
        tags,
        () ->
            Gauge.builder("cache.size", cache, TieredCache::localSize)
                .description("Local copies")
                .tags(tags)
                .register(registry));
    meters.add(
        "cache.tier.staleness",
        tags,
        () ->
            TimeGauge.builder(
                    "cache.tier.staleness",
                    cache,
                    TimeUnit.NANOSECONDS,
                    measured -> measured.staleness().toNanos())
                .description("For how long changes may have gone unnoticed")
                .tags(tags)
                .register(registry));
    for (Count count : counts()) {
      meters.add(
          count.name,
          count.tags,
          () ->
              FunctionCounter.builder(
                      count.name, cache, measured -> count.value.applyAsDouble(measured.stats()))
                  .description(count.description)
                  .tags(count.tags)
                  .register(registry));
    }
    cache.onClose(meters::remove);
  }

  private record Count(
      String name, String description, Tags tags, ToDoubleFunction<TierStats> value) {}

  private List<Count> counts() {
    return List.of(
        gets("local", "hit", TierStats::localHits),
        gets("remote", "hit", TierStats::remoteHits),
        gets("remote", "miss", TierStats::remoteMisses),
        new Count("cache.tier.failures", "Failed remote requests", tags, TierStats::remoteFailures),
        new Count(
            "cache.tier.invalidations", "Keys changed by others", tags, TierStats::invalidations),
        new Count(
            "cache.tier.flushes", "Times when all copies were dropped", tags, TierStats::flushes));
  }

  private Count gets(String level, String result, ToDoubleFunction<TierStats> value) {
    return new Count(
        "cache.tier.gets", "Requests", tags.and("level", level, "result", result), value);
  }
}

package io.ashlar.resilience.redis;

import io.ashlar.resilience.meter.MeterSet;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.ToDoubleFunction;

/**
 * Publishes the counters {@code ashlar.resilience.redislimiter.rejected} and {@code
 * ashlar.resilience.redislimiter.local} of a limiter, with the tag {@code name}. Requires {@code
 * io.micrometer:micrometer-core}, an optional dependency. Thread-safe.
 */
public final class RedisLimiterMetrics implements MeterBinder, AutoCloseable {
  private final RedisLimiter limiter;
  private final Queue<MeterSet> bound = new ConcurrentLinkedQueue<>();

  /**
   * Creates a binder.
   *
   * @param limiter the limiter
   */
  public RedisLimiterMetrics(RedisLimiter limiter) {
    this.limiter = Objects.requireNonNull(limiter, "limiter");
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    MeterSet meters = new MeterSet(Objects.requireNonNull(registry, "registry"));
    bound.add(meters);
    registerCounter(meters, "rejected", "Requests rejected", RedisLimiter::rejected);
    registerCounter(
        meters, "local", "Requests decided without Redis", RedisLimiter::decidedLocally);
  }

  private void registerCounter(
      MeterSet meters, String suffix, String description, ToDoubleFunction<RedisLimiter> value) {
    String name = "ashlar.resilience.redislimiter." + suffix;
    Tags tags = Tags.of("name", limiter.name());
    meters.add(
        name,
        tags,
        FunctionCounter.builder(name, limiter, value).tags(tags).description(description)
            ::register);
  }

  /** Removes the meters from their registries. */
  @Override
  public void close() {
    bound.forEach(MeterSet::remove);
  }
}

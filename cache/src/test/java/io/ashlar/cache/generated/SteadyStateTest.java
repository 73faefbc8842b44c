package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheMetrics;
import io.ashlar.cache.LoadInterruptedException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.steady.SteadyState;
import io.ashlar.testkit.steady.VirtualThreads;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;

/**
 * The front page's cache under keys that never repeat, while one load hangs and its callers give
 * up.
 */
@Tag("long")
@Tag("generated")
class SteadyStateTest {
  private static final int STEPS_PER_ROUND = Tier.select(600, 600, 60_000);
  private static final int THREADS = 4;
  private static final long FROZEN_KEY = -1;

  private final AtomicLong nanos = new AtomicLong();
  private final Cache<Long, String> cache =
      Cache.builder()
          .maximumSize(1_000)
          .expireAfterWrite(Duration.ofMinutes(10))
          .refreshAfterWrite(Duration.ofMinutes(1))
          .ticker(nanos::get)
          .build((Long key) -> "user " + key);

  @Seeds(1)
  void nothingGrows(SeededRandom random) throws Exception {
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new CacheMetrics(cache).bindTo(registry);
    cache.async().get(FROZEN_KEY, key -> new CompletableFuture<>());

    SteadyState.ofProcess(512 << 10)
        .gauge("meters", () -> registry.getMeters().size(), 0)
        .verify(round -> {
          ExecutorService threads =
              Executors.newFixedThreadPool(
                  THREADS, random.nextBoolean() ? Thread.ofVirtual().factory() : Thread::new);
          List<Future<?>> callers = new ArrayList<>();
          for (int i = 0; i < THREADS; i++) {
            Random choices = new Random(random.nextLong());
            // All threads use the same keys, so that they also wait for each other.
            callers.add(
                threads.submit(() ->
                    LongStream.range(0, STEPS_PER_ROUND)
                        .forEach(step -> use((long) round * STEPS_PER_ROUND + step, choices))));
          }
          threads.shutdown();
          for (Future<?> caller : callers) {
            caller.get();
          }
        });

    VirtualThreads.assertSchedulable();
  }

  private enum Departure {
    CANCEL,
    COMPLETE_BULK_LOAD,
    TIME_OUT_REFRESH,
    INTERRUPT
  }

  private void use(long key, Random random) {
    nanos.addAndGet(Duration.ofMillis(random.nextInt(300)).toNanos());
    assertThat(cache.get(Math.max(0, key - random.nextInt(500)))).startsWith("user");
    cache
        .asMap()
        .compute(
            key,
            (same, old) -> {
              Thread.yield();
              return random.nextInt(10) == 0 ? null : "user " + key;
            });
    switch (Choices.sample(random, Departure.class)) {
      case CANCEL -> cache.async().get(FROZEN_KEY, same -> new CompletableFuture<>()).cancel(false);
      case COMPLETE_BULK_LOAD ->
          cache
              .async()
              .getAll(List.of(FROZEN_KEY), keys -> new CompletableFuture<>())
              .complete(Map.of());
      case TIME_OUT_REFRESH ->
          cache.refresh(FROZEN_KEY).completeExceptionally(new TimeoutException());
      case INTERRUPT -> {
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> cache.get(FROZEN_KEY))
            .isInstanceOf(LoadInterruptedException.class);
        assertThat(Thread.interrupted()).isTrue();
      }
    }
  }
}

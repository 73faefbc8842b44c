package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.VirtualTime;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests threads that race for the same permits. */
@Tag("jdk")
class KeyedConcurrencyTest {
  private static final int THREADS = 4;
  private static final int KEYS = 20_000;
  private static final int BURST = 3;

  /** Each new key is met by all threads at about the same time, and gets one burst. */
  @Test
  void givesANewKeyOneBurstWhicheverThreadIsFirst() throws Exception {
    KeyedLimiter limiter =
        KeyedLimiter.builder(Limit.tokenBucket(Rate.of(BURST, Duration.ofDays(1)), BURST))
            .capacity(1_000_000)
            .ticker(new VirtualTime())
            .seeds(SeededRandom.of(3))
            .build();
    CyclicBarrier start = new CyclicBarrier(THREADS);
    ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    List<Future<int[]>> parts = new ArrayList<>();

    for (int t = 0; t < THREADS; t++) {
      parts.add(
          executor.submit(() -> {
            int[] granted = new int[KEYS];
            start.await(60, TimeUnit.SECONDS);
            for (int key = 0; key < KEYS; key++) {
              for (int i = 0; i < BURST; i++) {
                granted[key] += limiter.tryAcquire(key) ? 1 : 0;
              }
            }
            return granted;
          }));
    }
    int[] all = new int[KEYS];
    for (Future<int[]> part : parts) {
      int[] granted = part.get(60, TimeUnit.SECONDS);
      for (int key = 0; key < KEYS; key++) {
        all[key] += granted[key];
      }
    }
    executor.shutdown();

    assertThat(all).containsOnly(BURST);
  }

  /** Every reading of the clock advances it, so readings go stale while queues fill and empty. */
  @ParameterizedTest
  @ValueSource(strings = {"keyed", "token bucket", "sliding log"})
  void contendingThreadsKeepTheBound(String kind) throws Exception {
    AtomicLong nanos = new AtomicLong();
    LongSupplier ticker =
        () -> {
          long now = nanos.addAndGet(1_000_000);
          if (now % 7 == 0) {
            Thread.yield();
          }
          return now;
        };
    Rate rate = Rate.of(BURST, Duration.ofMillis(10 * BURST));
    Limit bucket = Limit.tokenBucket(rate, BURST);
    KeyedLimiter keyed = KeyedLimiter.builder(bucket).ticker(ticker).build();
    RateLimiter limiter =
        RateLimiter.builder(kind.equals("sliding log") ? Limit.slidingLog(rate) : bucket)
            .ticker(ticker)
            .build();
    Callable<Integer> caller =
        () -> {
          int granted = 0;
          for (int i = 0; i < 5_000; i++) {
            try {
              if (kind.equals("keyed")) {
                keyed.acquire("alice");
              } else {
                limiter.reserve(1, Duration.ofMillis(20));
              }
              granted++;
            } catch (RateLimitedException expected) {
              // Most requests exceed the rate.
            }
          }
          return granted;
        };
    ExecutorService executor = Executors.newFixedThreadPool(THREADS);
    long granted = 0;
    for (Future<Integer> part : executor.invokeAll(Collections.nCopies(THREADS, caller))) {
      granted += part.get();
    }
    executor.shutdown();

    assertThat(granted).isBetween((long) BURST, nanos.get() / 10_000_000 + 2 + BURST);
  }
}

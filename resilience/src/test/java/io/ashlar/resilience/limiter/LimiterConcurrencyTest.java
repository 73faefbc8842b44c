package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.resilience.VirtualTime;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests races between real threads. */
@Tag("jdk")
class LimiterConcurrencyTest {
  private static final int THREADS = 4;
  private static final long BURST = 400_000;

  private static RateLimiter limiter(String kind, VirtualTime clock) {
    Rate rate = Rate.of(BURST, Duration.ofDays(1));
    return switch (kind) {
      case "bucket" ->
          RateLimiter.builder()
              .limit(Limit.tokenBucket(rate, rate.permits()))
              .ticker(clock)
              .build();
      case "fixed" -> RateLimiter.builder().limit(Limit.fixedWindow(rate)).ticker(clock).build();
      default -> RateLimiter.builder().limit(Limit.slidingWindow(rate)).ticker(clock).build();
    };
  }

  private static long together(LongSupplier body) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    try {
      List<Future<Long>> parts = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        parts.add(threads.submit(body::getAsLong));
      }
      long sum = 0;
      for (Future<Long> part : parts) {
        sum += part.get(30, TimeUnit.SECONDS);
      }
      return sum;
    } finally {
      threads.shutdownNow();
    }
  }

  /**
   * Red when {@code WaitQueue.request} writes without comparing, or a meter is read without the
   * lock.
   */
  @ParameterizedTest
  @ValueSource(strings = {"bucket", "fixed", "sliding"})
  void grantsExactlyTheBurstToManyThreads(String kind) throws Exception {
    RateLimiter limiter = limiter(kind, new VirtualTime());

    long granted =
        together(() -> {
          long mine = 0;
          for (int i = 0; i < BURST; i++) {
            mine += limiter.tryAcquire() ? 1 : 0;
          }
          return mine;
        });

    assertThat(granted).isEqualTo(BURST);
  }

  /** Permits that are returned while others are taken are neither lost nor doubled. */
  @Test
  void isFullAgainWhenAllPermitsWereReturned() throws Exception {
    RateLimiter bucket = limiter("bucket", new VirtualTime());

    together(() -> {
      for (int i = 0; i < 5_000; i++) {
        if (bucket.tryAcquire(2)) {
          bucket.refund(1);
          bucket.refund(1);
        }
      }
      return 0;
    });

    assertThat(bucket.availablePermits()).isEqualTo(BURST);
  }

  @Test
  void wakesWaitersInRealTime() throws Exception {
    RateLimiter line =
        RateLimiter.builder().limit(Limit.leakyBucket(Rate.perSecond(2_000), 1_000)).build();

    long granted =
        together(() -> {
          long mine = 0;
          for (int i = 0; i < 25; i++) {
            line.acquire(1, Duration.ofSeconds(20));
            mine++;
          }
          return mine;
        });

    assertThat(granted).isEqualTo(25 * THREADS);
  }

  /** Red when a caller that leaves the line does not wake the next one. */
  @Test
  void forgetsNoCallerOfSeveralLimitsWhileOthersLeave() throws Exception {
    RateLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.leakyBucket(Rate.perSecond(4_000), 100_000))
            .maxWait(Duration.ofSeconds(20))
            .limit(Limit.slidingWindow(Rate.of(400, Duration.ofMillis(100))))
            .build();

    long served =
        together(() -> {
          long mine = 0;
          for (int i = 0; i < 200; i++) {

            CompletableFuture<Integer> other =
                limiter.callAsync(() -> CompletableFuture.completedFuture(1));
            if (i % 3 == 0) {
              other.cancel(false);
            }
            limiter.acquire(1, Duration.ofSeconds(20));
            mine++;
          }
          return mine;
        });

    assertThat(served).isEqualTo(200 * THREADS);
  }

  /**
   * A thread serves an earlier asynchronous caller before it parks, and is woken meanwhile. Red
   * when only the permit of LockSupport carries the wake-up: a lock in that call consumes it.
   */
  @Test
  @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void wakesAThreadWithTheRefundOfAnEarlierCaller() {
    AtomicLong now = new AtomicLong();
    CompositeLimiter limiter =
        RateLimiter.builder()
            .limit(Limit.tokenBucket(Rate.of(1, Duration.ofHours(1)), 1))
            .maxWait(Duration.ofDays(1))
            .ticker(now::get)
            .buildComposite();
    limiter.tryAcquire();
    CompletableFuture<Thread> earlier =
        limiter.callAsync(() -> {
          limiter.refund(1);
          LockSupport.parkNanos(1);
          return CompletableFuture.completedFuture(Thread.currentThread());
        });
    now.set(Duration.ofHours(1).toNanos());

    limiter.acquire(1, Duration.ofDays(1));

    assertThat(earlier.join()).isNotEqualTo(Thread.currentThread());
  }

  /** Red when a request boxes anything or allocates a state. */
  @Test
  void allocatesNothingForAGrantOrARejection() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    RateLimiter bucket =
        RateLimiter.builder().limit(Limit.tokenBucket(Rate.perSecond(1), 100_000)).build();
    RateLimiter window =
        RateLimiter.builder().limit(Limit.slidingWindow(Rate.perSecond(100_000))).build();
    ask(bucket, window, 10_000);

    long before = threads.getCurrentThreadAllocatedBytes();
    ask(bucket, window, 200_000);
    long allocated = threads.getCurrentThreadAllocatedBytes() - before;

    assertThat(allocated).isLessThan(200_000);
  }

  private static void ask(RateLimiter bucket, RateLimiter window, int times) {
    for (int i = 0; i < times; i++) {
      bucket.tryAcquire();
      window.tryAcquire();
    }
  }
}

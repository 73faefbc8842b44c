package io.ashlar.contracts.traffic;

import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.pipeline.Pipeline;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A guarded cache of 100 keys, whose values become stale several times during a fault of the store.
 */
@Tag("soak")
class GuardedCacheTrafficTest {
  @ParameterizedTest
  @EnumSource(names = "ALL_HANG", mode = EnumSource.Mode.EXCLUDE)
  void callsEndInTimeAndRecover(Fault fault) throws Exception {
    Traffic.check(new CachedStock(), fault, 0);
  }

  private static final class CachedStock implements Traffic.Subject {
    private static final int KEYS = 100;

    private final ExecutorService callers = Executors.newCachedThreadPool();
    private final AtomicInteger queries = new AtomicInteger();
    private final Bulkhead bulkhead = Bulkhead.builder(1_000).build();
    private final Guard guard =
        Pipeline.builder().bulkhead(bulkhead).timeLimiter(TimeLimiter.of(Traffic.TIMEOUT)).build();
    private final GuardedCache<Integer, Long> cache =
        GuardedCache.builder()
            .maximumSize(KEYS)
            .freshFor(Duration.ofMillis(500))
            .staleWhileRevalidate(Duration.ofSeconds(1))
            .staleIfError(Duration.ofMinutes(1))
            .build((Integer key) -> guard.call(this::query));

    private volatile Fault fault;

    /** The time since which the store works, or null during the fault. */
    private volatile Long healthySince = System.nanoTime();

    CachedStock() {
      for (int key = 0; key < KEYS; key++) {
        cache.get(key);
      }
    }

    /** Returns the time of the query, which shows a caller how old its value is. */
    private long query() throws IOException, InterruptedException {
      queries.incrementAndGet();
      try {
        Fault now = fault;
        if (now == Fault.HANGS) {
          new CountDownLatch(1).await();
        } else if (now == Fault.SLOW) {
          Traffic.slowly().join();
        } else if (now == Fault.ERRORS) {
          throw new IllegalStateException("the query failed");
        } else if (now == Fault.DIES) {
          throw new ConnectException("refused");
        }
        return System.nanoTime();
      } finally {
        queries.decrementAndGet();
      }
    }

    /** A value from before the fault counts as a failure once the store has worked for a while. */
    @Override
    public void call() {
      Long since = healthySince;
      long loadedAt = cache.get(ThreadLocalRandom.current().nextInt(KEYS));
      if (since != null && loadedAt - since < 0 && System.nanoTime() - since > 3_000_000_000L) {
        throw new IllegalStateException("the cache has not recovered");
      }
    }

    @Override
    public CompletableFuture<?> callAsync() {
      return CompletableFuture.runAsync(this::call, callers);
    }

    @Override
    public void begin(Fault next) {
      healthySince = null;
      fault = next;
    }

    @Override
    public void heal() {
      fault = null;
      healthySince = System.nanoTime();
    }

    @Override
    public Duration deadline() {
      return Traffic.TIMEOUT;
    }

    @Override
    public Map<String, Integer> held() {
      return Map.of("queries", queries.get(), "permits", bulkhead.inFlight());
    }

    @Override
    public void close() {
      callers.shutdown();
    }

    @Override
    public String toString() {
      return "GuardedCache";
    }
  }
}

package io.ashlar.cache.protection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.CacheMetrics;
import io.ashlar.conventions.LogCapture;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests a guarded cache in virtual time. Each test runs the background tasks explicitly. */
class GuardedCacheTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final Map<String, Integer> store = new HashMap<>();
  private final List<String> asked = new ArrayList<>();
  private Runnable whileLoading = () -> {};
  private boolean down;
  private final Logger log = (Logger) LoggerFactory.getLogger(GuardedCache.class);
  private Level level;

  private @Nullable Integer find(String key) throws IOException {
    asked.add(key);
    if (down) {
      throw new IOException("down");
    }
    Integer value = store.get(key);
    whileLoading.run();
    return value;
  }

  private GuardedCacheBuilder<Object> builder() {
    return GuardedCache.builder()
        .name("guarded")
        .maximumSize(10)
        .freshFor(Duration.ofNanos(10))
        .backoffAfterError(Duration.ofNanos(5))
        .executor(tasks::add)
        .ticker(nanos::get);
  }

  @BeforeEach
  void expectsFailures() {
    level = log.getLevel();
    log.setLevel(Level.OFF);
    store.put("a", 1);
  }

  @AfterEach
  void logsAgain() {
    log.setLevel(level);
  }

  @Test
  void doesNotReloadAFreshValue() {
    GuardedCache<String, Integer> values = builder().build(this::find);

    assertThat(values.get("a")).isEqualTo(1);
    nanos.addAndGet(9);
    assertThat(values.get("a")).isEqualTo(1);
    assertThat(asked).hasSize(1);
    nanos.addAndGet(1);
    store.put("a", 2);

    assertThat(values.get("a")).isEqualTo(2);
    assertThat(values.stats()).isEqualTo(new GuardedCacheStats(1, 0, 0, 0, 0, 2, 2, 0));
    assertThat(values.stats().requests()).isEqualTo(3);
    assertThat(values.size()).isEqualTo(1);
  }

  @Test
  void servesTheOldValueWhileTheNewOneIsLoaded() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(5)).build(this::find);
    values.get("a");
    store.put("a", 2);
    nanos.addAndGet(10);

    assertThat(values.get("a")).isEqualTo(1);
    assertThat(values.get("a")).isEqualTo(1);
    assertThat(tasks).as("once at a time").hasSize(1);
    tasks.remove().run();

    assertThat(values.get("a")).isEqualTo(2);
    assertThat(values.stats()).isEqualTo(new GuardedCacheStats(1, 2, 0, 0, 0, 1, 2, 0));
    nanos.addAndGet(15);
    store.put("a", 3);
    assertThat(values.get("a")).as("too old to be served").isEqualTo(3);
  }

  @Test
  void removesAValueIfItsRefreshReturnsNull() {
    GuardedCache<String, Integer> values =
        builder()
            .staleWhileRevalidate(Duration.ofNanos(5))
            .negative(Duration.ofNanos(5))
            .build(this::find);
    values.get("a");
    store.remove("a");
    nanos.addAndGet(10);
    values.get("a");
    tasks.remove().run();

    assertThat(values.get("a")).isNull();

    assertThat(asked).hasSize(2);
    assertThat(values.size()).as("the absence").isOne();
  }

  @Test
  void servesAStaleValueAndBacksOffIfTheStoreFails() {
    GuardedCache<String, Integer> values =
        builder().staleIfError(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    down = true;
    nanos.addAndGet(10);

    assertThat(values.get("a")).isEqualTo(1);
    nanos.addAndGet(4);
    assertThat(values.get("a")).isEqualTo(1);
    assertThat(asked).as("not asked again so soon").hasSize(2);
    nanos.addAndGet(1);
    assertThat(values.get("a")).isEqualTo(1);
    assertThat(asked).hasSize(3);
    assertThat(values.stats()).isEqualTo(new GuardedCacheStats(0, 0, 3, 0, 0, 1, 3, 2));

    nanos.addAndGet(15);
    assertThatThrownBy(() -> values.get("a"))
        .as("30 ns after it was loaded it is too old even for that")
        .isInstanceOf(CacheLoadException.class)
        .hasRootCauseInstanceOf(IOException.class);
    down = false;
    assertThat(values.get("a")).isEqualTo(1);
  }

  @Test
  void failsIfTheStaleValueExpiresDuringAFailedLoad() {
    GuardedCache<String, Integer> values =
        builder()
            .staleIfError(Duration.ofNanos(5))
            .build(key -> {
              nanos.addAndGet(5);
              return find(key);
            });
    values.get("a");
    nanos.addAndGet(10);
    down = true;

    assertThatThrownBy(() -> values.get("a")).isInstanceOf(CacheLoadException.class);
  }

  @Test
  void retriesAFailedRefreshAfterTheBackoff() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    down = true;
    nanos.addAndGet(10);
    values.get("a");
    tasks.remove().run();

    assertThat(values.get("a")).isEqualTo(1);
    assertThat(tasks).isEmpty();
    nanos.addAndGet(5);
    down = false;
    store.put("a", 2);
    values.get("a");
    tasks.remove().run();

    assertThat(values.get("a")).isEqualTo(2);
  }

  @Test
  void survivesAnExecutorThatRejects() {
    GuardedCache<String, Integer> values =
        builder()
            .staleWhileRevalidate(Duration.ofNanos(20))
            .executor(task -> {
              throw new RejectedExecutionException("full");
            })
            .build(this::find);
    values.get("a");
    nanos.addAndGet(10);

    assertThat(values.get("a")).isEqualTo(1);
    assertThat(values.get("a")).isEqualTo(1);

    assertThat(values.stats().stale()).isEqualTo(2);
  }

  @Test
  void retriesAfterAnExecutorHadNoThreadForIt() {
    AtomicInteger submissions = new AtomicInteger();
    GuardedCache<String, Integer> values =
        builder()
            .staleWhileRevalidate(Duration.ofNanos(20))
            .executor(task -> {
              if (submissions.incrementAndGet() == 1) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              tasks.add(task);
            })
            .build(this::find);
    values.get("a");
    nanos.addAndGet(10);

    assertThat(values.get("a")).isEqualTo(1);
    nanos.addAndGet(5);
    assertThat(values.get("a")).isEqualTo(1);

    assertThat(tasks).hasSize(1);
  }

  /**
   * Tasks may wait for long if the store is slow. Fails if each value adds one every ten seconds,
   * or if all of them call a store that has just failed.
   */
  @Test
  void submitsOneTaskToABusyExecutor() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofHours(1)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    for (int i = 0; i < 300; i++) {
      values.get("a");
      nanos.addAndGet(Duration.ofSeconds(10).toNanos());
    }
    assertThat(tasks).hasSize(1);
    down = true;

    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }

    assertThat(asked).hasSize(2);
  }

  /** Fails if each of them reports it: a store that is down would fill the log. */
  @Test
  void callersThatShareAFailedLoadDoNotAllReportIt() throws Exception {
    GuardedCache<String, Integer> values =
        builder().staleIfError(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    CountDownLatch release = new CountDownLatch(1);
    whileLoading =
        () -> {
          try {
            release.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
          throw new IllegalStateException("down");
        };
    LogCapture warnings = LogCapture.of(GuardedCache.class).quiet().level(Level.WARN);
    try (warnings) {
      List<FutureTask<Integer>> callers = new ArrayList<>();
      List<Thread> threads = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        callers.add(new FutureTask<>(() -> values.get("a")));
        threads.add(new Thread(callers.get(i), "caller"));
        threads.get(i).start();
      }
      Awaitility.await()
          .atMost(Duration.ofSeconds(20))
          .until(() -> threads.stream().allMatch(GuardedCacheTest::isWaiting));
      release.countDown();

      for (FutureTask<Integer> caller : callers) {
        assertThat(caller.get(20, TimeUnit.SECONDS)).isEqualTo(1);
      }
    }

    assertThat(warnings.events()).hasSizeBetween(1, 9);
  }

  private static boolean isWaiting(Thread thread) {
    return thread.getState() == Thread.State.WAITING
        || thread.getState() == Thread.State.TIMED_WAITING;
  }

  /**
   * Fails if each stale key logs a stack trace, because an application would then have to silence
   * this logger.
   */
  @Test
  void logsAnOutageOnceInTenSecondsHoweverManyKeysAreServedStale() {
    GuardedCache<String, Integer> values =
        builder().staleIfError(Duration.ofHours(1)).build(this::find);
    store.putAll(Map.of("a", 1, "b", 2));
    List.of("a", "b").forEach(values::get);
    down = true;
    LogCapture warnings = LogCapture.of(GuardedCache.class).quiet().level(Level.WARN);
    try (warnings) {
      for (int round = 0; round < 3; round++) {
        nanos.addAndGet(Duration.ofSeconds(5).toNanos());
        List.of("a", "b").forEach(values::get);
      }
    }

    assertThat(values.stats().staleOnError()).isEqualTo(6);
    assertThat(warnings.events()).hasSize(2);
  }

  @Test
  void servesTheOldValueIfTheLoaderThrowsAnError() {
    GuardedCache<String, Integer> values =
        builder().staleIfError(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    whileLoading =
        () -> {
          throw new NoClassDefFoundError("driver");
        };

    assertThat(values.get("a")).isEqualTo(1);

    assertThat(values.stats().staleOnError()).isEqualTo(1);
  }

  @Test
  void logsAnErrorOfALoadInTheBackground() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    values.get("a");
    whileLoading =
        () -> {
          throw new NoClassDefFoundError("driver");
        };
    LogCapture warnings = LogCapture.of(GuardedCache.class).quiet().level(Level.WARN);
    try (warnings) {
      tasks.remove().run();
    }

    assertThat(warnings.events()).hasSize(1);
    assertThat(values.get("a")).isEqualTo(1);
  }

  @Test
  void publishesItsCounts() {
    GuardedCache<String, Integer> values =
        builder().negative(Duration.ofNanos(5)).build(this::find);
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new CacheMetrics(values).bindTo(registry);

    values.get("a");
    values.get("a");
    values.get("x");
    values.get("x");

    assertThat(registry.get("cache.size").tag("cache", "guarded").gauge().value()).isEqualTo(2);
    assertThat(gets(registry, "fresh")).isEqualTo(1);
    assertThat(gets(registry, "waited")).isEqualTo(2);
    assertThat(gets(registry, "absent")).isEqualTo(1);
    assertThat(registry.get("cache.guard.loads").functionCounter().count()).isEqualTo(2);
  }

  private static double gets(SimpleMeterRegistry registry, String result) {
    return registry.get("cache.guard.gets").tag("result", result).functionCounter().count();
  }

  @Test
  void callersDoNotWaitForABackgroundLoadThatHangs() throws Exception {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    values.get("a");
    CountDownLatch hangs = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    whileLoading =
        () -> {
          whileLoading = () -> {};
          hangs.countDown();
          try {
            release.await();
          } catch (InterruptedException e) {
            throw new IllegalStateException(e);
          }
        };
    FutureTask<Void> renewal = new FutureTask<>(tasks.remove(), null);
    new Thread(renewal, "renewal").start();
    assertThat(hangs.await(20, TimeUnit.SECONDS)).isTrue();
    store.put("a", 2);
    nanos.addAndGet(Duration.ofSeconds(10).toNanos());

    FutureTask<Integer> caller = new FutureTask<>(() -> values.get("a"));
    new Thread(caller, "caller").start();

    assertThat(caller.get(20, TimeUnit.SECONDS)).isEqualTo(2);
    release.countDown();
    renewal.get(20, TimeUnit.SECONDS);
    assertThat(values.get("a")).as("the old result arrives last").isEqualTo(2);
  }

  /** An executor may discard silently what is too much. */
  @Test
  void callerLoadsAnExpiredValueIfTheExecutorDroppedItsRefresh() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(20)).executor(task -> {}).build(this::find);
    values.get("a");
    store.put("a", 2);
    nanos.addAndGet(10);
    assertThat(values.get("a")).isEqualTo(1);

    nanos.addAndGet(20);

    assertThat(values.get("a")).isEqualTo(2);
  }

  @Test
  void changeDuringALoadTakesPrecedence() {
    GuardedCache<String, Integer> values = builder().build(this::find);
    whileLoading =
        () -> {
          store.put("a", 2);
          values.invalidate("a");
        };
    assertThat(values.get("a")).as("it was so when it was asked").isEqualTo(1);
    whileLoading = () -> {};
    assertThat(values.get("a")).isEqualTo(2);

    values.invalidate("a");
    whileLoading = () -> values.put("a", 3);
    values.get("a");

    assertThat(values.get("a")).isEqualTo(3);
  }

  @Test
  void changeDuringARefreshTakesPrecedence() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(5)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    values.get("a");
    whileLoading = () -> values.put("a", 3);
    tasks.remove().run();
    assertThat(values.get("a")).isEqualTo(3);

    nanos.addAndGet(10);
    values.get("a");
    whileLoading =
        () -> {
          store.put("a", 4);
          values.invalidateAll();
        };
    tasks.remove().run();
    whileLoading = () -> {};

    assertThat(values.get("a")).isEqualTo(4);
  }

  @Test
  void doesNotReloadAValueThatWasJustLoaded() {
    GuardedCache<String, Integer> values =
        builder().staleWhileRevalidate(Duration.ofNanos(5)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    values.get("a");
    nanos.addAndGet(5);
    values.get("a"); // too old by now: loaded in the foreground
    assertThat(asked).hasSize(2);

    tasks.remove().run();

    assertThat(asked).hasSize(2);
  }

  /** A circuit breaker as small as can be; any with such a method fits. */
  private static final class Breaker {
    private boolean open;

    <T> T call(Callable<T> call) throws Exception {
      if (open) {
        throw new IllegalStateException("open");
      }
      try {
        return call.call();
      } catch (IOException e) {
        open = true;
        throw e;
      }
    }
  }

  @Test
  void openBreakerPreventsLoads() {
    Breaker breaker = new Breaker();
    GuardedCache<String, Integer> values =
        builder()
            .staleIfError(Duration.ofNanos(20))
            .backoffAfterError(Duration.ZERO)
            .build(key -> breaker.call(() -> find(key)));
    values.get("a");
    nanos.addAndGet(10);
    down = true;

    assertThat(values.get("a")).isEqualTo(1);
    assertThat(values.get("a")).isEqualTo(1);

    assertThat(asked).as("the third load was rejected").hasSize(2);
    assertThat(values.stats().loadFailures()).isEqualTo(2);
    assertThatThrownBy(() -> values.get("b")).hasMessage("open");
  }

  @Test
  void rejectsInvalidArguments() {
    assertThatThrownBy(() -> GuardedCache.builder().maximumSize(1).build(key -> 1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("no time to live: set freshFor");
    assertThatThrownBy(() -> GuardedCache.builder().freshFor(Duration.ofSeconds(1)).build(key -> 1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("no bound: set maximumSize");
    GuardedCacheBuilder<Object> builder = builder();
    assertThatThrownBy(() -> builder.name(" ")).hasMessage("name=\" \", must not be blank");
    assertThatThrownBy(() -> builder.maximumSize(-3)).hasMessage("maximumSize=-3, must be >= 0");
    assertThatThrownBy(() -> builder.freshFor(Duration.ZERO))
        .hasMessage("freshFor=PT0S, must be > 0");
    assertThatThrownBy(() -> builder.jitter(1)).hasMessage("jitter=1.0, must be >= 0 and < 1");
    assertThatThrownBy(() -> builder.staleIfError(Duration.ofNanos(-1)))
        .hasMessage("staleIfError=PT-0.000000001S, must be >= 0");
    assertThatThrownBy(() -> builder.negative(Duration.ZERO))
        .hasMessage("negative=PT0S, must be > 0");
  }

  @Test
  void supportsUnlimitedDurations() {
    Duration forEver = Duration.ofSeconds(Long.MAX_VALUE);
    nanos.set(Long.MAX_VALUE - 5); // and the clock is about to wrap around
    GuardedCache<String, Integer> values =
        builder()
            .freshFor(forEver)
            .jitter(0.5)
            .staleWhileRevalidate(forEver)
            .staleIfError(forEver)
            .negative(forEver)
            .build(this::find);

    assertThat(values.get("a")).isEqualTo(1);
    nanos.addAndGet(Duration.ofDays(36_500 / 100).toNanos());

    assertThat(values.get("a")).isEqualTo(1);
    assertThat(values.get("x")).isNull();
    assertThat(values.get("x")).isNull();
    assertThat(asked).containsExactly("a", "x");
  }

  @Test
  void changeDuringARevalidationTakesPrecedence() {
    GuardedCache<String, Integer> values =
        builder().staleIfError(Duration.ofNanos(20)).build(this::find);
    values.get("a");
    nanos.addAndGet(10);
    whileLoading =
        () -> {
          whileLoading = () -> {};
          store.put("a", 2);
          values.invalidate("a");
          assertThat(values.get("a")).isEqualTo(2);
        };

    assertThat(values.get("a")).isEqualTo(1);
    assertThat(values.get("a")).isEqualTo(2);

    store.remove("a");
    nanos.addAndGet(10);
    assertThat(values.get("a")).isNull();
    assertThat(values.size()).isZero();
  }
}

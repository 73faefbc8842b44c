package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.cache.store.RemovalDispatcher;
import io.ashlar.conventions.LogCapture;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

@Tag("jdk")
class RemovalListenerTest {
  private final List<String> removed = Collections.synchronizedList(new ArrayList<>());
  private final AtomicLong nanos = new AtomicLong();

  private static BoundedCache<Integer, String> cache(
      long maximum, RemovalListener<Integer, String> listener) {
    return (BoundedCache<Integer, String>)
        Cache.builder()
            .policy(PolicyFactory.LRU)
            .maximumSize(maximum)
            .removalListener(listener)
            .<Integer, String>build();
  }

  private void note(Integer key, String value, RemovalCause cause) {
    removed.add(key + "=" + value + " " + cause);
  }

  @Test
  void reportsTheRemovalCause() {
    BoundedCache<Integer, String> cache = cache(2, this::note);
    cache.put(1, "a");
    cache.put(1, "b");
    cache.put(2, "c");
    cache.put(3, "d");
    cache.invalidate(2);
    cache.invalidate(2);
    cache.invalidateAll();

    assertThat(removed).containsExactly("1=a REPLACED", "1=b SIZE", "2=c EXPLICIT", "3=d EXPLICIT");
    assertThat(RemovalCause.SIZE.wasEvicted()).isTrue();
    assertThat(RemovalCause.EXPLICIT.wasEvicted()).isFalse();
    assertThat(RemovalCause.REPLACED.wasEvicted()).isFalse();
  }

  /** A listener that closes what leaves must not close what stays. */
  @Test
  void doesNotReportAValueReplacedByItself() {
    String value = "a";
    BoundedCache<Integer, String> cache = cache(2, this::note);
    cache.put(1, value);

    cache.put(1, value);

    assertThat(removed).isEmpty();
    assertThat(cache.stats().puts()).isEqualTo(2);
  }

  @Test
  void logsAListenerExceptionAndContinues() {
    try (LogCapture log = LogCapture.of(RemovalListener.class).quiet()) {
      BoundedCache<Integer, String> cache =
          cache(
              1,
              (key, value, cause) -> {
                note(key, value, cause);
                if (key == 1) {
                  throw new IllegalStateException("listener");
                }
                if (key == 2) {
                  throw new AssertionError("listener");
                }
              });

      cache.put(1, "a");
      cache.put(2, "b");
      cache.put(3, "c");
      cache.put(4, "d");

      assertThat(removed).containsExactly("1=a SIZE", "2=b SIZE", "3=c SIZE");
      assertThat(log.events())
          .hasSize(2)
          .allSatisfy(event -> assertThat(event.getLevel()).isEqualTo(Level.WARN))
          .extracting(ILoggingEvent::getFormattedMessage)
          .containsOnly("cache=cache, the removal listener failed, cause=SIZE");
      cache.verify();
    }
  }

  @Test
  void continuesReportingEvenIfLoggingFails() {
    Logger logger = (Logger) LoggerFactory.getLogger(RemovalListener.class);
    TurboFilter fullDisk =
        new TurboFilter() {
          @Override
          public FilterReply decide(
              Marker marker, Logger of, Level level, String format, Object[] args, Throwable t) {
            if (of == logger) {
              throw new IllegalStateException("cannot log");
            }
            return FilterReply.NEUTRAL;
          }
        };
    BoundedCache<Integer, String> cache =
        cache(
            1,
            (key, value, cause) -> {
              note(key, value, cause);
              throw new IllegalStateException("listener");
            });
    cache.put(1, "a");
    logger.getLoggerContext().addTurboFilter(fullDisk);
    try {
      assertThatThrownBy(() -> cache.put(2, "b")).hasMessage("cannot log");
      assertThatThrownBy(() -> cache.put(3, "c")).hasMessage("cannot log");
    } finally {
      logger.getLoggerContext().getTurboFilterList().remove(fullDisk);
    }

    assertThat(removed).containsExactly("1=a SIZE", "2=b SIZE");
    assertThat(cache.getIfPresent(3)).isEqualTo("c");
  }

  @Test
  void removalsCausedByTheListenerAreReportedAfterItReturns() {
    AtomicReference<Cache<Integer, String>> self = new AtomicReference<>();
    BoundedCache<Integer, String> cache =
        cache(
            1,
            (key, value, cause) -> {
              removed.add("begin " + key);
              if (key < 3) {
                self.get().put(key + 10, value);
              }
              removed.add("end " + key);
            });
    self.set(cache);

    cache.put(1, "a");
    cache.put(2, "b");

    assertThat(removed)
        .containsExactly("begin 1", "end 1", "begin 2", "end 2", "begin 11", "end 11");
    assertThat(cache.getIfPresent(12)).isEqualTo("b");
    cache.verify();
  }

  @Test
  void keepsTheOrderWithoutHoldingUpOthersWhileTheListenerIsSlow() {
    CountDownLatch inListener = new CountDownLatch(1);
    CountDownLatch release = new CountDownLatch(1);
    BoundedCache<Integer, String> cache =
        cache(
            10,
            (key, value, cause) -> {
              if (value.equals("a")) {
                inListener.countDown();
                Background.await(release);
              }
              note(key, value, cause);
            });
    cache.put(1, "a");
    Background<Boolean> slow =
        Background.run(() -> {
          cache.put(1, "b");
          return true;
        });
    Background.await(inListener);

    cache.put(1, "c");
    cache.invalidate(1);
    assertThat(removed).isEmpty();
    release.countDown();

    assertThat(slow.result()).isTrue();
    assertThat(removed).containsExactly("1=a REPLACED", "1=b REPLACED", "1=c EXPLICIT");
  }

  @Test
  void reportsAnEvictionCausedByALoad() {
    BoundedCache<Integer, String> cache = cache(1, this::note);
    cache.put(1, "a");

    cache.get(2, key -> "b");

    assertThat(removed).containsExactly("1=a SIZE");
  }

  @Test
  void countsPendingRemovals() {
    List<Long> pending = new ArrayList<>();
    AtomicReference<Cache<Integer, String>> self = new AtomicReference<>();
    BoundedCache<Integer, String> cache =
        cache(
            10,
            (key, value, cause) -> {
              pending.add(self.get().pendingRemovals());
              throw new IllegalStateException("listener");
            });
    self.set(cache);
    cache.put(1, "a");
    cache.put(2, "b");
    cache.put(3, "c");
    assertThat(cache.pendingRemovals()).isZero();

    withoutLog(cache::invalidateAll);

    assertThat(pending).containsExactly(3L, 2L, 1L);
    assertThat(cache.pendingRemovals()).isZero();
    assertThat(Cache.builder().maximumSize(1).build().pendingRemovals()).isZero();
  }

  /**
   * A listener that removes more than it is told of, as other threads might while it is slow. Fails
   * if the thread that reports continues until none is left: its put would not return.
   */
  @Test
  void putReturnsWhileRemovalsKeepComing() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    BoundedCache<Integer, String> cache = cacheWithRemovals(1_000, tasks::add);

    cache.put(2, "b");

    assertThat(removed).hasSize(1 + RemovalDispatcher.MAX_FOR_OTHERS);
    assertThat(cache.pendingRemovals()).isEqualTo(1);
    tasks.remove().run();
    assertThat(removed).hasSize(1_000);
    assertThat(cache.pendingRemovals()).isZero();
    cache.verify();
  }

  /** A thread reports all removals that it caused itself, however many there are. */
  @Test
  void invalidateAllReportsItsOwnRemovals() {
    BoundedCache<Integer, String> cache = cache(1_000, this::note);
    IntStream.range(0, 1_000).forEach(key -> cache.put(key, "v"));

    cache.invalidateAll();

    assertThat(removed).hasSize(1_000);
  }

  @Test
  void theNextOperationReportsWhatTheExecutorRejects() {
    for (RuntimeException failure :
        List.of(new RejectedExecutionException("full"), new IllegalStateException("closed"))) {
      removed.clear();
      BoundedCache<Integer, String> cache =
          cacheWithRemovals(
              100,
              task -> {
                throw failure;
              });
      cache.put(2, "b");
      assertThat(cache.pendingRemovals()).isEqualTo(1);

      cache.put(3, "c");

      assertThat(removed).hasSize(101);
      assertThat(cache.pendingRemovals()).isZero();
    }
  }

  @Test
  void aLaterOperationReportsWhatTheExecutorDrops() {
    Queue<Runnable> tasks = new ArrayDeque<>();
    BoundedCache<Integer, String> cache = cacheWithRemovals(100, tasks::add);
    cache.put(2, "b");
    nanos.addAndGet(Duration.ofSeconds(10).toNanos() - 1);
    cache.put(3, "c");
    assertThat(cache.pendingRemovals()).as("the task may still run").isEqualTo(2);
    nanos.addAndGet(1);

    cache.put(4, "d");
    tasks.remove().run(); // too late

    assertThat(removed).hasSize(102);
    assertThat(cache.pendingRemovals()).isZero();
  }

  /**
   * A cache for one entry whose listener causes further removals until it has been called this many
   * times.
   */
  private BoundedCache<Integer, String> cacheWithRemovals(int most, Executor executor) {
    AtomicReference<Cache<Integer, String>> self = new AtomicReference<>();
    BoundedCache<Integer, String> cache =
        (BoundedCache<Integer, String>)
            Cache.builder()
                .policy(PolicyFactory.LRU)
                .maximumSize(1)
                .executor(executor)
                .ticker(nanos::get)
                .removalListener((Integer key, String value, RemovalCause cause) -> {
                  note(key, value, cause);
                  if (removed.size() < most) {
                    self.get().put(key, value);
                  }
                })
                .<Integer, String>build();
    self.set(cache);
    cache.put(1, "a");
    return cache;
  }

  /**
   * Fails if an expired value is reported after the thread has registered the next load of its key:
   * the listener would wait for a load that begins when it returns.
   */
  @Test
  void theListenerMayLoadAKeyThatHasExpired() {
    AtomicReference<Cache<Integer, String>> self = new AtomicReference<>();
    Cache<Integer, String> cache =
        Cache.builder()
            .maximumSize(10)
            .expireAfterWrite(Duration.ofNanos(10))
            .ticker(nanos::get)
            .removalListener((Integer key, String value, RemovalCause cause) ->
                self.get().get(key, again -> "by the listener"))
            .build();
    self.set(cache);
    cache.put(1, "a");
    cache.put(2, "b");
    nanos.addAndGet(10);

    Background<String> one = Background.run(() -> cache.get(1, key -> "by the caller"));
    assertThat(one.result()).isEqualTo("by the listener");
    Background<Map<Integer, String>> many =
        Background.run(() -> cache.getAll(List.of(2), keys -> Map.of(2, "by the caller")));
    assertThat(many.result()).containsEntry(2, "by the listener");
  }

  private static void withoutLog(Runnable body) {
    Logger logger = (Logger) LoggerFactory.getLogger(RemovalListener.class);
    Level before = logger.getLevel();
    logger.setLevel(Level.OFF);
    try {
      body.run();
    } finally {
      logger.setLevel(before);
    }
  }
}

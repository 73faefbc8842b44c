package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.conventions.LogCapture;
import io.ashlar.testkit.process.ChildJvm;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Tests background refreshes. Each test runs the executor's tasks explicitly. */
class RefreshTest {
  private final AtomicLong nanos = new AtomicLong();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final List<String> removed = new ArrayList<>();
  private final AtomicInteger loads = new AtomicInteger();
  private BoundedCache<Integer, String> cache = build(Cache.builder());
  private final Logger log = (Logger) LoggerFactory.getLogger(Cache.class);
  private Level level;

  private BoundedCache<Integer, String> build(CacheBuilder<Object, Object> builder) {
    return (BoundedCache<Integer, String>)
        builder
            .maximumSize(100)
            .refreshAfterWrite(Duration.ofNanos(10))
            .executor(tasks::add)
            .ticker(nanos::get)
            .removalListener((Integer key, String value, RemovalCause cause) ->
                removed.add(key + "=" + value + " " + cause))
            .<Integer, String>build();
  }

  private String get() {
    return cache.get(1, key -> "v" + loads.incrementAndGet());
  }

  @BeforeEach
  void expectsFailures() {
    level = log.getLevel();
    log.setLevel(Level.OFF);
  }

  @AfterEach
  void leavesTheCacheSound() {
    log.setLevel(level);
    cache.verify();
  }

  @Test
  void returnsTheOldValueUntilTheRefreshCompletes() {
    assertThat(get()).isEqualTo("v1");
    nanos.addAndGet(9);
    assertThat(get()).isEqualTo("v1");
    assertThat(tasks).isEmpty();
    nanos.addAndGet(1);

    assertThat(get()).isEqualTo("v1");
    assertThat(get()).isEqualTo("v1");
    assertThat(tasks).hasSize(1);
    tasks.remove().run();

    assertThat(get()).isEqualTo("v2");
    assertThat(tasks).isEmpty();
    assertThat(removed).containsExactly("1=v1 REPLACED");
    assertThat(cache.loadsInFlight()).isZero();
  }

  /** The pitfall: a load that takes longer than the interval must land nevertheless. */
  @Test
  void storesARefreshThatTakesLongerThanTheInterval() {
    get();
    nanos.addAndGet(10);
    get();
    nanos.addAndGet(100);
    assertThat(get()).isEqualTo("v1");
    assertThat(tasks).hasSize(1);

    tasks.remove().run();

    assertThat(cache.getIfPresent(1)).isEqualTo("v2");
  }

  @Test
  void changeDuringARefreshTakesPrecedence() {
    get();
    nanos.addAndGet(10);
    get();
    cache.put(1, "put");
    tasks.remove().run();
    assertThat(cache.getIfPresent(1)).isEqualTo("put");

    nanos.addAndGet(10);
    get();
    cache.invalidate(1);
    tasks.remove().run();
    assertThat(cache.getIfPresent(1)).isNull();
  }

  @Test
  void keepsTheOldValueIfItFailsAndTriesAgain() {
    get();
    nanos.addAndGet(10);
    CacheLoader<Integer, String> failing =
        key -> {
          throw new IOException("down");
        };
    assertThat(cache.get(1, failing)).isEqualTo("v1");
    tasks.remove().run();

    assertThat(cache.getIfPresent(1)).isEqualTo("v1");
    assertThat(cache.stats().loadFailures()).isEqualTo(1);
    assertThat(get()).isEqualTo("v1");
    tasks.remove().run();
    assertThat(get()).isEqualTo("v2");
  }

  @Test
  void removesTheEntryIfTheLoaderReturnsNull() {
    get();
    nanos.addAndGet(10);
    cache.get(1, key -> null);

    tasks.remove().run();

    assertThat(cache.getIfPresent(1)).isNull();
    assertThat(removed).containsExactly("1=v1 EXPLICIT");
  }

  @Test
  void survivesAnExecutorThatRejects() {
    cache =
        (BoundedCache<Integer, String>)
            Cache.builder()
                .maximumSize(100)
                .refreshAfterWrite(Duration.ofNanos(10))
                .executor(task -> {
                  throw new RejectedExecutionException("full");
                })
                .ticker(nanos::get)
                .<Integer, String>build();
    get();
    nanos.addAndGet(10);

    assertThat(get()).isEqualTo("v1");

    assertThat(cache.loadsInFlight()).isZero();
    assertThat(cache.stats().loadFailures()).isEqualTo(1);
  }

  @Test
  void retriesAfterAnExecutorHadNoThreadForIt() {
    AtomicInteger submissions = new AtomicInteger();
    cache =
        (BoundedCache<Integer, String>)
            Cache.builder()
                .maximumSize(100)
                .refreshAfterWrite(Duration.ofNanos(10))
                .executor(task -> {
                  if (submissions.incrementAndGet() == 1) {
                    throw new OutOfMemoryError("unable to create native thread");
                  }
                  tasks.add(task);
                })
                .ticker(nanos::get)
                .<Integer, String>build();
    get();
    nanos.addAndGet(10);

    assertThat(get()).isEqualTo("v1");
    assertThat(get()).isEqualTo("v1");
    tasks.remove().run();

    assertThat(cache.getIfPresent(1)).isEqualTo("v2");
  }

  @Test
  void refreshesBeforeItExpires() {
    cache = build(Cache.builder().expireAfterWrite(Duration.ofNanos(20)));
    get();
    nanos.addAndGet(15);
    get();
    tasks.remove().run();

    nanos.addAndGet(19);
    assertThat(cache.getIfPresent(1)).isEqualTo("v2");
    nanos.addAndGet(1);
    assertThat(cache.getIfPresent(1)).isNull();
  }

  @Test
  void givesEachValueItsOwnRefreshTime() {
    cache =
        own(
            Cache.builder()
                .timeToRefresh((Integer key, String value) -> Duration.ofNanos(10 * key)));
    cache.put(1, "a");
    cache.put(3, "b");
    cache.put(0, "at once");

    nanos.addAndGet(29);
    assertThat(cache.get(3, key -> "c")).isEqualTo("b");
    assertThat(tasks).isEmpty();
    assertThat(cache.get(1, key -> "c")).isEqualTo("a");
    assertThat(cache.get(0, key -> "c")).isEqualTo("at once");
    assertThat(tasks).hasSize(2);
    nanos.addAndGet(1);
    assertThat(cache.get(3, key -> "c")).isEqualTo("b");
    assertThat(tasks).hasSize(3);
  }

  @Test
  void refreshesHotKeysBeforeTheyExpire() {
    cache =
        own(
            Cache.builder()
                .timeToLive((Integer key, String value) -> Duration.ofNanos(20))
                .refreshAfterWrite(Duration.ofNanos(15)));
    get();
    cache.put(2, "cold");

    for (int lifetime = 2; lifetime < 10; lifetime++) {
      nanos.addAndGet(14);
      assertThat(get()).isEqualTo("v" + (lifetime - 1));
      assertThat(tasks).isEmpty();
      nanos.addAndGet(1);
      assertThat(get()).isEqualTo("v" + (lifetime - 1));
      tasks.remove().run();
      assertThat(loads).hasValue(lifetime);
    }

    assertThat(cache.asMap()).containsOnly(Map.entry(1, "v9"));
    assertThat(cache.stats().misses()).isEqualTo(1);
  }

  private BoundedCache<Integer, String> own(CacheBuilder<Integer, String> builder) {
    return (BoundedCache<Integer, String>)
        builder.maximumSize(100).executor(tasks::add).ticker(nanos::get).<Integer, String>build();
  }

  @Test
  void refreshLoadsAKeyWhateverItsAge() {
    AtomicInteger version = new AtomicInteger();
    Cache<Integer, String> versions =
        Cache.builder()
            .maximumSize(10)
            .executor(tasks::add)
            .build(key -> version.get() == 3 ? null : "v" + version.incrementAndGet());
    assertThat(versions.get(1)).isEqualTo("v1");

    CompletableFuture<String> first = versions.refresh(1);
    CompletableFuture<String> second = versions.refresh(1);
    assertThat(versions.get(1)).as("the old value").isEqualTo("v1");
    tasks.remove().run();

    assertThat(tasks).as("one load for both").isEmpty();
    assertThat(first).isCompletedWithValue("v2");
    assertThat(second).isCompletedWithValue("v2");
    assertThat(versions.get(1)).isEqualTo("v2");
    CompletableFuture<String> absent = versions.refresh(2);
    tasks.remove().run();
    assertThat(absent).isCompletedWithValue("v3");
    assertThat(versions.getIfPresent(2)).isEqualTo("v3");
    versions.refresh(1);
    tasks.remove().run();
    assertThat(versions.getIfPresent(1)).as("the source has no value any more").isNull();
    assertThatThrownBy(() -> cache.refresh(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("cache=cache, refresh needs a loader: build(loader)");
  }

  @Test
  void getAllRefreshesAllOldValuesWithOneCall() {
    List<Set<Integer>> requested = new ArrayList<>();
    BulkLoader<Integer, String> loader =
        keys -> {
          requested.add(Set.copyOf(keys));
          Map<Integer, String> values = new HashMap<>();
          keys.forEach(key -> values.put(key, "v" + requested.size()));
          return values;
        };
    cache.getAll(List.of(1, 2), loader);
    nanos.addAndGet(10);
    cache.put(3, "young");

    assertThat(cache.getAll(List.of(3, 2, 1), loader))
        .containsExactly(Map.entry(3, "young"), Map.entry(2, "v1"), Map.entry(1, "v1"));
    assertThat(cache.getAll(List.of(1, 2, 3), loader)).hasSize(3);
    assertThat(tasks).hasSize(1);
    tasks.remove().run();

    assertThat(requested).containsExactly(Set.of(1, 2), Set.of(1, 2));
    assertThat(cache.asMap())
        .containsOnly(Map.entry(1, "v2"), Map.entry(2, "v2"), Map.entry(3, "young"));
  }

  @Test
  void computeIfAbsentNeverCallsItsFunctionForAPresentKey() {
    AtomicInteger calls = new AtomicInteger();
    for (int i = 0; i < 3; i++) {
      cache.asMap().computeIfAbsent(1, key -> "call " + calls.incrementAndGet());
      nanos.addAndGet(100);
    }

    assertThat(calls).hasValue(1);
    assertThat(tasks).isEmpty();
  }

  @Test
  void logsAnErrorOfARefreshAndKeepsTheOldValue() {
    try (LogCapture warnings = LogCapture.of(Cache.class).quiet().level(Level.WARN)) {
      get();
      nanos.addAndGet(10);
      CacheLoader<Integer, String> broken =
          key -> {
            throw new NoClassDefFoundError("driver");
          };
      assertThat(cache.get(1, broken)).isEqualTo("v1");
      tasks.remove().run();
      assertThat(cache.getAll(List.of(1), keys -> Map.of(1, broken.load(1)))).hasSize(1);
      tasks.remove().run();

      assertThat(warnings.events())
          .hasSize(2)
          .allSatisfy(event -> assertThat(event.getFormattedMessage()).contains("a refresh failed"))
          .allSatisfy(event ->
              assertThat(event.getThrowableProxy().getClassName()).contains("NoClassDefFound"));
      assertThat(cache.getIfPresent(1)).isEqualTo("v1");
    }
  }

  /** A JVM whose common pool has no threads. Fails if refreshes are submitted to that pool. */
  @Test
  @Tag("long")
  void refreshesWithoutThreadsInTheCommonPool() {
    try (ChildJvm child =
        ChildJvm.builder(RefreshingProgram.class)
            .jvmArguments("-Djava.util.concurrent.ForkJoinPool.common.parallelism=0")
            .start()) {
      assertThat(child.awaitAcknowledged(1)).containsExactly("refreshed");
    }
  }

  /** Prints a line once a refresh has run with the default executor. */
  static final class RefreshingProgram {
    public static void main(String[] arguments) {
      AtomicLong clock = new AtomicLong();
      Cache<String, Integer> cache =
          Cache.builder()
              .maximumSize(10)
              .refreshAfterWrite(Duration.ofMinutes(1))
              .ticker(clock::get)
              .build();
      cache.put("rate", 1);
      clock.addAndGet(Duration.ofMinutes(2).toNanos());
      CountDownLatch refreshed = new CountDownLatch(1);
      cache.get(
          "rate",
          key -> {
            refreshed.countDown();
            return 2;
          });
      Background.await(refreshed);
      System.out.println("refreshed");
    }
  }

  /**
   * A refresh hangs, and its old value expires. Fails if all later callers wait for it: one of them
   * has to load the value.
   */
  @Test
  void callersDoNotWaitForARefreshThatHangs() {
    cache = build(Cache.builder().expireAfterWrite(Duration.ofNanos(20)));
    get();
    nanos.addAndGet(15);
    CountDownLatch began = new CountDownLatch(1);
    CountDownLatch never = new CountDownLatch(1);
    cache.get(
        1,
        key -> {
          began.countDown();
          Background.await(never);
          return "late";
        });
    Background<Boolean> hanging =
        Background.run(() -> {
          tasks.remove().run();
          return true;
        });
    Background.await(began);
    nanos.addAndGet(5);

    assertThat(get()).isEqualTo("v2");
    never.countDown();
    assertThat(hanging.result()).isTrue();
    assertThat(cache.asMap()).doesNotContainValue("late");
  }

  static Stream<Function<Cache<Integer, String>, String>> waysToGet() {
    return Stream.of(
        cache -> cache.get(1),
        cache -> cache.getAll(List.of(1), keys -> Map.of(1, "v2")).get(1),
        cache -> cache.async().get(1, key -> CompletableFuture.completedFuture("v2")).join());
  }

  @ParameterizedTest
  @MethodSource("waysToGet")
  void callersOfAnAbsentKeyDoNotWaitForARefreshThatHangs(
      Function<Cache<Integer, String>, String> get) {
    CountDownLatch began = new CountDownLatch(1);
    CountDownLatch never = new CountDownLatch(1);
    Cache<Integer, String> versions =
        Cache.builder()
            .maximumSize(10)
            .executor(tasks::add)
            .ticker(nanos::get)
            .build(key -> {
              int load = loads.incrementAndGet();
              if (load == 1) {
                began.countDown();
                Background.await(never);
              }
              return "v" + load;
            });
    CompletableFuture<String> refresh = versions.refresh(1);
    Background<Object> hanging = Background.run(Executors.callable(tasks.remove()));
    Background.await(began);

    assertThat(get.apply(versions)).isEqualTo("v2");

    never.countDown();
    hanging.result();
    assertThat(refresh).isCompletedWithValue("v1");
    assertThat(versions.getIfPresent(1)).isEqualTo("v2");
  }

  /**
   * An executor may be busy for long, or drop what it has taken; it may even wait for this very
   * get. Fails if a refresh that has not begun counts as a load that can be waited for.
   */
  @Test
  void callerTakesOverARefreshThatHasNotStarted() {
    cache = build(Cache.builder().expireAfterWrite(Duration.ofNanos(20)));
    get();
    nanos.addAndGet(15);
    get();
    nanos.addAndGet(10);

    String loaded = cache.get(1, key -> "v" + loads.incrementAndGet());
    tasks.remove().run();

    assertThat(loaded).isEqualTo("v2");
    assertThat(cache.getIfPresent(1)).isEqualTo("v2");
    assertThat(loads).hasValue(2);
    assertThat(cache.loadsInFlight()).isZero();
  }

  @Test
  void rejectsConflictingOptions() {
    Duration second = Duration.ofSeconds(1);

    assertThatThrownBy(() ->
            Cache.builder()
                .maximumSize(1)
                .refreshAfterWrite(second)
                .expireAfterWrite(second)
                .build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("refreshAfterWrite=PT1S, must be less than expireAfterWrite=PT1S");
    assertThatThrownBy(() ->
            Cache.builder()
                .maximumSize(1)
                .refreshAfterWrite(second)
                .timeToRefresh((key, value) -> second)
                .build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("refreshAfterWrite=PT1S contradicts timeToRefresh");
    assertThatThrownBy(() -> Cache.builder().refreshAfterWrite(Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("refreshAfterWrite=PT0S, must be > 0");
    assertThatThrownBy(() -> Cache.builder().executor(null)).hasMessage("executor");
  }

  @Test
  void blockedRefreshesDoNotDelayOthers() {
    int keys = 8;
    CyclicBarrier allRunning = new CyclicBarrier(keys);
    Cache<Integer, Integer> cache =
        Cache.builder()
            .maximumSize(keys)
            .build((Integer key) -> {
              allRunning.await();
              return key;
            });

    List<CompletableFuture<Integer>> refreshes =
        IntStream.range(0, keys).mapToObj(cache::refresh).toList();

    assertThat(refreshes).map(CompletableFuture::get).hasSize(keys);
  }

  @Test
  void reloadGetsTheOldValue() {
    CacheLoader<Integer, String> appending =
        new CacheLoader<>() {
          @Override
          public String load(Integer key) {
            return "loaded";
          }

          @Override
          public String reload(Integer key, String oldValue) {
            return oldValue + " again";
          }
        };
    Cache<Integer, String> texts =
        Cache.builder().maximumSize(10).executor(Runnable::run).build(appending);

    assertThat(texts.refresh(1)).isCompletedWithValue("loaded");
    assertThat(texts.refresh(1)).isCompletedWithValue("loaded again");

    cache.put(1, "put");
    nanos.addAndGet(10);
    cache.get(1, appending);
    tasks.remove().run();
    assertThat(cache.getIfPresent(1)).isEqualTo("put again");
  }

  @Test
  void refreshSeesTheClassesOfTheApplication() {
    Cache<String, ClassLoader> cache =
        Cache.builder()
            .maximumSize(10)
            .build(key -> Thread.currentThread().getContextClassLoader());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    ClassLoader application = new ClassLoader(before) {};
    Thread.currentThread().setContextClassLoader(application);
    try {
      cache.get("key");

      assertThat(cache.refresh("key").join()).isSameAs(application);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}

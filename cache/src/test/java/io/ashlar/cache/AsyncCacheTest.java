package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests asynchronous loads. Each test completes the loads explicitly. */
@Tag("jdk")
class AsyncCacheTest {
  /** A map whose {@code get} throws, as that of a TreeMap does for a key of another type. */
  private static final Map<String, String> REJECTING =
      new AbstractMap<>() {
        @Override
        public Set<Map.Entry<String, String>> entrySet() {
          throw new ClassCastException("another type of key");
        }
      };

  private final AtomicLong nanos = new AtomicLong();
  private final BoundedCache<String, String> cache =
      (BoundedCache<String, String>)
          Cache.builder()
              .executor(Runnable::run)
              .maximumSize(100)
              .ticker(nanos::get)
              .refreshAfterWrite(Duration.ofNanos(10))
              .<String, String>build();
  private final AsyncCache<String, String> async = cache.async();
  private final List<CompletableFuture<String>> loads = new ArrayList<>();
  private final Logger log = (Logger) LoggerFactory.getLogger(Cache.class);
  private Level level;

  /** Begins a load that the test will end. */
  private CompletableFuture<String> later(String key) {
    CompletableFuture<String> load = new CompletableFuture<>();
    loads.add(load);
    return load;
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
    assertThat(cache.loadsInFlight()).isZero();
  }

  @Test
  void loadsOnceForConcurrentCallers() {
    CompletableFuture<String> first = async.get("k", this::later);
    CompletableFuture<String> second = async.get("k", this::later);
    assertThat(first).isNotDone();

    loads.get(0).complete("v");

    assertThat(loads).hasSize(1);
    assertThat(first).isCompletedWithValue("v");
    assertThat(second).isCompletedWithValue("v");
    assertThat(async.get("k", this::later)).isCompletedWithValue("v");
    assertThat(cache.stats())
        .returns(1L, CacheStats::hits)
        .returns(2L, CacheStats::misses)
        .returns(1L, CacheStats::loadSuccesses);
  }

  @Test
  void sharesItsLoadWithWaiters() {
    CompletableFuture<String> future = async.get("k", this::later);
    Background<String> waiter =
        Background.run(() -> cache.get("k", key -> "not asked")).awaitBlocked();

    loads.get(0).complete("v");

    assertThat(waiter.result()).isEqualTo("v");
    assertThat(future).isCompletedWithValue("v");
  }

  @Test
  void getAllLoadsAllAbsentAndOldValuesWithOneCall() {
    cache.put("old", "1");
    nanos.addAndGet(10);
    cache.put("young", "1");
    CompletableFuture<String> single = async.get("single", this::later);
    List<Set<String>> requested = new ArrayList<>();
    CompletableFuture<Map<String, String>> result = new CompletableFuture<>();

    CompletableFuture<Map<String, String>> values =
        async.getAll(
            List.of("absent", "young", "old", "missing", "single"),
            keys -> {
              requested.add(Set.copyOf(keys));
              return result;
            });

    assertThat(requested).containsExactly(Set.of("absent", "old", "missing"));
    result.complete(Map.of("absent", "2", "old", "2"));
    assertThat(values).as("another load is in flight").isNotDone();
    loads.get(0).complete("3");
    assertThat(values.join())
        .containsExactly(
            Map.entry("absent", "2"),
            Map.entry("young", "1"),
            Map.entry("old", "1"),
            Map.entry("single", "3"));
    assertThat(cache.getIfPresent("old")).isEqualTo("2");
    assertThat(single).isCompletedWithValue("3");
  }

  @Test
  void getAllLoadsAKeyAloneIfAnotherCallersLoadIsCancelled() {
    async.get("k", this::later);
    List<Set<String>> requested = new ArrayList<>();

    CompletableFuture<Map<String, String>> values =
        async.getAll(
            List.of("k"),
            keys -> {
              requested.add(Set.copyOf(keys));
              return CompletableFuture.completedFuture(Map.of("k", "v"));
            });
    loads.get(0).cancel(true);

    assertThat(requested).containsExactly(Set.of("k"));
    assertThat(values).isCompletedWithValue(Map.of("k", "v"));
  }

  @Test
  void getAllFailsIfItsLoaderFails() {
    CompletableFuture<Map<String, String>> values =
        async.getAll(
            List.of("a", "b"),
            keys -> {
              throw new IllegalStateException("down");
            });

    assertThatThrownBy(values::join).hasRootCauseMessage("down");
  }

  @Test
  void getAllFailsIfItsLoaderReturnsNoUsableMap() {
    CompletableFuture<Map<String, String>> noMap =
        async.getAll(List.of("a", "b"), keys -> CompletableFuture.completedFuture(null));
    CompletableFuture<Map<String, String>> rejecting =
        async.getAll(List.of("c"), keys -> CompletableFuture.completedFuture(REJECTING));

    assertThat(noMap).isCompletedExceptionally();
    assertThat(rejecting).isCompletedExceptionally();
    assertThatThrownBy(noMap::join).hasRootCauseMessage("the loader returned null");
    assertThatThrownBy(rejecting::join).hasRootCauseMessage("another type of key");
    assertThat(cache.get("a", key -> "v")).isEqualTo("v");
  }

  /** The stage of a cancelled request. Fails if the other callers are cancelled with it. */
  @Test
  void loadsAgainForTheOthersIfALoadIsCancelled() {
    CompletableFuture<String> cancelled = async.get("k", this::later);
    CompletableFuture<String> other = async.get("k", this::later);

    loads.get(0).cancel(true);

    assertThatThrownBy(cancelled::join).hasRootCauseInstanceOf(CancellationException.class);
    assertThat(other).isNotDone();
    loads.get(1).complete("v");
    assertThat(other).isCompletedWithValue("v");
  }

  @Test
  void oneCallerCanGiveUpWithoutAffectingOthers() {
    CompletableFuture<String> impatient = async.get("k", this::later);
    CompletableFuture<String> patient = async.get("k", this::later);

    impatient.cancel(true);
    loads.get(0).complete("v");

    assertThat(patient).isCompletedWithValue("v");
    assertThat(cache.getIfPresent("k")).isEqualTo("v");
  }

  @Test
  void wrapsCheckedFailuresInCacheLoadException() {
    CompletableFuture<String> failing = async.get("a", this::later);
    loads.get(0).completeExceptionally(new CompletionException(new IOException("down")));
    CompletableFuture<String> thrown =
        async.get(
            "b",
            key -> {
              throw new IOException("not even begun");
            });
    CompletableFuture<String> nothing = async.get("c", key -> null);

    for (CompletableFuture<String> future : List.of(failing, thrown)) {
      assertThatThrownBy(future::join)
          .hasCauseInstanceOf(CacheLoadException.class)
          .hasRootCauseInstanceOf(IOException.class);
    }
    assertThatThrownBy(nothing::join).hasRootCauseMessage("the loader returned null");
    assertThat(cache.stats().loadFailures()).isEqualTo(3);
    assertThat(cache.size()).isZero();
  }

  @Test
  void returnsNullWithoutCachingIt() {
    CompletableFuture<String> future = async.get("k", this::later);

    loads.get(0).complete(null);

    assertThat(future).isCompletedWithValue(null);
    assertThat(cache.size()).isZero();
  }

  @Test
  void putDuringALoadTakesPrecedence() {
    CompletableFuture<String> future = async.get("k", this::later);

    cache.put("k", "newer");
    loads.get(0).complete("older");

    assertThat(future).isCompletedWithValue("older");
    assertThat(cache.getIfPresent("k")).isEqualTo("newer");
  }

  @Test
  void reloadsForACallerAfterAnInvalidation() {
    CompletableFuture<String> before = async.get("k", this::later);
    cache.invalidate("k");
    CompletableFuture<String> after = async.get("k", this::later);

    loads.get(0).complete("read before");
    assertThat(before).isCompletedWithValue("read before");
    assertThat(after).isNotDone();
    loads.get(1).complete("read after");

    assertThat(after).isCompletedWithValue("read after");
    assertThat(cache.getIfPresent("k")).isEqualTo("read after");
  }

  @Test
  void returnsAStaleValueAndRefreshesIt() {
    cache.put("k", "old");
    nanos.addAndGet(10);

    assertThat(async.get("k", this::later)).isCompletedWithValue("old");
    assertThat(async.get("k", this::later)).isCompletedWithValue("old");
    assertThat(loads).hasSize(1);
    loads.get(0).complete("new");

    assertThat(cache.getIfPresent("k")).isEqualTo("new");
  }

  @Test
  void keepsTheOldValueIfTheRefreshFails() {
    cache.put("k", "old");
    nanos.addAndGet(10);

    async.get("k", this::later);
    loads.get(0).completeExceptionally(new IOException("down"));

    assertThat(cache.getIfPresent("k")).isEqualTo("old");
  }

  /**
   * The load of "a" continues with the old value of "b". Fails if it counts as waiting for the new
   * one: the refresh fails, because it seems to be part of a cycle.
   */
  @Test
  void aRefreshMayNeedTheLoadThatHasStartedIt() {
    cache.put("b", "old");
    nanos.addAndGet(10);

    CompletableFuture<String> future =
        async.get(
            "a", a -> async.get("b", b -> async.get("a", this::later)).thenApply("with "::concat));

    assertThat(future).isCompletedWithValue("with old");
    assertThat(cache.getIfPresent("b")).isEqualTo("with old");
  }

  @Test
  void diamondDependencyIsNotACycle() {
    CompletableFuture<String> future =
        async.get(
            "a",
            a ->
                async
                    .get("b", b -> async.get("d", this::later))
                    .thenCombine(async.get("c", c -> async.get("d", this::later)), String::concat));

    loads.get(0).complete("d");

    assertThat(future).isCompletedWithValue("dd");
  }

  @Test
  void longLoadReleasesTheValuesThatItRequested() {
    Cache<Integer, Object> cache = Cache.builder().maximumSize(10).build();

    cache.get(
        -1,
        report -> {
          WeakReference<Object> first = new WeakReference<>(request(cache, 0));
          cache.invalidate(0);
          for (int key = 1; key < 100; key++) {
            request(cache, key);
          }
          await()
              .until(() -> {
                System.gc();
                return first.get() == null;
              });
          return "done";
        });
  }

  private static Object request(Cache<Integer, Object> cache, int key) {
    return cache.async().get(key, any -> CompletableFuture.completedFuture(new Object())).join();
  }

  @Test
  void waiterTakesOverACancelledLoadEvenIfTheExecutorIsFull() {
    Cache<String, String> busy =
        Cache.builder()
            .maximumSize(10)
            .executor(task -> {
              throw new RejectedExecutionException();
            })
            .build();
    CompletableFuture<String> firstLoad = new CompletableFuture<>();
    busy.async().get("k", key -> firstLoad);
    CompletableFuture<String> waiter =
        busy.async().get("k", key -> CompletableFuture.completedFuture("v"));

    firstLoad.cancel(false);

    assertThat(waiter).isCompletedWithValue("v");
  }
}

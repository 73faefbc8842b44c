package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Random operations that overlap, compared with a model of values, loads and owners. One thread
 * plays the whole schedule: loads stay in flight until a later step ends them, and a remapping
 * function or a bulk loader runs further steps before it returns. Calls that block get a {@link
 * Caller}. Each seed draws its own options.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OverlapModelTest {
  private static final int SEEDS = Tier.select(30, 300, 10_000);
  private static final int STEPS = 300;
  private static final int KEYS = 5;
  private static final long TICK = 1L << 22;
  private static final long STALE_AFTER = 4 * TICK;
  private static final long LIFETIME = 9 * TICK;

  /** A value for which the weigher throws. */
  private static final int UNWEIGHABLE = -7;

  /** The situations that the seeds together must reach. */
  private enum Situation {
    WRITE_DISCARDS_LOAD,
    MISS_JOINS_LOAD,
    MISS_REPLACES_REFRESH,
    LOAD_FAILS,
    REFRESH_ENDS_WHILE_OWNED,
    SWEEP_DURING_LOAD,
    WRITE_OF_OWNED_KEY,
    FUNCTION_THROWS,
    OWNED_VALUE_EXPIRES,
    EVICTION_WHILE_OWNED,
    THREAD_JOINS_LOAD,
    WAITER_IS_INTERRUPTED,
    WAITER_TAKES_OVER_ABORTED_LOAD,
    WRITER_WAITS_FOR_OWNER,
    RELOAD_GETS_OLD_VALUE,
    REFRESH_JOINS_LOAD,
    BATCH_IS_PARTLY_DISCARDED,
    CLEAR_DISCARDS_LOAD,
    WEIGHER_THROWS,
    LISTENER_THROWS
  }

  private record Stored(int value, long writtenAt) {}

  /** A load or a refresh, and its loader, which returns when the test completes the stage. */
  private static final class Load implements CacheLoader<Integer, Integer> {
    final int key;
    final boolean isRefresh;
    final CompletableFuture<Integer> stage = new CompletableFuture<>();
    final List<CompletableFuture<Integer>> callers = new ArrayList<>();

    /** The callers that block in a thread, except for the one that runs the loader. */
    final List<Caller<Integer>> waiters = new ArrayList<>();

    final AtomicInteger starts = new AtomicInteger();

    /** The thread of a blocking loader, or null if the loader is asynchronous. */
    volatile @Nullable Thread runner;

    volatile @Nullable Integer oldValue;
    boolean isAwaitedByRefresh;

    Load(int key, boolean isRefresh) {
      this.key = key;
      this.isRefresh = isRefresh;
    }

    @Override
    public Integer load(Integer same) throws Exception {
      runner = Thread.currentThread();
      starts.incrementAndGet();
      return stage.get();
    }

    @Override
    public Integer reload(Integer same, Integer old) throws Exception {
      oldValue = old;
      return load(same);
    }

    CompletableFuture<Integer> loadAsync(Object keys) {
      runner = null;
      starts.incrementAndGet();
      return stage;
    }
  }

  private final Set<Situation> reached = ConcurrentHashMap.newKeySet();

  @Test
  void agreesWithTheModel() {
    Logger log = (Logger) LoggerFactory.getLogger("io.ashlar.cache");
    Level level = log.getLevel();
    log.setLevel(Level.OFF); // failed refreshes and listeners are expected
    try {
      Seeds.forEach(SEEDS, seed -> new Run(seed).play());
    } finally {
      log.setLevel(level);
    }

    assertThat(reached).containsExactlyInAnyOrder(Situation.values());
  }

  private final class Run {
    private final Random random;
    private final BoundedCache<Integer, Integer> cache;
    private final ConcurrentMap<Integer, Integer> map;
    private final Map<Integer, Stored> values = new HashMap<>();
    private final Map<Integer, Load> registered = new HashMap<>();
    private final List<Load> inFlight = new ArrayList<>();
    private final Set<Integer> owned = new HashSet<>();

    /** The results of refreshes that have ended while their keys were owned. */
    private final Map<Integer, Runnable> deferred = new HashMap<>();

    /** The puts that wait for the owners of their keys, with their values. */
    private final Map<Integer, Caller<Integer>> waitingPuts = new HashMap<>();

    private final Set<Integer> everStored = new HashSet<>();
    private final Set<Integer> reportedAsEvicted = new HashSet<>();
    private final Set<Integer> seenByEvictionListener = new HashSet<>();
    private final List<Integer> evicted = new ArrayList<>();
    private final Set<Integer> reported = new HashSet<>();
    private final List<String> violations = new ArrayList<>();
    private final boolean isWeighted;
    private long now;
    private int lastValue;

    /** What the cache's own loader does, which only {@code refresh} calls. */
    private Load nextRefresh = new Load(0, true);

    Run(long seed) {
      random = new Random(new SplittableRandom(seed).nextLong());
      CacheBuilder<Integer, Integer> builder =
          Cache.builder()
              .seed(seed)
              .ticker(() -> now)
              .expireAfterWrite(Duration.ofNanos(LIFETIME))
              .refreshAfterWrite(Duration.ofNanos(STALE_AFTER))
              .executor(task -> Caller.start(Executors.callable(task)))
              .removalListener(this::onRemoval)
              .evictionListener((key, value, cause) -> seenByEvictionListener.add(value));
      isWeighted = random.nextBoolean();
      if (!isWeighted) {
        builder.maximumSize(random.nextInt(KEYS + 2));
      } else {
        builder
            .maximumWeight(random.nextInt(3 * KEYS))
            .weigher((Integer key, Integer value) -> weightOf(value));
      }
      if (random.nextBoolean()) {
        List<PolicyFactory> policies =
            List.of(
                PolicyFactory.LRU,
                PolicyFactory.LFU,
                PolicyFactory.ARC,
                PolicyFactory.SIEVE,
                PolicyFactory.S3_FIFO);
        builder.policy(policies.get(random.nextInt(policies.size())));
      }
      if (random.nextBoolean()) {
        builder.weakKeys(); // small Integers are never collected, and equal ones are identical
      }
      cache = (BoundedCache<Integer, Integer>) builder.<Integer, Integer>build(key -> nextRefresh.load(key));
      map = cache.asMap();
    }

    private int weightOf(int value) {
      if (value == UNWEIGHABLE) {
        reached.add(Situation.WEIGHER_THROWS);
        throw new ArithmeticException();
      }
      return value % 4;
    }

    /** The cache would only log a failed assertion of its listener. */
    private void onRemoval(Integer key, Integer value, RemovalCause cause) {
      if (!reported.add(value) || owned.contains(key)) {
        violations.add(key + "=" + value + " " + cause + ", reported twice or while owned");
      }
      if (cause == RemovalCause.SIZE) {
        evicted.add(value);
        reachedIf(!owned.isEmpty(), Situation.EVICTION_WHILE_OWNED);
      }
      if (cause == RemovalCause.SIZE || cause == RemovalCause.EXPIRED) {
        reportedAsEvicted.add(value);
      }
      if (value % 11 == 0) {
        reached.add(Situation.LISTENER_THROWS);
        throw new IllegalStateException("a listener may throw");
      }
    }

    void play() {
      for (int i = 0; i < STEPS; i++) {
        step();
      }
      while (!inFlight.isEmpty()) {
        endLoad();
      }
      assertThat(cache.loadsInFlight()).isZero();
      cache.invalidateAll();
      assertThat(reported).isEqualTo(everStored);
      assertThat(seenByEvictionListener).isEqualTo(reportedAsEvicted);
    }

    private void step() {
      int key = random.nextInt(KEYS);
      switch (random.nextInt(21)) {
        case 0, 1 -> now += TICK * random.nextInt(6);
        case 2, 3, 4, 5 -> request(key);
        case 6, 7, 8 -> endLoad();
        case 9, 10 -> write(key);
        case 11, 12, 13 -> remap(key);
        case 14 -> sweep(key);
        case 15 -> refresh(key);
        case 16 -> loadBatch();
        case 17 -> interruptWaiter(registered.get(key));
        case 18 -> interruptLoader(registered.get(key));
        case 19 -> changeAllKeys();
        default -> assertThat(cache.weightedSize()).isLessThanOrEqualTo(cache.maximum());
      }
      values.values().removeIf(stored -> evicted.contains(stored.value));
      evicted.clear();
      cache.verify();
      assertThat(violations).isEmpty();
      for (int each = 0; each < KEYS; each++) {
        assertThat(cache.peek(each)).as("key %d", each).isEqualTo(live(each));
      }
    }

    private @Nullable Integer live(int key) {
      Stored stored = values.get(key);
      return stored == null || now - stored.writtenAt >= LIFETIME ? null : stored.value;
    }

    /** Changes the model as every write does. */
    private void store(int key, @Nullable Integer value) {
      registered.remove(key);
      deferred.remove(key);
      if (value != null) {
        everStored.add(value);
      }
      values.compute(key, (same, old) -> value == null ? null : new Stored(value, now));
    }

    private void request(int key) {
      Integer present = live(key);
      if ((present == null && owned.contains(key)) || waitingPuts.containsKey(key)) {
        return;
      }
      Load known = registered.get(key);
      boolean joins = present == null && known != null && !known.isRefresh;
      boolean starts =
          present == null
              ? !joins
              : known == null && now - values.get(key).writtenAt >= STALE_AFTER;
      Load load = joins ? known : new Load(key, present != null);
      int startsBefore = load.starts.get();
      CompletableFuture<Integer> caller;
      if (random.nextInt(3) == 0) {
        Caller<Integer> blocking = getBlocking(load);
        caller = blocking.result();
        if (joins) {
          reached.add(Situation.THREAD_JOINS_LOAD);
          load.waiters.add(blocking);
        }
      } else {
        caller = getAsync(load);
      }

      assertThat(load.starts).hasValue(startsBefore + (starts ? 1 : 0));
      if (starts && load.oldValue != null) {
        reached.add(Situation.RELOAD_GETS_OLD_VALUE);
        assertThat(load.oldValue).isEqualTo(present);
      }
      reachedIf(joins, Situation.MISS_JOINS_LOAD);
      reachedIf(starts && known != null, Situation.MISS_REPLACES_REFRESH);
      if (starts) {
        registered.put(key, load);
        inFlight.add(load);
      }
      if (present == null) {
        assertThat(caller).isNotDone();
        load.callers.add(caller);
      } else {
        assertThat(caller).isCompletedWithValue(present);
      }
    }

    private Caller<Integer> getBlocking(Load load) {
      int key = load.key;
      return Caller.start(
          random.nextBoolean()
              ? () -> cache.get(key, load)
              : () ->
                  cache
                      .getAll(List.of(key), keys -> Collections.singletonMap(key, load.load(key)))
                      .get(key));
    }

    private CompletableFuture<Integer> getAsync(Load load) {
      int key = load.key;
      if (random.nextBoolean()) {
        return cache.async().get(key, load::loadAsync);
      }
      return cache
          .async()
          .getAll(
              List.of(key),
              keys -> load.loadAsync(keys).thenApply(value -> Collections.singletonMap(key, value)))
          .thenApply(found -> found.get(key));
    }

    private void refresh(int key) {
      if (deferred.containsKey(key) || waitingPuts.containsKey(key)) {
        return;
      }
      Load known = registered.get(key);
      nextRefresh = new Load(key, true);
      Load load = known == null ? nextRefresh : known;
      load.callers.add(cache.refresh(key));
      load.isAwaitedByRefresh = true;

      assertThat(nextRefresh.starts).hasValue(known == null ? 1 : 0);
      reachedIf(known != null, Situation.REFRESH_JOINS_LOAD);
      if (known == null) {
        registered.put(key, load);
        inFlight.add(load);
      }
    }

    /** Loads the absent keys in one batch, whose loader runs further steps before it returns. */
    private void loadBatch() {
      List<Integer> keys =
          IntStream.range(0, KEYS)
              .filter(key -> live(key) == null && !owned.contains(key) && !isLoading(key))
              .boxed()
              .toList();
      List<Load> batch = keys.stream().map(key -> new Load(key, false)).toList();
      Map<Integer, Integer> loaded = new HashMap<>();
      keys.stream().filter(key -> random.nextInt(4) > 0).forEach(key -> loaded.put(key, ++lastValue));
      batch.forEach(load -> registered.put(load.key, load));

      Map<Integer, Integer> found =
          cache.getAll(keys, missing -> {
            assertThat(new ArrayList<Integer>(missing)).isEqualTo(keys);
            runNestedSteps();
            long kept = batch.stream().filter(registered::containsValue).count();
            reachedIf(kept > 0 && kept < batch.size(), Situation.BATCH_IS_PARTLY_DISCARDED);
            return loaded;
          });

      assertThat(found).isEqualTo(loaded);
      batch.forEach(load -> recordEnd(load, false, loaded.get(load.key)));
      batch.forEach(load -> checkCallers(load, false, loaded.get(load.key)));
    }

    private boolean isLoading(int key) {
      return registered.containsKey(key) && !registered.get(key).isRefresh;
    }

    private void runNestedSteps() {
      for (int steps = random.nextInt(6); steps > 0; steps--) {
        step();
      }
    }

    private void endLoad() {
      if (inFlight.isEmpty()) {
        return;
      }
      Load load = inFlight.remove(random.nextInt(inFlight.size()));
      boolean fails = random.nextInt(6) == 0;
      Integer value = random.nextInt(6) == 0 ? null : ++lastValue;
      recordEnd(load, fails, value);
      reachedIf(fails, Situation.LOAD_FAILS);
      if (!fails) {
        load.stage.complete(value);
      } else if (isWeighted && random.nextBoolean()) {
        load.stage.complete(UNWEIGHABLE);
      } else {
        load.stage.completeExceptionally(new IOException("down"));
      }
      checkCallers(load, fails, value);
    }

    private void recordEnd(Load load, boolean fails, @Nullable Integer value) {
      Runnable effect = fails ? () -> registered.remove(load.key) : () -> store(load.key, value);
      if (load.equals(registered.get(load.key))) {
        if (owned.contains(load.key)) {
          reached.add(Situation.REFRESH_ENDS_WHILE_OWNED);
          deferred.put(load.key, effect);
        } else {
          effect.run();
        }
      }
    }

    private void checkCallers(Load load, boolean fails, @Nullable Integer value) {
      if (load.runner != null) {
        Caller.awaitEnd(load.runner);
      }
      load.waiters.forEach(waiter -> Caller.awaitEnd(waiter.thread()));
      for (CompletableFuture<Integer> caller : load.callers) {
        if (fails) {
          assertFailed(caller, CacheLoadException.class);
        } else {
          assertThat(caller).isCompletedWithValue(value);
        }
      }
    }

    private void assertFailed(CompletableFuture<Integer> caller, Class<? extends Exception> type) {
      assertThat(caller).isDone();
      assertThatThrownBy(caller::join).cause().isInstanceOf(type);
    }

    /** The load and its other callers must not notice. */
    private void interruptWaiter(@Nullable Load load) {
      if (load == null || load.waiters.isEmpty()) {
        return;
      }
      reached.add(Situation.WAITER_IS_INTERRUPTED);
      Caller<Integer> waiter = load.waiters.remove(0);
      load.callers.remove(waiter.result());
      waiter.thread().interrupt();
      Caller.awaitEnd(waiter.thread());
      assertFailed(waiter.result(), LoadInterruptedException.class);
    }

    /** Only the interrupted caller fails. If a second one waits, it loads the key itself. */
    private void interruptLoader(@Nullable Load load) {
      Thread runner = load == null ? null : load.runner;
      if (runner == null || load.isRefresh || load.isAwaitedByRefresh || load.callers.size() > 2) {
        return; // the last would let two threads race for the key
      }
      int startsBefore = load.starts.get();
      runner.interrupt();
      Caller.awaitEnd(runner);
      assertFailed(load.callers.remove(0), CacheLoadException.class);
      if (load.callers.isEmpty()) {
        registered.remove(load.key);
        inFlight.remove(load);
        return;
      }
      reached.add(Situation.WAITER_TAKES_OVER_ABORTED_LOAD);
      CompletableFuture<Integer> successor = load.callers.get(0);
      Caller.await("the waiter loads", () -> load.starts.get() > startsBefore || successor.isDone());
      assertThat(successor).isNotDone();
      load.waiters.forEach(waiter -> Caller.awaitIdle(waiter.thread()));
      load.waiters.clear();
    }

    private void changeAllKeys() {
      if (!owned.isEmpty()) {
        return; // these calls would wait for this thread
      }
      if (random.nextBoolean()) {
        cache.setMaximum(random.nextInt(3 * KEYS));
        return;
      }
      reachedIf(!registered.isEmpty(), Situation.CLEAR_DISCARDS_LOAD);
      if (random.nextBoolean()) {
        cache.invalidateAll();
      } else {
        cache.invalidateIf(key -> true);
      }
      IntStream.range(0, KEYS).forEach(key -> store(key, null));
    }

    /** Puts a value in an interrupted thread, which must wait for the owner all the same. */
    private void putInThread(int key, int value) {
      reached.add(Situation.WRITER_WAITS_FOR_OWNER);
      waitingPuts.put(
          key,
          Caller.start(() -> {
            Thread.currentThread().interrupt();
            cache.put(key, value);
            assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
            return value;
          }));
      assertThat(waitingPuts.get(key).result()).isNotDone();
    }

    private void write(int key) {
      Integer value = ++lastValue;
      if (isWeighted && random.nextInt(12) == 0) {
        assertThatThrownBy(() -> map.put(key, UNWEIGHABLE)).isInstanceOf(ArithmeticException.class);
        return;
      }
      if (owned.contains(key) && !registered.containsKey(key) && !waitingPuts.containsKey(key)) {
        putInThread(key, value);
        return;
      }
      if (owned.contains(key)) {
        reached.add(Situation.WRITE_OF_OWNED_KEY);
        assertThatThrownBy(
                () -> {
                  if (random.nextBoolean()) {
                    map.put(key, value);
                  } else {
                    map.remove(key);
                  }
                })
            .isInstanceOf(RecursiveLoadException.class);
        return;
      }
      Integer before = live(key);
      int kind = random.nextInt(6);
      assertThat(
              switch (kind) {
                case 0 -> map.remove(key);
                case 1 -> map.keySet().removeIf(other -> other == key) ? before : null;
                case 2 -> map.putIfAbsent(key, value);
                case 3 -> map.replace(key, value);
                default -> map.put(key, value);
              })
          .isEqualTo(before);
      if (kind != (before == null ? 3 : 2)) {
        reachedIf(registered.containsKey(key), Situation.WRITE_DISCARDS_LOAD);
        store(key, kind < 2 ? null : value);
      }
    }

    private void remap(int key) {
      if (owned.contains(key) || owned.size() == 3 || isLoading(key)) {
        return; // the function would wait for this thread
      }
      Integer before = live(key);
      Integer result = random.nextInt(5) == 0 ? null : ++lastValue;
      boolean fails = random.nextInt(4) == 0;
      List<Integer> seen = new ArrayList<>();
      Function<Integer, Integer> function =
          present -> {
            seen.add(present);
            owned.add(key);
            runNestedSteps();
            owned.remove(key);
            reachedIf(before != null && live(key) == null, Situation.OWNED_VALUE_EXPIRES);
            if (fails && !(isWeighted && random.nextBoolean())) {
              throw new ArithmeticException();
            }
            return fails ? Integer.valueOf(UNWEIGHABLE) : result;
          };
      boolean isConditional = random.nextBoolean();
      try {
        assertThat(
                !isConditional
                    ? map.compute(key, (same, present) -> function.apply(present))
                    : before == null
                        ? map.computeIfAbsent(key, same -> function.apply(null))
                        : map.computeIfPresent(key, (same, present) -> function.apply(present)))
            .isEqualTo(result);
        if (!isConditional || before != null || result != null) {
          store(key, result);
        }
      } catch (ArithmeticException expected) {
        reached.add(Situation.FUNCTION_THROWS);
      }
      assertThat(seen).containsExactly(before);
      Runnable refresh = deferred.remove(key);
      if (refresh != null) {
        refresh.run();
      }
      Caller<Integer> put = waitingPuts.remove(key);
      if (put != null) {
        Caller.awaitEnd(put.thread());
        store(key, put.result().join());
      }
    }

    /** Operations that change nothing. */
    private void sweep(int key) {
      reachedIf(!registered.isEmpty(), Situation.SWEEP_DURING_LOAD);
      assertThat(map.values().removeIf(value -> false)).isFalse();
      assertThat(map.entrySet().retainAll(new HashMap<>(map).entrySet())).isFalse();
      cache.invalidateIf(other -> false);
      if (!owned.contains(key)) {
        assertThat(map.entrySet().removeAll(List.of(Map.entry(key, -1)))).isFalse();
        assertThat(map.replace(key, -1, -2)).isFalse();
      }
    }

    private void reachedIf(boolean condition, Situation situation) {
      if (condition) {
        reached.add(situation);
      }
    }
  }
}

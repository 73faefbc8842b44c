package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.Caller;
import io.ashlar.cache.Internals;
import io.ashlar.cache.LoadInterruptedException;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.TimeToLive;
import io.ashlar.cache.generated.HeldBatch.Load;
import io.ashlar.cache.generated.PendingRequest.Method;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

/**
 * Random operations that overlap, compared with a model of values, loads and owners. One thread
 * plays the whole schedule: loads stay in flight until a later step ends them, and a remapping
 * function runs further steps before it returns. Requests run in other threads, one at a time. Each
 * seed draws its own options.
 */
@Timeout(value = 20, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("generated")
class OverlapModelTest {
  private static final int SEEDS = Tier.select(40, 150, 10_000);
  private static final int STEPS = 300;
  private static final int KEYS = 5;
  private static final long TICK = 1L << 22;
  private static final long STALE_AFTER = 4 * TICK;
  private static final long LIFETIME = 9 * TICK;

  /** A value for which the weigher throws. */
  private static final int UNWEIGHABLE = -7;

  private static final List<PolicyFactory> POLICIES =
      List.of(
          PolicyFactory.LRU,
          PolicyFactory.LFU,
          PolicyFactory.ARC,
          PolicyFactory.SIEVE,
          PolicyFactory.S3_FIFO);

  private enum Option {
    WEIGHTS,
    POLICY,
    WEAK_KEYS,
    TIME_TO_LIVE,
    TIME_TO_REFRESH,
    IDLE_TIME,
    JITTER,
    SCHEDULER
  }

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
    RELOAD_RETURNS_REMOVED_VALUE,
    VALUE_AGES_WHILE_IT_WAITS,
    REFRESH_JOINS_LOAD,
    BATCH_IS_PARTLY_DISCARDED,
    BATCH_HAS_LOADS_AND_REFRESHES,
    EXECUTOR_REJECTS_REFRESH,
    LOAD_ENDS_DURING_INVALIDATION,
    MAXIMUM_CHANGES_WHILE_OWNED,
    CLEAR_DISCARDS_LOAD,
    WEIGHER_THROWS,
    DISCARDED_AS_EXPLICIT,
    DISCARDED_AS_REPLACED,
    DISCARDED_AS_EXPIRED,
    DISCARDED_LOAD_RETURNS_CACHED_VALUE,
    LISTENER_THROWS
  }

  private record Stored(int value, long writtenAt) {}

  private final Set<Situation> reached = ConcurrentHashMap.newKeySet();
  private final Set<List<Option>> optionPairs = new HashSet<>();

  @Test
  void agreesWithTheModel() {
    Logger log = (Logger) LoggerFactory.getLogger("io.ashlar.cache");
    Level level = log.getLevel();
    log.setLevel(Level.OFF); // failed refreshes and listeners are expected
    try {
      SeedRange.select(0, SEEDS).forEach(seed -> new Run(seed).play());
    } finally {
      log.setLevel(level);
    }

    assertThat(reached).containsExactlyInAnyOrder(Situation.values());
    assertThat(optionPairs).hasSize(Option.values().length * Option.values().length);
  }

  private final class Run {
    private final Random random;
    private final Cache<Integer, Integer> cache;
    private final ConcurrentMap<Integer, Integer> map;
    private final Map<Integer, Stored> values = new HashMap<>();
    private final Map<Integer, Load> registered = new HashMap<>();
    private final List<HeldBatch> inFlight = new ArrayList<>();
    private final List<PendingRequest> requests = new ArrayList<>();
    private final Queue<Runnable> timerTasks = new ConcurrentLinkedQueue<>();
    private final List<Caller<Object>> resizes = new ArrayList<>();
    private final Set<Integer> owned = new HashSet<>();

    /** The results of refreshes that have ended while their keys were owned. */
    private final Map<Integer, Runnable> deferred = new HashMap<>();

    /** For each write that waits for the owner of its key, how to check it afterwards. */
    private final Map<Integer, Runnable> waitingWrites = new HashMap<>();

    private final Set<Integer> everStored = new HashSet<>();

    /** The loaded values that are not stored, with the causes that the listener must get. */
    private final Map<Integer, RemovalCause> discarded = new HashMap<>();

    private final Set<Integer> reportedAsEvicted = new HashSet<>();
    private final Set<Integer> seenByEvictionListener = new HashSet<>();
    private final List<Integer> evicted = new ArrayList<>();
    private final Map<Integer, RemovalCause> reported = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final boolean isWeighted;
    private final boolean hasLifetimeRule;
    private long now;
    private int lastValue;

    private volatile boolean isExecutorFull;

    /** Supplies the cache's own loader, which only {@code refresh} calls. */
    private volatile PendingRequest latestRequest;

    Run(long seed) {
      random = new Random(new SplittableRandom(seed).nextLong());
      Set<Option> options = EnumSet.allOf(Option.class);
      options.removeIf(option -> random.nextBoolean());
      options.forEach(one -> options.forEach(other -> optionPairs.add(List.of(one, other))));
      isWeighted = options.contains(Option.WEIGHTS);
      hasLifetimeRule =
          Stream.of(Option.TIME_TO_LIVE, Option.TIME_TO_REFRESH, Option.JITTER)
              .anyMatch(options::contains);
      cache = build(seed, options);
      map = cache.asMap();
    }

    private Cache<Integer, Integer> build(long seed, Set<Option> options) {
      CacheBuilder<Integer, Integer> builder =
          Internals.seededBuilder(seed)
              .ticker(() -> now)
              .executor(this::execute)
              .removalListener(this::onRemoval)
              .evictionListener((key, value, cause) -> seenByEvictionListener.add(value));
      Duration lifetime = Duration.ofNanos(LIFETIME);
      if (options.contains(Option.JITTER)) {
        builder.jitter(0.05); // less than half a tick, so the model still knows the tick
        lifetime = lifetime.minusNanos(TICK / 2);
      }
      if (options.contains(Option.TIME_TO_LIVE)) {
        builder.timeToLive(always(lifetime));
      } else {
        builder.expireAfterWrite(lifetime);
      }
      if (options.contains(Option.TIME_TO_REFRESH)) {
        builder.timeToRefresh(always(Duration.ofNanos(STALE_AFTER)));
      } else {
        builder.refreshAfterWrite(Duration.ofNanos(STALE_AFTER));
      }
      if (options.contains(Option.IDLE_TIME)) {
        builder.expireAfterAccess(Duration.ofNanos(LIFETIME)); // never the earlier of the two
      }
      if (isWeighted) {
        builder.maximumWeight(random.nextInt(3 * KEYS)).weigher((key, value) -> weightOf(value));
      } else {
        builder.maximumSize(random.nextInt(KEYS + 2));
      }
      if (options.contains(Option.POLICY)) {
        builder.policy(POLICIES.get(random.nextInt(POLICIES.size())));
      }
      if (options.contains(Option.WEAK_KEYS)) {
        builder.weakKeys(); // small Integers are never collected, and equal ones are identical
      }
      if (options.contains(Option.SCHEDULER)) {
        builder.scheduler(
            new ScheduledThreadPoolExecutor(0) {
              @Override
              public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
                timerTasks.add(task);
                return null;
              }
            });
      }
      return builder.build(key -> latestRequest.loader().load(key));
    }

    private TimeToLive<Integer, Integer> always(Duration duration) {
      return (key, value) -> duration;
    }

    private void advanceTime() {
      now += TICK * random.nextInt(6);
      Optional.ofNullable(timerTasks.poll()).ifPresent(Runnable::run);
    }

    private void execute(Runnable task) {
      if (isExecutorFull) {
        throw new RejectedExecutionException();
      }
      Caller.start(Executors.callable(task));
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
      if (value == UNWEIGHABLE) {
        return; // The loaders of several batches return this same object.
      }
      boolean isDiscarded = discarded.containsKey(value);
      if (reported.put(value, cause) != null || (owned.contains(key) && !isDiscarded)) {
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
        endBatch();
      }
      assertThat(requests).isEmpty();
      assertThat(Internals.loadsInFlight(cache)).isZero();
      cache.invalidateAll();
      assertThat(reported.entrySet()).containsAll(discarded.entrySet());
      reported.keySet().removeAll(discarded.keySet());
      assertThat(reported.keySet()).isEqualTo(everStored);
      reportedAsEvicted.removeAll(discarded.keySet());
      assertThat(seenByEvictionListener).isEqualTo(reportedAsEvicted);
    }

    private enum NextStep {
      @Weight(2)
      ADVANCE_TIME,
      @Weight(5)
      REQUEST,
      @Weight(4)
      END_BATCH,
      @Weight(3)
      WRITE,
      @Weight(3)
      REMAP,
      SWEEP,
      INTERRUPT_WAITER,
      ABORT_LOAD,
      SET_MAXIMUM,
      INVALIDATE_ALL,
      GET_IF_PRESENT
    }

    private void step() {
      int key = random.nextInt(KEYS);
      isExecutorFull = random.nextInt(8) == 0;
      switch (Choices.sample(random, NextStep.class)) {
        case ADVANCE_TIME -> advanceTime();
        case REQUEST -> request();
        case END_BATCH -> endBatch();
        case WRITE -> write(key);
        case REMAP -> remap(key);
        case SWEEP -> sweep(key);
        case INTERRUPT_WAITER -> interruptWaiter();
        case ABORT_LOAD -> abortLoad(registered.get(key));
        case SET_MAXIMUM -> setMaximum();
        case INVALIDATE_ALL -> invalidateAll();
        case GET_IF_PRESENT -> assertThat(cache.getIfPresent(key)).isEqualTo(live(key));
      }
      dropEvicted();
      evicted.clear();
      Internals.verify(cache);
      assertThat(violations).isEmpty();
      for (int each = 0; each < KEYS; each++) {
        assertThat(Internals.peek(cache, each)).as("key %d", each).isEqualTo(live(each));
      }
      if (owned.isEmpty()) {
        resizes.forEach(Caller::join);
        resizes.clear();
      }
    }

    private @Nullable Integer live(int key) {
      Stored stored = values.get(key);
      return stored == null || now - stored.writtenAt >= LIFETIME ? null : stored.value;
    }

    /** Changes the model as every write does. */
    private void store(int key, @Nullable Integer value) {
      store(key, value, now);
    }

    /** A lifetime that a rule has chosen counts from that moment, even if the write has waited. */
    private void store(int key, @Nullable Integer value, long submittedAt) {
      long writtenAt = hasLifetimeRule ? submittedAt : now;
      reachedIf(writtenAt < now, Situation.VALUE_AGES_WHILE_IT_WAITS);
      discardLoad(key, value == null ? RemovalCause.EXPLICIT : RemovalCause.REPLACED);
      if (value != null) {
        everStored.add(value);
      }
      values.compute(key, (same, old) -> value == null ? null : new Stored(value, writtenAt));
    }

    private void discardLoad(int key, RemovalCause cause) {
      Load load = registered.remove(key);
      if (load != null) {
        load.discardedBy = cause;
        if (deferred.remove(key) != null) {
          expectReport(load, load.value);
        }
      }
    }

    /** The old value is reported when it leaves, and so is a value that the key has again. */
    private void expectReport(Load load, @Nullable Integer value) {
      if (value != null && value != UNWEIGHABLE && !everStored.contains(value)) {
        RemovalCause cause = Objects.requireNonNullElse(load.discardedBy, RemovalCause.EXPLICIT);
        reached.add(Situation.valueOf("DISCARDED_AS_" + cause));
        discarded.put(value, cause);
      }
    }

    private Load newRefresh(HeldBatch batch, int key) {
      Load refresh = batch.add(key, true);
      refresh.oldWrittenAt = live(key) == null ? null : values.get(key).writtenAt;
      return refresh;
    }

    private void request() {
      Method method = Method.values()[random.nextInt(Method.values().length)];
      boolean isBulk = method == Method.GET_ALL || method == Method.ASYNC_GET_ALL;
      List<Integer> keys =
          random
              .ints(isBulk ? random.nextInt(1, KEYS) : 1, 0, KEYS)
              .distinct()
              .filter(key -> !waitingWrites.containsKey(key) && !deferred.containsKey(key))
              .filter(key -> live(key) != null || !owned.contains(key) || method == Method.REFRESH)
              .boxed()
              .toList();
      if (keys.isEmpty()) {
        return;
      }
      PendingRequest request = new PendingRequest(method, keys);
      keys.forEach(key -> expect(request, key));
      requests.add(request);
      latestRequest = request;
      request.start(cache);

      expectLoaderCall(request.own);
      expectRefreshes(request.refreshes);
      if (method == Method.GET && request.refreshes.requested != null) {
        reached.add(Situation.RELOAD_GETS_OLD_VALUE);
        assertThat(request.reloadedValue).isEqualTo(request.present.get(keys.get(0)));
        request.refreshes.loads.get(0).oldValue = request.reloadedValue;
      }
      requests.removeIf(PendingRequest::verify);
    }

    /** Records what a request should do for one of its keys. */
    private void expect(PendingRequest request, int key) {
      Load known = registered.get(key);
      HeldBatch refreshes = request.usesExecutor() ? request.refreshes : request.own;
      if (request.method == Method.REFRESH) {
        reachedIf(known != null, Situation.REFRESH_JOINS_LOAD);
        request.awaited.add(registered.computeIfAbsent(key, same -> newRefresh(refreshes, key)));
      } else if (live(key) != null) {
        request.present.put(key, live(key));
        if (known == null && now - values.get(key).writtenAt >= STALE_AFTER) {
          reachedIf(!request.awaited.isEmpty(), Situation.BATCH_HAS_LOADS_AND_REFRESHES);
          registered.put(key, newRefresh(refreshes, key));
        }
      } else if (isLoading(key)) {
        reached.add(request.isBlocking() ? Situation.THREAD_JOINS_LOAD : Situation.MISS_JOINS_LOAD);
        request.awaited.add(known);
      } else {
        reachedIf(known != null, Situation.MISS_REPLACES_REFRESH);
        boolean hasExpired =
            known != null && known.oldWrittenAt != null && now - known.oldWrittenAt >= LIFETIME;
        discardLoad(key, hasExpired ? RemovalCause.EXPIRED : RemovalCause.REPLACED);
        registered.put(key, request.own.add(key, false));
        request.awaited.add(registered.get(key));
      }
    }

    private void expectLoaderCall(HeldBatch batch) {
      assertThat((Object) batch.requested).isEqualTo(batch.loads.isEmpty() ? null : batch.keys());
      if (!batch.loads.isEmpty()) {
        inFlight.add(batch);
      }
    }

    private void expectRefreshes(HeldBatch batch) {
      if (!isExecutorFull) {
        expectLoaderCall(batch);
        return;
      }
      reachedIf(!batch.loads.isEmpty(), Situation.EXECUTOR_REJECTS_REFRESH);
      assertThat(batch.requested).isNull();
      batch.loads.forEach(load -> recordEnd(load, null));
    }

    private List<PendingRequest> requestsOf(Load load) {
      return requests.stream().filter(request -> request.awaited.contains(load)).toList();
    }

    private boolean isLoading(int key) {
      return registered.containsKey(key) && !registered.get(key).isRefresh;
    }

    private void endBatch() {
      if (inFlight.isEmpty()) {
        return;
      }
      HeldBatch batch = inFlight.remove(random.nextInt(inFlight.size()));
      Map<Integer, Integer> loaded = new HashMap<>();
      batch.loads.stream()
          .filter(load -> random.nextInt(6) > 0)
          .forEach(load -> loaded.put(load.key, newOrOldValue(load)));
      boolean fails = random.nextInt(5) == 0;
      boolean failsInWeigher = fails && isWeighted && random.nextBoolean();
      if (failsInWeigher) {
        loaded.put(batch.loads.get(random.nextInt(batch.loads.size())).key, UNWEIGHABLE);
      }
      long kept = batch.loads.stream().filter(registered::containsValue).count();
      reachedIf(kept > 0 && kept < batch.loads.size(), Situation.BATCH_IS_PARTLY_DISCARDED);
      reachedIf(fails, Situation.LOAD_FAILS);
      if (failsInWeigher) {
        batch.loads.forEach(load -> expectReport(load, loaded.get(load.key)));
      }
      batch.loads.forEach(load -> recordEnd(load, fails ? null : loaded));

      batch.release(fails && !failsInWeigher ? null : loaded);

      requests.removeIf(PendingRequest::verify);
    }

    private Integer newOrOldValue(Load load) {
      if (load.oldValue != null && random.nextBoolean()) {
        return load.oldValue; // the same object, which a conditional expression would unbox
      }
      if (load.discardedBy != null
          && load.batch.loads.size() == 1
          && !owned.contains(load.key)
          && live(load.key) != null
          && random.nextBoolean()) {
        reached.add(Situation.DISCARDED_LOAD_RETURNS_CACHED_VALUE);
        return Internals.peek(cache, load.key);
      }
      return ++lastValue;
    }

    /** Ends a load in the model. It has failed if there are no loaded values. */
    private void recordEnd(Load load, @Nullable Map<Integer, Integer> loaded) {
      load.hasEnded = true;
      load.hasFailed = loaded == null;
      load.value = loaded == null ? null : loaded.get(load.key);
      if (!load.equals(registered.get(load.key))) {
        expectReport(load, load.value);
        return;
      }
      long endedAt = now;
      if (load.hasFailed) {
        registered.remove(load.key);
      } else if (owned.contains(load.key)) {
        reached.add(Situation.REFRESH_ENDS_WHILE_OWNED);
        deferred.put(load.key, () -> storeLoaded(load, endedAt));
      } else {
        storeLoaded(load, endedAt);
      }
    }

    /** A value that has left the cache never returns, because a listener may have closed it. */
    private void storeLoaded(Load load, long endedAt) {
      boolean hasLeft =
          load.value != null && load.value.equals(load.oldValue) && live(load.key) == null;
      reachedIf(hasLeft, Situation.RELOAD_RETURNS_REMOVED_VALUE);
      registered.remove(load.key);
      store(load.key, hasLeft ? null : load.value, endedAt);
    }

    /** The load and its other callers must not notice. */
    private void interruptWaiter() {
      List<PendingRequest> waiters =
          requests.stream().filter(PendingRequest::isWaitingForOthers).toList();
      if (waiters.isEmpty()) {
        return;
      }
      reached.add(Situation.WAITER_IS_INTERRUPTED);
      PendingRequest waiter = waiters.get(random.nextInt(waiters.size()));
      requests.remove(waiter);
      waiter.interrupt();
      waiter.assertFails(LoadInterruptedException.class);
    }

    /** Only the aborted request fails. If a second one waits, it loads the key itself. */
    private void abortLoad(@Nullable Load load) {
      if (load == null || load.isRefresh) {
        return;
      }
      List<PendingRequest> affected = requestsOf(load);
      if (affected.size() > 2
          || affected.stream()
              .anyMatch(one -> one.keys.size() > 1 || one.method == Method.REFRESH)) {
        return; // several threads would race for the key
      }
      registered.remove(load.key);
      inFlight.remove(load.batch);
      PendingRequest successor = affected.size() == 2 ? affected.get(1) : null;
      if (successor != null) {
        successor.awaited.clear();
        expect(successor, load.key);
      }

      boolean isBlocking = load.batch.runner != null;
      boolean isWrapped = random.nextInt(3) == 0;
      if (isWrapped) {
        load.batch.failByCancellation();
      } else {
        load.batch.abort(random.nextBoolean());
      }

      requests.remove(affected.get(0));
      affected
          .get(0)
          .assertFails(
              isBlocking || isWrapped ? CacheLoadException.class : CancellationException.class);
      if (successor != null) {
        reached.add(Situation.WAITER_TAKES_OVER_ABORTED_LOAD);
        Caller.await(
            "the waiter loads", () -> successor.own.requested != null || successor.verify());
        if (successor.own.runner != null) {
          Caller.awaitIdle(successor.own.runner);
        }
        expectLoaderCall(successor.own);
      }
    }

    /** The call may wait for the functions whose entries exceed the new maximum. */
    private void setMaximum() {
      reachedIf(!owned.isEmpty(), Situation.MAXIMUM_CHANGES_WHILE_OWNED);
      int maximum = random.nextInt(3 * KEYS);
      Caller<Object> resize = Caller.start(Executors.callable(() -> cache.setMaximum(maximum)));
      if (resize.result().isDone()) {
        assertThat(cache.weightedSize()).isLessThanOrEqualTo(maximum);
      }
      resizes.add(resize);
    }

    private void invalidateAll() {
      if (!owned.isEmpty()) {
        return; // it would wait for this thread
      }
      reachedIf(!registered.isEmpty(), Situation.CLEAR_DISCARDS_LOAD);
      if (random.nextBoolean()) {
        cache.invalidateAll();
      } else {
        cache.invalidateIf(key -> {
          reachedIf(!inFlight.isEmpty(), Situation.LOAD_ENDS_DURING_INVALIDATION);
          endBatch();
          store(key, null);
          return true;
        });
      }
      IntStream.range(0, KEYS).forEach(key -> store(key, null));
    }

    /** Writes a value in an interrupted thread, which must wait for the owner all the same. */
    private void writeInThread(int key, int value) {
      reached.add(Situation.WRITER_WAITS_FOR_OWNER);
      boolean isConditional = !values.containsKey(key) && random.nextBoolean();
      long submittedAt = now;
      Caller<Integer> writer =
          Caller.start(() -> {
            Thread.currentThread().interrupt();
            Integer result =
                isConditional ? map.computeIfAbsent(key, same -> value) : map.put(key, value);
            assertThat(Thread.interrupted()).as("the interrupt is kept").isTrue();
            return result;
          });
      assertThat(writer.result()).isNotDone();
      waitingWrites.put(
          key,
          () -> {
            Integer result = writer.join();
            dropEvicted();
            if (!isConditional) {
              store(key, value, submittedAt);
            } else if (live(key) == null) {
              store(key, value);
            } else {
              assertThat(result).isEqualTo(live(key));
            }
          });
    }

    private void dropEvicted() {
      values.values().removeIf(stored -> evicted.contains(stored.value));
    }

    private enum MapWrite {
      REMOVE,
      REMOVE_THROUGH_KEYS,
      PUT_IF_ABSENT,
      REPLACE,
      PUT,
      REMOVE_IF_EQUAL,
      REMOVE_THROUGH_VALUES,
      REPLACE_IF_EQUAL,
      MERGE;

      boolean needsAValue() {
        return Set.of(REMOVE_IF_EQUAL, REMOVE_THROUGH_VALUES, REPLACE_IF_EQUAL, MERGE)
            .contains(this);
      }

      boolean removes() {
        return Set.of(REMOVE, REMOVE_THROUGH_KEYS, REMOVE_IF_EQUAL, REMOVE_THROUGH_VALUES)
            .contains(this);
      }
    }

    private void write(int key) {
      Integer value = ++lastValue;
      if (isWeighted && random.nextInt(12) == 0) {
        assertThatThrownBy(() -> map.put(key, UNWEIGHABLE)).isInstanceOf(ArithmeticException.class);
        return;
      }
      if (owned.contains(key) && !registered.containsKey(key) && !waitingWrites.containsKey(key)) {
        writeInThread(key, value);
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
      MapWrite kind;
      do {
        kind = Choices.sample(random, MapWrite.class);
      } while (before == null && kind.needsAValue());
      Integer previous =
          switch (kind) {
            case REMOVE -> map.remove(key);
            case REMOVE_THROUGH_KEYS ->
                map.keySet().removeIf(other -> other == key) ? before : null;
            case PUT_IF_ABSENT -> map.putIfAbsent(key, value);
            case REPLACE -> map.replace(key, value);
            case PUT -> map.put(key, value);
            case REMOVE_IF_EQUAL -> map.remove(key, before) ? before : null;
            case REMOVE_THROUGH_VALUES -> map.values().removeIf(before::equals) ? before : null;
            case REPLACE_IF_EQUAL -> map.replace(key, before, value) ? before : null;
            case MERGE -> map.merge(key, value - before, Integer::sum) - value + before;
          };
      assertThat(previous).isEqualTo(before);
      if (kind != (before == null ? MapWrite.REPLACE : MapWrite.PUT_IF_ABSENT)) {
        reachedIf(registered.containsKey(key), Situation.WRITE_DISCARDS_LOAD);
        store(key, kind.removes() ? null : value);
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
            for (int steps = random.nextInt(8); steps > 0; steps--) {
              step();
            }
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
      Optional.ofNullable(deferred.remove(key)).ifPresent(Runnable::run);
      Optional.ofNullable(waitingWrites.remove(key)).ifPresent(Runnable::run);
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

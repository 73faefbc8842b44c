package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.cache.protection.GuardedCacheBuilder;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Random requests, changes and outages of the store, compared with a model that predicts each
 * response and each load. Each seed draws its own durations, any of which may be zero.
 */
@Tag("generated")
class GuardedCacheModelTest {
  private static final int KEYS = 3;
  private static final int FILTERED_KEY = KEYS;
  private static final long TICK = 1L << 22;

  /** The situations that the seeds together must reach. */
  private enum Situation {
    FILTERED,
    MISS,
    CACHED_ABSENCE,
    FRESH,
    STALE_WHILE_REVALIDATING,
    BACKING_OFF,
    REVALIDATED,
    STALE_ON_ERROR,
    REFRESH_FAILS,
    REFRESH_IS_DISCARDED,
    REFRESH_FAILS_DURING_REVALIDATION,
    CHANGE_DURING_LOAD,
    EXPIRY_DURING_REVALIDATION,
    TOO_OLD_AFTER_A_FAILED_LOAD
  }

  private record State(@Nullable Integer value, long staleAt, long nextAttemptAt) {}

  private record Refresh(int key, Runnable task) {}

  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);

  @Test
  void agreesWithTheModel() {
    Logger log = (Logger) LoggerFactory.getLogger(GuardedCache.class);
    Level level = log.getLevel();
    log.setLevel(Level.OFF); // failed loads are expected
    try {
      SeedRange.select(0, Tier.select(60, 600, 100_000)).forEach(seed -> new Run(seed).play());
    } finally {
      log.setLevel(level);
    }

    assertThat(reached).containsExactly(Situation.values());
  }

  private final class Run {
    private final Random random;
    private final long freshFor;
    private final long staleWhileRevalidate;
    private final long staleIfError;
    private final long backoff;
    private final long negative;
    private final GuardedCache<Integer, Integer> cache;
    private final Map<Integer, State> states = new HashMap<>();
    private final List<Runnable> submitted = new ArrayList<>();
    private final List<Refresh> queued = new ArrayList<>();
    private final Map<Integer, Refresh> registered = new HashMap<>();
    private long now;
    private int lastValue;

    // The store's behavior in the current step, and what has happened in it.
    private boolean isDown;
    private @Nullable Integer inStore;
    private boolean wasChangedDuringLoad;
    private int loads;
    private boolean isFailingRefresh;

    /** A refresh that fails while the next load is running. */
    private @Nullable Refresh overtaken;

    Run(long seed) {
      random = new Random(new SplittableRandom(seed).nextLong());
      freshFor = TICK * random.nextInt(1, 5);
      staleWhileRevalidate = TICK * 3 * random.nextInt(3);
      staleIfError = TICK * 5 * random.nextInt(3);
      backoff = TICK * random.nextInt(4);
      negative = TICK * 2 * random.nextInt(3);
      GuardedCacheBuilder<Integer> builder =
          GuardedCache.builder()
              .maximumSize(100)
              .freshFor(Duration.ofNanos(freshFor))
              .staleWhileRevalidate(Duration.ofNanos(staleWhileRevalidate))
              .staleIfError(Duration.ofNanos(staleIfError))
              .backoffAfterError(Duration.ofNanos(backoff))
              .executor(submitted::add)
              .ticker(() -> now)
              .mightExist((Integer key) -> key != FILTERED_KEY);
      if (negative > 0) {
        builder.negative(Duration.ofNanos(negative));
      }
      cache = builder.build(this::load);
    }

    private @Nullable Integer load(Integer key) throws IOException {
      if (isFailingRefresh) {
        throw new IOException("timed out");
      }
      loads++;
      if (overtaken != null) {
        failRefresh(overtaken);
      }
      if (random.nextInt(3) == 0) {
        now += TICK * random.nextInt(1, 5);
        removeExpired();
      }
      wasChangedDuringLoad = random.nextInt(5) == 0;
      if (wasChangedDuringLoad) {
        reached.add(Situation.CHANGE_DURING_LOAD);
        change(key);
      }
      if (isDown) {
        throw new IOException("down");
      }
      return inStore;
    }

    private void failRefresh(Refresh refresh) {
      reached.add(Situation.REFRESH_FAILS_DURING_REVALIDATION);
      overtaken = null;
      isFailingRefresh = true;
      queued.remove(refresh);
      refresh.task.run();
      isFailingRefresh = false;
      registered.remove(refresh.key);
      backOff(refresh.key);
    }

    private enum Step {
      @Weight(3)
      ADVANCE_TIME,
      CHANGE,
      @Weight(2)
      RUN_REFRESH,
      @Weight(6)
      GET
    }

    void play() {
      for (int step = 0; step < 300; step++) {
        isDown = random.nextInt(3) == 0;
        inStore = random.nextInt(5) == 0 ? null : ++lastValue;
        loads = 0;
        switch (Choices.sample(random, Step.class)) {
          case ADVANCE_TIME -> now += TICK * random.nextInt(3);
          case CHANGE -> change(random.nextInt(KEYS));
          case RUN_REFRESH -> runRefresh();
          case GET -> get(random.nextInt(KEYS + 1));
        }
        assertThat(submitted).as("unexpected refreshes").isEmpty();
        removeExpired();
        assertThat(cache.size()).isEqualTo(states.size());
      }
    }

    private void removeExpired() {
      states.values().removeIf(state -> now >= expiresAt(state));
    }

    private long expiresAt(State state) {
      long servedStale = Math.max(staleWhileRevalidate, staleIfError);
      return state.staleAt + (state.value == null ? 0 : servedStale);
    }

    private enum Change {
      INVALIDATE_ALL,
      @Weight(2)
      INVALIDATE,
      @Weight(2)
      PUT
    }

    private void change(int key) {
      switch (Choices.sample(random, Change.class)) {
        case INVALIDATE_ALL -> {
          cache.invalidateAll();
          states.clear();
          registered.clear();
        }
        case INVALIDATE -> {
          cache.invalidate(key);
          store(key, null);
        }
        case PUT -> {
          cache.put(key, ++lastValue);
          store(key, loaded(lastValue));
        }
      }
    }

    private void get(int key) {
      State state = states.get(key);
      if (key == FILTERED_KEY) {
        expect(Situation.FILTERED, key, null, 0);
      } else if (state == null) {
        miss(key);
      } else if (state.value == null) {
        expect(Situation.CACHED_ABSENCE, key, null, 0);
      } else if (now < state.staleAt) {
        expect(Situation.FRESH, key, state.value, 0);
      } else if (now < state.staleAt + staleWhileRevalidate) {
        expect(Situation.STALE_WHILE_REVALIDATING, key, state.value, 0);
        if (now >= state.nextAttemptAt && !registered.containsKey(key)) {
          assertThat(submitted).as("refreshes").hasSize(1);
          registered.put(key, new Refresh(key, submitted.remove(0)));
          queued.add(registered.get(key));
        }
      } else if (now < state.nextAttemptAt) {
        expect(Situation.BACKING_OFF, key, state.value, 0);
      } else {
        revalidate(key, state);
      }
    }

    private void revalidate(int key, State state) {
      overtaken = random.nextBoolean() ? registered.get(key) : null;
      List<Integer> served = new ArrayList<>();
      Throwable failure = catchThrowable(() -> served.add(cache.get(key)));
      assertThat(loads).isOne();
      boolean hasExpired = now >= expiresAt(state);
      if (isDown && hasExpired) {
        reached.add(Situation.TOO_OLD_AFTER_A_FAILED_LOAD);
        assertThat(failure)
            .isInstanceOf(CacheLoadException.class)
            .hasCauseInstanceOf(IOException.class);
      } else {
        reached.add(isDown ? Situation.STALE_ON_ERROR : Situation.REVALIDATED);
        assertThat(served).containsExactly(isDown ? state.value : inStore);
      }
      if (hasExpired) {
        // The load can replace only the state that it began with, as after an invalidation.
        reached.add(Situation.EXPIRY_DURING_REVALIDATION);
      } else {
        endLoad(key);
      }
    }

    private void miss(int key) {
      registered.remove(key);
      if (isDown) {
        assertThatThrownBy(() -> cache.get(key))
            .isInstanceOf(CacheLoadException.class)
            .hasCauseInstanceOf(IOException.class);
      } else {
        expect(Situation.MISS, key, inStore, 1);
      }
      endLoad(key);
    }

    private void expect(Situation situation, int key, @Nullable Integer value, int expectedLoads) {
      reached.add(situation);
      assertThat(cache.get(key)).as("%s", situation).isEqualTo(value);
      assertThat(loads).as("loads if %s", situation).isEqualTo(expectedLoads);
    }

    private void runRefresh() {
      if (queued.isEmpty()) {
        return;
      }
      Refresh refresh = queued.remove(random.nextInt(queued.size()));
      boolean isWanted = refresh.equals(registered.get(refresh.key));
      refresh.task.run();

      assertThat(loads).isEqualTo(isWanted ? 1 : 0);
      if (!isWanted) {
        reached.add(Situation.REFRESH_IS_DISCARDED);
        return;
      }
      if (isDown) {
        reached.add(Situation.REFRESH_FAILS);
      }
      registered.remove(refresh.key);
      endLoad(refresh.key);
    }

    private void endLoad(int key) {
      if (wasChangedDuringLoad) {
        return;
      }
      if (isDown) {
        backOff(key);
      } else {
        store(key, loaded(inStore));
      }
    }

    private void backOff(int key) {
      states.computeIfPresent(key, (same, old) -> new State(old.value, old.staleAt, now + backoff));
    }

    private State loaded(@Nullable Integer value) {
      long staleAt = now + (value == null ? negative : freshFor);
      return new State(value, staleAt, staleAt);
    }

    private void store(int key, @Nullable State state) {
      registered.remove(key);
      states.compute(key, (same, old) -> state);
    }
  }
}

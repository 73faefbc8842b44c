package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.ashlar.cache.Cache;
import io.ashlar.cache.RemovalListener;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Listeners that throw and that write to their own cache, and an executor that is immediate, late
 * or full. The cache holds one entry, so every put removes the previous value. Both listeners must
 * see each of their values once and in order.
 */
@Tag("generated")
class ListenerModelTest {
  /** The situations that the seeds together must reach. */
  private enum Situation {
    LISTENER_THROWS,
    LISTENER_WRITES,
    EXECUTOR_RUNS_NOW,
    EXECUTOR_RUNS_LATER,
    EXECUTOR_REJECTS
  }

  private final Set<Situation> reached = EnumSet.noneOf(Situation.class);

  @Test
  void reportsEachRemovalOnceAndInOrder() {
    Logger log = (Logger) LoggerFactory.getLogger(RemovalListener.class);
    Level level = log.getLevel();
    log.setLevel(Level.OFF); // failed listeners are expected
    try {
      SeedRange.select(0, Tier.select(40, 400, 50_000)).forEach(seed -> new Run(seed).play());
    } finally {
      log.setLevel(level);
    }

    assertThat(reached).containsExactly(Situation.values());
  }

  private final class Run {
    private final Random random;
    private final Cache<Integer, Integer> cache;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<String> removals = new ArrayList<>();
    private final List<String> evictions = new ArrayList<>();
    private final List<String> expected = new ArrayList<>();
    private int storedKey = -1;
    private int lastValue;

    /** The number of puts that the listeners may still make. */
    private int nestedPuts;

    Run(long seed) {
      random = new Random(new SplittableRandom(seed).nextLong());
      cache =
          Cache.builder()
              .maximumSize(1)
              .executor(this::execute)
              .removalListener(listener(removals))
              .evictionListener(listener(evictions))
              .build();
    }

    private RemovalListener<Integer, Integer> listener(List<String> seen) {
      return (key, value, cause) -> {
        seen.add(value + " " + cause);
        for (int puts = random.nextInt(4); puts > 0 && nestedPuts > 0; puts--) {
          reached.add(Situation.LISTENER_WRITES);
          nestedPuts--;
          put();
        }
        if (random.nextInt(10) == 0) {
          reached.add(Situation.LISTENER_THROWS);
          if (random.nextBoolean()) {
            throw new IllegalStateException();
          }
          throw new LinkageError();
        }
      };
    }

    private enum Execution {
      NOW,
      LATER,
      REJECTED
    }

    private void execute(Runnable task) {
      switch (Choices.sample(random, Execution.class)) {
        case NOW -> {
          reached.add(Situation.EXECUTOR_RUNS_NOW);
          task.run();
        }
        case LATER -> {
          reached.add(Situation.EXECUTOR_RUNS_LATER);
          tasks.add(task);
        }
        case REJECTED -> {
          reached.add(Situation.EXECUTOR_REJECTS);
          throw new RejectedExecutionException();
        }
      }
    }

    private void put() {
      int key = random.nextInt(2);
      if (storedKey >= 0) {
        expected.add(lastValue + " " + (key == storedKey ? "REPLACED" : "SIZE"));
      }
      storedKey = key;
      cache.put(key, ++lastValue);
    }

    void play() {
      for (int step = 0; step < 20; step++) {
        nestedPuts = random.nextBoolean() ? 0 : random.nextInt(200);
        if (tasks.isEmpty() || random.nextBoolean()) {
          put();
        } else {
          tasks.remove().run();
        }
        assertThat(evictions).isEqualTo(expected.stream().filter(s -> s.endsWith("SIZE")).toList());
      }
      nestedPuts = 0;
      while (!tasks.isEmpty()) {
        tasks.remove().run();
      }
      put(); // reports what a full executor has left behind

      assertThat(removals).isEqualTo(expected);
    }
  }
}

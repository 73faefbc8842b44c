package io.ashlar.cache.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.cache.Caller;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.SeedRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each thread claims one key with a loader, a bulk loader or a remapping function, and then needs
 * another random key. Every thread must end, and exactly one in each cycle must be rejected.
 */
@Tag("generated")
class WaitCycleModelTest {
  private static final int KEYS = 5;

  private final Set<Integer> cycleLengths = new HashSet<>();

  @Test
  void rejectsOneCallInEachCycle() {
    SeedRange.select(0, Tier.select(40, 300, 10_000)).forEach(this::run);

    assertThat(cycleLengths).contains(1, 2, 3);
  }

  private void run(long seed) {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    // A cycle may also run through two caches.
    List<Cache<Integer, Integer>> caches = List.of(newCache(), newCache());
    // The number KEYS stands for a key that no thread claims.
    int[] needs = random.ints(KEYS, 0, KEYS + 1).toArray();
    AtomicInteger rejections = new AtomicInteger();
    List<Runnable> releases = new ArrayList<>();
    List<Caller<Object>> callers = new ArrayList<>();

    for (int key = 0; key < KEYS; key++) {
      int needed = needs[key];
      CompletableFuture<Void> released = new CompletableFuture<>();
      boolean isInterruptedWriter = random.nextBoolean();
      Runnable userCode =
          () -> {
            released.join();
            try {
              if (isInterruptedWriter) {
                Thread.currentThread().interrupt();
                caches.get(needed % 2).asMap().merge(needed, 0, Math::max);
              } else {
                caches.get(needed % 2).get(needed, same -> 0);
              }
            } catch (RecursiveLoadException e) {
              rejections.incrementAndGet();
            }
          };
      callers.add(claim(caches.get(key % 2), key, random.nextInt(3), userCode));
      releases.add(() -> released.complete(null));
    }
    // Writers that are in no cycle queue first, so that the others wait behind them.
    for (int key : random.ints(random.nextInt(2 * KEYS), 0, KEYS).toArray()) {
      callers.add(Caller.start(() -> caches.get(key % 2).asMap().merge(key, 1, Math::max)));
    }
    Collections.shuffle(releases, random);
    releases.forEach(Runnable::run);

    assertThat(callers).map(Caller::join).containsOnly(1);
    assertThat(rejections)
        .hasValue((int) IntStream.range(0, KEYS).filter(key -> beginsCycle(needs, key)).count());
  }

  private static Cache<Integer, Integer> newCache() {
    return Cache.builder().maximumSize(10).build();
  }

  private static Caller<Object> claim(
      Cache<Integer, Integer> cache, int key, int way, Runnable userCode) {
    Function<Object, Integer> value =
        any -> {
          userCode.run();
          return 1;
        };
    return Caller.start(() ->
        switch (way) {
          case 0 -> cache.get(key, value::apply);
          case 1 -> cache.getAll(List.of(key), keys -> Map.of(key, value.apply(keys))).get(key);
          default -> cache.asMap().computeIfAbsent(key, value);
        });
  }

  /** Returns whether a key is the lowest one of a cycle. */
  private boolean beginsCycle(int[] needs, int key) {
    int next = needs[key];
    int length = 1;
    for (; next > key && next < KEYS && length <= KEYS; length++) {
      next = needs[next];
    }
    if (next == key) {
      cycleLengths.add(length);
    }
    return next == key;
  }
}

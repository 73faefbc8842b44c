package io.ashlar.cache.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares each policy with its textbook implementation on random requests, and checks the policy
 * contract. A failure names its seed; {@code -Dashlar.seed=N} runs that one alone.
 */
@Tag("generated")
class PolicyModelTest {
  private static final int SEEDS = Tier.select(30, 150, 5_000);
  private static final int REQUESTS = 600;

  static Stream<Arguments> textbooks() {
    return Stream.of(
        rule("LRU", PolicyFactory.LRU, TextbookPolicy.TextbookLru::new),
        rule("LFU", PolicyFactory.LFU, TextbookPolicy.TextbookLfu::new),
        rule("SIEVE", PolicyFactory.SIEVE, TextbookPolicy.TextbookSieve::new),
        rule("S3-FIFO", PolicyFactory.S3_FIFO, TextbookPolicy.TextbookS3Fifo::new),
        rule("ARC", PolicyFactory.ARC, TextbookPolicy.TextbookArc::new));
  }

  private static Arguments rule(
      String name, PolicyFactory policy, IntFunction<TextbookPolicy> textbook) {
    return Arguments.of(name, policy, textbook);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("textbooks")
  void matchesTheTextbookImplementationOnEveryRequest(
      String name, PolicyFactory policy, IntFunction<TextbookPolicy> textbook) {
    SeedRange.select(0, SEEDS)
        .forEach(seed -> {
          Random random = new Random(seed);
          int capacity = 1 + random.nextInt(30);
          int keys = capacity + 1 + random.nextInt(3 * capacity);
          PolicyDriver ours = new PolicyDriver(policy, capacity);
          TextbookPolicy theirs = textbook.apply(capacity);
          for (int i = 0; i < REQUESTS; i++) {
            // Skewed, with a loop now and then.
            long key =
                i / 100 % 3 == 2
                    ? i % keys
                    : Math.min(random.nextInt(keys), random.nextInt(keys)) * 0x1_0000_0001L;
            assertThat(ours.isHit(key))
                .as("request %d of %d", i, key)
                .isEqualTo(theirs.request(key));
          }
        });
  }

  static Stream<Arguments> policies() {
    return Stream.of(
        Arguments.of("LRU", PolicyFactory.LRU),
        Arguments.of("LFU", PolicyFactory.LFU),
        Arguments.of("SIEVE", PolicyFactory.SIEVE),
        Arguments.of("S3-FIFO", PolicyFactory.S3_FIFO),
        Arguments.of("ARC", PolicyFactory.ARC));
  }

  private enum Step {
    CLEAR,
    @Weight(14)
    REMOVE,
    @Weight(85)
    USE
  }

  /** Weights, removals and clearing: the policy names entries that are here, each once. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("policies")
  void evictsOnlyPresentEntriesAndEachAtMostOnce(String name, PolicyFactory factory) {
    SeedRange.select(0, SEEDS)
        .forEach(seed -> {
          Random random = new Random(seed);
          int capacity = 1 + random.nextInt(60);
          int keys = 1 + random.nextInt(2 * capacity);
          int heaviest = 1 + random.nextInt(Math.min(8, capacity));
          EvictionPolicy policy = factory.create(capacity);
          Map<Integer, Integer> weightById = new HashMap<>();
          Map<Long, Integer> idByKey = new HashMap<>();
          for (int i = 0; i < REQUESTS; i++) {
            long key = Math.min(random.nextInt(keys), random.nextInt(keys));
            Integer id = idByKey.get(key);
            Step operation = Choices.sample(random, Step.class);
            if (operation == Step.CLEAR) {
              policy.clear();
              weightById.clear();
              idByKey.clear();
            } else if (id != null && operation == Step.REMOVE) {
              policy.remove(id);
              weightById.remove(id);
              idByKey.remove(key);
            } else if (id != null) {
              policy.use(id);
            } else {
              int weight = 1 + random.nextInt(heaviest);
              policy.prepare(key);
              while (sum(weightById) + weight > capacity) {
                int victim = policy.evict();
                assertThat(weightById.remove(victim)).as("victim %d at %d", victim, i).isNotNull();
                idByKey.values().remove(victim);
              }
              int free = 0;
              while (weightById.containsKey(free)) {
                free++;
              }
              weightById.put(free, weight);
              idByKey.put(key, free);
              policy.add(free, key, weight);
            }
            if (policy instanceof Arc arc) {
              arc.verify();
            }
          }
          Set<Integer> left = new HashSet<>(weightById.keySet());
          List<Integer> evicted = new ArrayList<>();
          while (!left.isEmpty()) {
            int victim = policy.evict();
            assertThat(left.remove(victim)).as("victim %d at the end", victim).isTrue();
            evicted.add(victim);
          }
          assertThat(evicted).doesNotHaveDuplicates();
        });
  }

  private static int sum(Map<Integer, Integer> weights) {
    return weights.values().stream().mapToInt(Integer::intValue).sum();
  }
}

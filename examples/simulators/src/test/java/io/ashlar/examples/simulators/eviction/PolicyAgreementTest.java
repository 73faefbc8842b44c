package io.ashlar.examples.simulators.eviction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.cache.Cache;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.testkit.random.KeyDistribution;
import io.ashlar.testkit.random.SeededRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that a cache achieves the hit count that the simulator predicts for its policy. */
@Tag("long")
class PolicyAgreementTest {
  private static final int CAPACITY = 200;
  private static final int REQUESTS = 200_000;

  @ParameterizedTest(name = "{0}")
  @MethodSource("policies")
  void hitCountMatchesTheSimulator(String name, PolicyFactory policy) {
    Cache<Long, Long> cache = Cache.builder().policy(policy).maximumSize(CAPACITY).build();
    PolicySimulator alone = new PolicySimulator(policy, CAPACITY);
    KeyDistribution keys = KeyDistribution.scrambledZipf(10L * CAPACITY, 0.9);
    SeededRandom random = SeededRandom.of(7);

    for (int i = 0; i < REQUESTS; i++) {
      long key = keys.next(random);
      alone.request(key);
      if (cache.getIfPresent(key) == null) {
        cache.put(key, key);
      }
    }

    // Not the very same: a cache knows keys by 24 bits of their hashes.
    double hitsOfTheCache = 100.0 * cache.stats().hits() / REQUESTS;
    double hitsOfThePolicy = 100.0 * alone.hits() / REQUESTS;
    assertThat(hitsOfTheCache).as(name).isCloseTo(hitsOfThePolicy, within(0.5));
  }

  private static Stream<Object[]> policies() {
    return Stream.of(
        policy("LRU", PolicyFactory.LRU),
        policy("LFU", PolicyFactory.LFU),
        policy("ARC", PolicyFactory.ARC),
        policy("S3-FIFO", PolicyFactory.S3_FIFO),
        policy("SIEVE", PolicyFactory.SIEVE));
  }

  private static Object[] policy(String name, PolicyFactory policy) {
    return new Object[] {name, policy};
  }
}

package io.ashlar.capacity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.cache.Cache;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.conventions.MarkdownSnippets;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The predicted hit ratios, compared with the LRU policy of the module {@code cache}. */
class ZipfTrafficTest {
  private static final int OBJECTS = 20_000;
  private static final int WARM_UP = 100_000;
  private static final int REQUESTS = 300_000;
  private static final double ONE_POINT = 0.01;

  /** Also checks that the documentation shows these rows. */
  @ParameterizedTest
  @ValueSource(doubles = {0.6, 0.8, 1.0, 1.2})
  @Tag("long")
  void lruIsWithinOnePercentagePointOfASimulation(double exponent) throws IOException {
    int[] trace = trace(exponent);
    StringBuilder row = new StringBuilder("| " + exponent + " |");

    for (int capacity : new int[] {20, 200, 2_000, 10_000}) {
      IntPredicate cache = lruCache(capacity);
      double simulated = hitRatio(i -> cache.test(trace[i]));
      double predicted = new ZipfTraffic(OBJECTS, exponent).lruHitRatio(capacity).fraction();
      assertThat(predicted).as("capacity " + capacity).isCloseTo(simulated, within(ONE_POINT));
      row.append(String.format(Locale.ROOT, " %.2f / %.2f |", 100 * predicted, 100 * simulated));
    }

    assertThat(Files.readAllLines(MarkdownSnippets.moduleDirectory().resolve("docs/guide.md")))
        .contains(row.toString());
  }

  /** One request arrives each second. A capacity for all objects leaves only the expiry. */
  @ParameterizedTest
  @CsvSource({"20000, 1000", "20000, 20000", "2000, 1000", "2000, 5000", "2000, 20000", "200, 500"})
  @Tag("long")
  void expiryIsWithinOnePercentagePointOfASimulation(int capacity, int ttl) {
    int[] trace = trace(0.9);
    IntPredicate cache = lruCache(capacity);
    int[] expiry = new int[OBJECTS];

    double simulated =
        hitRatio(now -> {
          boolean isHit = cache.test(trace[now]) && now < expiry[trace[now]];
          expiry[trace[now]] = isHit ? expiry[trace[now]] : now + ttl;
          return isHit;
        });

    Percent predicted =
        new ZipfTraffic(OBJECTS, 0.9)
            .lruHitRatio(capacity, Rate.perSecond(1), Duration.ofSeconds(ttl));
    assertThat(predicted.fraction()).isCloseTo(simulated, within(ONE_POINT));
  }

  /** The model {@code cdn} relies on this. */
  @Test
  void edgesAndALargerShieldOffloadAsMuchAsTheShieldAlone() {
    int[] trace = trace(0.9);
    List<IntPredicate> edges = Stream.generate(() -> lruCache(1_000)).limit(40).toList();
    IntPredicate shield = lruCache(5_000);

    double simulated = hitRatio(i -> edges.get(i % 40).test(trace[i]) || shield.test(trace[i]));

    assertThat(new ZipfTraffic(OBJECTS, 0.9).lruHitRatio(5_000).fraction())
        .isCloseTo(simulated, within(2 * ONE_POINT));
  }

  @Test
  void handlesTheExtremes() {
    ZipfTraffic traffic = new ZipfTraffic(1e9, 1);

    assertThat(traffic.lruHitRatio(0).fraction()).isZero();
    assertThat(traffic.lruHitRatio(2e9).fraction()).isCloseTo(1, within(1e-12));
    assertThat(traffic.ttlHitRatio(Rate.perSecond(5), Duration.ZERO).fraction()).isZero();
    assertThat(traffic.shareOfTop(0).fraction()).isZero();
    // The harmonic numbers are ln n + 0.57722.
    assertThat(traffic.shareOfTop(1e6).fraction()).isCloseTo(14.39273 / 21.30048, within(1e-4));
    assertThat(traffic.lruHitRatio(1e6)).isLessThan(traffic.shareOfTop(1e6));
    assertThat(traffic).hasToString("Zipf traffic over 1,000,000,000 objects, exponent 1.0");
    assertThatIllegalArgumentException().isThrownBy(() -> new ZipfTraffic(0, 1));
    assertThatIllegalArgumentException().isThrownBy(() -> new ZipfTraffic(10, 80));
  }

  private static double hitRatio(IntPredicate request) {
    int hits = 0;
    for (int i = 0; i < WARM_UP + REQUESTS; i++) {
      hits += request.test(i) && i >= WARM_UP ? 1 : 0;
    }
    return (double) hits / REQUESTS;
  }

  /** Samples ranks from the exact distribution, with seed 1. */
  private static int[] trace(double exponent) {
    double[] cumulative =
        IntStream.rangeClosed(1, OBJECTS)
            .mapToDouble(rank -> StrictMath.pow(rank, -exponent))
            .toArray();
    for (int i = 1; i < OBJECTS; i++) {
      cumulative[i] += cumulative[i - 1];
    }
    Random random = new Random(1);
    return IntStream.generate(
            () -> {
              int found =
                  Arrays.binarySearch(cumulative, random.nextDouble() * cumulative[OBJECTS - 1]);
              return found < 0 ? -found - 1 : found;
            })
        .limit(WARM_UP + REQUESTS)
        .toArray();
  }

  /** Returns a cache that takes a request for an object, and says whether it was a hit. */
  private static IntPredicate lruCache(int capacity) {
    Cache<Integer, Integer> cache =
        Cache.builder().policy(PolicyFactory.LRU).maximumSize(capacity).build();
    return object -> cache.asMap().putIfAbsent(object, object) != null;
  }
}

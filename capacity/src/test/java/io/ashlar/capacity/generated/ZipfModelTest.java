package io.ashlar.capacity.generated;

import static io.ashlar.capacity.generated.Oracles.assertClose;
import static io.ashlar.capacity.generated.Oracles.magnitude;
import static io.ashlar.capacity.generated.Oracles.oneOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.Rate;
import io.ashlar.capacity.ZipfTraffic;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;

/**
 * Compares hit ratios with sums over every single object. {@code ZipfTrafficTest} compares the
 * underlying approximations with a real cache.
 */
@Tag("generated")
class ZipfModelTest {
  @Seeds(value = 40, quick = 5)
  void agreesWithSumsOverAllObjects(SeededRandom random) {
    for (int i = 0; i < 20; i++) {
      int objects = random.nextBoolean() ? random.nextInt(1, 20) : random.nextInt(20, 600);
      double exponent =
          oneOf(random, List.of(0.0, 1.0, random.nextDouble(1.5), random.nextDouble(4)));
      double[] shares = new double[objects];
      Arrays.setAll(shares, rank -> Math.pow(rank + 1, -exponent));
      double total = Arrays.stream(shares).sum();
      Arrays.setAll(shares, rank -> shares[rank] / total);
      int capacity =
          oneOf(random, List.of(0, 1, objects - 1, objects, random.nextInt(objects + 9)));
      double requests = magnitude(random, 0.1, 100.0 * objects);
      Duration ttl = Duration.ofMillis(random.nextLong(1, 100_000));
      Rate rate = Rate.of(requests, ttl);
      double time = characteristicTime(shares, capacity);
      double lru = 0;
      double expiring = 0;
      double both = 0;
      for (double share : shares) {
        lru += share * (1 - Math.exp(-share * time));
        expiring += share * share * requests / (1 + share * requests);
        double hits = hitsPerFetch(share * time, share * requests);
        both += share * hits / (1 + hits);
      }
      ZipfTraffic traffic = new ZipfTraffic(objects, exponent);
      double error = objects <= 16 ? 1e-5 : 3e-4;

      double top = Arrays.stream(shares).limit(capacity).sum();
      assertClose(traffic.shareOfTop(capacity).fraction(), top, 0, error);
      assertClose(traffic.lruHitRatio(capacity).fraction(), lru, 0, error);
      assertClose(traffic.ttlHitRatio(rate, ttl).fraction(), expiring, 0, error);
      assertClose(traffic.lruHitRatio(capacity, rate, ttl).fraction(), both, 0, error);
      assertThat(traffic)
          .hasToString("Zipf traffic over " + objects + " objects, exponent " + exponent);
    }
  }

  @Seeds(value = 40, quick = 5)
  void obeysTheTheoryForHugeCatalogs(SeededRandom random) {
    for (int i = 0; i < 20; i++) {
      double objects = Math.rint(magnitude(random, 1e4, 1e18));
      double capacity = Math.rint(magnitude(random, 1e3, objects));
      double exponent = random.nextDouble(random.nextBoolean() ? 1.3 : 4);
      Rate rate = Rate.perSecond(magnitude(random, 1, objects));
      Duration ttl = Duration.ofSeconds(random.nextInt(1, 1_000));
      ZipfTraffic traffic = new ZipfTraffic(objects, exponent);
      double top = traffic.shareOfTop(capacity).fraction();
      double lru = traffic.lruHitRatio(capacity).fraction();
      double expiring = traffic.ttlHitRatio(rate, ttl).fraction();

      assertClose(top, harmonic(capacity, exponent) / harmonic(objects, exponent), 3e-4, 0);
      assertThat(lru).isLessThanOrEqualTo(top + 1e-4);
      assertThat(traffic.lruHitRatio(2 * capacity).fraction()).isGreaterThan(lru - 1e-9);
      assertThat(traffic.ttlHitRatio(rate.times(2), ttl).fraction()).isGreaterThan(expiring - 1e-9);
      assertThat(traffic.lruHitRatio(capacity, rate, ttl).fraction())
          .isLessThanOrEqualTo(Math.min(lru, expiring) + 1e-9);
      double uniform = new ZipfTraffic(objects, 0).lruHitRatio(capacity).fraction();
      assertClose(uniform, capacity / objects, 1e-4, 0);
    }
  }

  /** Sums the first terms, and the others by the Euler-Maclaurin formula. */
  private static double harmonic(double count, double exponent) {
    double sum = (Math.pow(count, -exponent) - Math.pow(500, -exponent)) / 2;
    for (int rank = 1; rank <= 500; rank++) {
      sum += Math.pow(rank, -exponent);
    }
    double rise = 1 - exponent;
    return sum + Math.pow(500, rise) * Math.expm1(rise * Math.log(count / 500)) / rise;
  }

  private static double characteristicTime(double[] shares, int capacity) {
    double low = -40;
    double high = 40;
    for (int step = 0; step < 40; step++) {
      double middle = (low + high) / 2;
      double time = Math.exp(middle);
      double occupancy = 0;
      for (double share : shares) {
        occupancy += 1 - Math.exp(-share * time);
      }
      if (occupancy < capacity || capacity >= shares.length) {
        low = middle;
      } else {
        high = middle;
      }
    }
    return Math.exp(low);
  }

  /** Integrates the probability that an object is still cached, from its fetch to its expiry. */
  private static double hitsPerFetch(double eviction, double expiry) {
    if (expiry <= eviction || eviction > 100) {
      return expiry;
    }
    if (eviction < 1e-7) {
      return eviction;
    }
    double survives = -Math.expm1(-eviction);
    double decay = survives / (Math.expm1(eviction) - eviction);
    return eviction - survives * Math.expm1(-decay * (expiry - eviction)) / decay;
  }
}

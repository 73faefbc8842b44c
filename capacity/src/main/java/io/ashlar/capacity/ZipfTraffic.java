package io.ashlar.capacity;

import io.ashlar.capacity.internal.Checks;
import io.ashlar.capacity.internal.NumberFormatter;
import java.time.Duration;
import java.util.function.DoubleUnaryOperator;

/**
 * Requests whose popularity follows Zipf's law, and the hit ratios that caches reach with them. The
 * object of rank {@code i} is requested in proportion to {@code 1 / i^exponent}. Immutable.
 *
 * <h2>Assumptions</h2>
 *
 * <p>Requests are independent of each other, popularity does not change, objects all have the same
 * size and the cache is warm. Real traffic has temporal locality, which raises the hit ratio, and
 * new objects, which lower it.
 *
 * <h2>LRU</h2>
 *
 * <p>An LRU cache evicts an object after a nearly constant time {@code T} without a request, its
 * <em>characteristic time</em>. An object with request rate {@code r} is therefore cached with
 * probability {@code 1 - e^-rT}, and {@code T} is the time for which these probabilities add up to
 * the capacity (Che, Tung and Wang, Hierarchical Web Caching Systems, 2002).
 *
 * <h2>TTL</h2>
 *
 * <p>After each miss, an object stays for its time to live and gets {@code r ttl} hits on average.
 * Its hit ratio is {@code r ttl / (1 + r ttl)} (Jung, Berger and Balakrishnan, Modeling TTL-based
 * Internet Caches, 2003).
 *
 * <h2>Cost</h2>
 *
 * <p>The most popular objects are summed one by one, and the others are integrated over the
 * logarithm of the rank. A billion objects take about 70 terms.
 */
public final class ZipfTraffic {
  /** The number of most popular objects that are summed one by one instead of integrated. */
  private static final int EXACT_RANKS = 16;

  private static final double MAX_OBJECTS = 1e18;
  private static final double MAX_EXPONENT = 4;
  private static final int MAX_NEWTON_STEPS = 200;
  private static final double OCCUPANCY_TOLERANCE = 1e-7;

  /** A cache that is too small by at most this fraction counts as holding all objects. */
  private static final double FULL_CAPACITY_TOLERANCE = 1e-6;

  /** Eviction is negligible for an object with more requests per characteristic time. */
  private static final double NEVER_EVICTED_REQUESTS = 30;

  /** Above this, {@code 1 - e^-requests} rounds to 1. */
  private static final double ALWAYS_CACHED_REQUESTS = 40;

  /** Below this, {@code 1 - e^-requests} is approximated by {@code requests}. */
  private static final double MAX_LINEAR_REQUESTS = 1e-5;

  /** Gauss-Legendre quadrature with three nodes on the interval from 0 to 1. */
  private static final double[] NODES = {0.5 - Math.sqrt(0.15), 0.5, 0.5 + Math.sqrt(0.15)};

  private static final double[] WEIGHTS = {5 / 18.0, 8 / 18.0, 5 / 18.0};

  private final double objects;
  private final double exponent;

  /** The number of objects in each group. A group consists of objects of similar rank. */
  private final double[] counts;

  /** For each group, the fraction of all requests that goes to one of its objects. */
  private final double[] shares;

  /** The sum of {@code 1 / rank^exponent} over all objects, which normalizes the shares. */
  private final double total;

  /**
   * Creates a traffic model.
   *
   * @param objects number of distinct objects, from 1 to 10^18
   * @param exponent skew from 0 (uniform) to 4; web traffic usually has 0.6 to 1.2
   * @throws IllegalArgumentException if an argument is out of range
   */
  public ZipfTraffic(double objects, double exponent) {
    if (!(objects >= 1 && objects <= MAX_OBJECTS)) {
      throw new IllegalArgumentException("objects=" + objects + ", must be from 1 to 1e18");
    }
    if (!(exponent >= 0 && exponent <= MAX_EXPONENT)) {
      throw new IllegalArgumentException("exponent=" + exponent + ", must be from 0 to 4");
    }
    this.objects = Math.rint(objects);
    this.exponent = exponent;
    int exact = (int) Math.min(this.objects, EXACT_RANKS);
    double from = Math.log(exact + 0.5);
    double length = Math.log(this.objects + 0.5) - from;
    int intervals = (int) Math.ceil(length * Math.max(1, exponent));
    this.counts = new double[exact + NODES.length * intervals];
    this.shares = new double[counts.length];
    double sum = 0;
    for (int i = 0; i < counts.length; i++) {
      double logRank;
      if (i < exact) {
        logRank = Math.log(i + 1);
        counts[i] = 1;
      } else {
        int interval = (i - exact) / NODES.length;
        int node = (i - exact) % NODES.length;
        logRank = from + (interval + NODES[node]) * length / intervals;
        counts[i] = Math.exp(logRank) * WEIGHTS[node] * length / intervals;
      }
      shares[i] = Math.exp(-exponent * logRank);
      sum += counts[i] * shares[i];
    }
    this.total = sum;
    for (int i = 0; i < shares.length; i++) {
      shares[i] /= sum;
    }
  }

  /**
   * Returns the hit ratio of an LRU cache, by Che's approximation.
   *
   * @param capacity number of objects that the cache holds, not negative
   * @return the share of requests that hit
   */
  public Percent lruHitRatio(double capacity) {
    double time = characteristicTime(capacity);
    return hitRatio(share -> -Math.expm1(-share * time));
  }

  /**
   * Returns the hit ratio of an LRU cache whose entries also expire, as those of a CDN do. An
   * expired entry keeps its place until it is fetched again or evicted.
   *
   * @param capacity number of objects that the cache holds, not negative
   * @param rate requests that reach this one cache
   * @param ttl time from a fetch to the expiry, not negative; hits do not extend it
   * @return the share of requests that hit
   */
  public Percent lruHitRatio(double capacity, Rate rate, Duration ttl) {
    double time = characteristicTime(capacity);
    double requests = rate.times(ttl);
    return hitRatio(share -> 1 - 1 / (1 + hitsPerFetch(share * time, share * requests)));
  }

  /**
   * Returns the hit ratio of a cache whose entries expire but are never evicted.
   *
   * @param rate requests that reach this one cache
   * @param ttl time from a fetch to the expiry, not negative; hits do not extend it
   * @return the share of requests that hit
   */
  public Percent ttlHitRatio(Rate rate, Duration ttl) {
    return lruHitRatio(objects, rate, ttl);
  }

  /**
   * {@return the share of requests for the most popular objects} This is the hit ratio of a cache
   * that was pre-warmed with them, and no eviction policy of that capacity exceeds it.
   *
   * @param top number of objects, not negative
   */
  public Percent shareOfTop(double top) {
    if (Checks.notNegative("top", top) < 1) {
      return new Percent(0);
    }
    return new Percent(
        Math.min(1, new ZipfTraffic(Math.min(top, objects), exponent).total / total));
  }

  @Override
  public String toString() {
    return "Zipf traffic over "
        + NumberFormatter.number(objects)
        + " objects, exponent "
        + exponent;
  }

  private Percent hitRatio(DoubleUnaryOperator ofObject) {
    double sum = 0;
    for (int i = 0; i < counts.length; i++) {
      sum += counts[i] * shares[i] * ofObject.applyAsDouble(shares[i]);
    }
    return new Percent(Math.min(1, sum));
  }

  /**
   * Returns the mean number of hits between two fetches of an object, given its mean number of
   * requests within the characteristic time and within the time to live.
   */
  private static double hitsPerFetch(double beforeEviction, double beforeExpiry) {
    if (beforeExpiry <= beforeEviction || beforeEviction > NEVER_EVICTED_REQUESTS) {
      return beforeExpiry;
    }
    // The object is certain to stay for the characteristic time. After it, the probability that it
    // is still cached is taken to decay exponentially, at the rate that gives Che's total.
    double survival = Math.expm1(beforeEviction);
    double later = survival - beforeEviction;
    if (later <= 0) {
      return beforeEviction;
    }
    double offered = survival / (1 + survival) * (beforeExpiry - beforeEviction);
    return beforeEviction - later * Math.expm1(-offered / later);
  }

  /** {@return the characteristic time, counted in requests} */
  private double characteristicTime(double capacity) {
    if (Checks.notNegative("capacity", capacity) >= objects * (1 - FULL_CAPACITY_TOLERANCE)) {
      return Double.POSITIVE_INFINITY;
    }
    // Newton's method. The occupancy (the expected number of cached objects) is a concave function
    // of the time and never exceeds it. The first guess is therefore too low, and every step
    // increases it.
    double time = capacity;
    for (int step = 0; step < MAX_NEWTON_STEPS; step++) {
      double occupancy = 0;
      double slope = 0;
      for (int i = 0; i < counts.length; i++) {
        double requests = shares[i] * time;
        double cached =
            requests > ALWAYS_CACHED_REQUESTS
                ? 1
                : requests < MAX_LINEAR_REQUESTS ? requests : 1 - Math.exp(-requests);
        occupancy += counts[i] * cached;
        slope += counts[i] * shares[i] * (1 - cached);
      }
      if (occupancy >= capacity * (1 - OCCUPANCY_TOLERANCE)) {
        break;
      }
      time += (capacity - occupancy) / slope;
    }
    return time;
  }
}

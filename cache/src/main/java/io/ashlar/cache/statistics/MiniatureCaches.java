package io.ashlar.cache.statistics;

import io.ashlar.cache.SizeAdvice;
import io.ashlar.cache.policy.PolicyFactory;
import io.ashlar.cache.policy.PolicySimulator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;

/**
 * Small caches without values that see a sample of the keys and estimate the hit ratio of other
 * cache sizes. They provide the data of {@link SizeAdvice}.
 *
 * <h2>How it works</h2>
 *
 * A cache of a hundredth of the size that sees all requests for a hundredth of the keys has about
 * the same hit ratio (Waldspurger, Saemundsson, Ahmad and Park 2017, "Cache modeling and
 * optimization using miniature simulations", USENIX ATC, section 3). So each size to be estimated
 * has a miniature of its own, under the cache's own policy. The miniature of the present size has
 * {@value #SAMPLE} entries, or as many as the cache if that is smaller. With fewer entries, the
 * result would depend more on which keys are sampled than on the size.
 *
 * <p>A few popular keys account for many requests, and whether they are in the sample is chance.
 * This is corrected as in SHARDS (Waldspurger, Park, Garthwaite and Ahmad 2015, "Efficient MRC
 * construction with SHARDS", USENIX FAST, section 3.4). If the sample has more or fewer requests
 * than expected, the difference is due to popular keys, which hit at any size, so it counts as
 * hits.
 *
 * <h2>Cost</h2>
 *
 * A request for a key outside the sample costs one multiplication. A request for a sampled key is
 * passed to the miniatures under {@code tryLock}: a thread that finds them locked moves on, and its
 * request is treated as if it had never happened. A key requested twice in a row counts as a hit in
 * every miniature and is passed to none, which makes the most popular key cheap.
 */
public final class MiniatureCaches {
  /** The number of entries in the miniature of the present size. */
  static final int SAMPLE = 1024;

  /** The sizes to estimate, as multiples of the present one. */
  public static final List<Double> FACTORS = List.of(0.25, 0.5, 1.0, 2.0, 4.0);

  /**
   * The number of samples after which counts are halved, so that the advice reflects the recent
   * past.
   */
  private static final double MEMORY = 128 * SAMPLE;

  private final PolicyFactory policy;
  private final LongSupplier allRequests;

  /** Requests that were skipped because another thread held the lock. */
  private final LongAdder contended = new LongAdder();

  private final ReentrantLock lock = new ReentrantLock();

  /** The sample consists of the keys whose mixed hash is at most this, as an unsigned number. */
  private volatile long threshold;

  /** Guarded by the lock, as are all fields below. */
  private long maximum;

  private double rate;
  private final List<PolicySimulator> miniatures = new ArrayList<>();
  private final double[] hits = new double[FACTORS.size()];
  private double sampled;
  private double expected;
  private double settled;
  private long last;

  /**
   * Creates the miniatures of a cache.
   *
   * @param policy the cache's policy
   * @param maximum the maximum number of entries in the cache
   * @param allRequests returns the total number of the cache's requests, sampled or not
   */
  public MiniatureCaches(PolicyFactory policy, long maximum, LongSupplier allRequests) {
    this.policy = policy;
    this.allRequests = allRequests;
    resize(maximum);
  }

  /** Starts over with a new maximum size. */
  public void resize(long maximum) {
    lock.lock();
    try {
      this.maximum = maximum;
      rate = maximum <= SAMPLE ? 1 : (double) SAMPLE / maximum;
      threshold = rate == 1 ? -1 : (long) (rate * 0x1p63) << 1;
      miniatures.clear();
      for (double factor : FACTORS) {
        int size = (int) Math.max(1, Math.round(maximum * rate * factor));
        miniatures.add(new PolicySimulator(policy, size));
      }
      Arrays.fill(hits, 0);
      sampled = 0;
      expected = 0;
      settled = requestsShown();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Records one request of the cache. Called exactly as often as {@code allRequests} counts.
   *
   * @param hash the hash of the key
   */
  void request(int hash) {
    long mixed = (hash + 1L) * 0xD6E8FEB86659FD93L;
    mixed = (mixed ^ (mixed >>> 32)) * 0xD6E8FEB86659FD93L;
    if (Long.compareUnsigned(mixed, threshold) <= 0) {
      show(mixed);
    }
  }

  private void show(long key) {
    if (!lock.tryLock()) {
      contended.increment();
      return;
    }
    try {
      sampled++;
      boolean again = key == last;
      last = key;
      for (int i = 0; i < hits.length; i++) {
        if (again || miniatures.get(i).request(key)) {
          hits[i]++;
        }
      }
      if (sampled >= MEMORY) {
        forget();
      }
    } finally {
      lock.unlock();
    }
  }

  /** Returns the estimated hit ratios of other sizes. */
  public SizeAdvice advice() {
    lock.lock();
    try {
      settle();
      List<SizeAdvice.Point> curve = new ArrayList<>();
      for (int i = 0; i < FACTORS.size(); i++) {
        double corrected = (hits[i] + expected - sampled) / expected;
        curve.add(
            new SizeAdvice.Point(
                Math.max(1, Math.round(maximum * FACTORS.get(i))),
                sampled == 0 ? Double.NaN : Math.max(0, Math.min(1, corrected))));
      }
      return new SizeAdvice(maximum, Math.round(sampled), curve);
    } finally {
      lock.unlock();
    }
  }

  private void settle() {
    double shown = requestsShown();
    expected += shown - settled;
    settled = shown;
  }

  /**
   * Returns the expected number of samples among all requests so far, without those that were
   * skipped.
   */
  private double requestsShown() {
    return allRequests.getAsLong() * rate - contended.sum();
  }

  private void forget() {
    settle();
    for (int i = 0; i < hits.length; i++) {
      hits[i] /= 2;
    }
    sampled /= 2;
    expected /= 2;
  }
}

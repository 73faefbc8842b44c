package io.ashlar.cache.tinylfu;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * Miniature caches with different window sizes that see a small sample of the keys. They show which
 * window size the cache should use.
 *
 * <h2>Why a small cache can represent a large one</h2>
 *
 * Take every 64th key, selected by its hash, with all its requests, and pass them to a cache of a
 * 64th of the size. The distances between two requests of a key shrink by the same factor as the
 * cache, so its hit ratio is about the same (Waldspurger, Saemundsson, Ahmad and Park 2017, "Cache
 * modeling and optimization using miniature simulations", USENIX ATC, section 3). Five such caches
 * show what a single cache cannot know about itself: how other window sizes would have performed.
 * Hill climbing has to change the real cache to find out, and then wait until the effect stands out
 * from the noise.
 *
 * <h2>How the results are used</h2>
 *
 * Each miniature cache, called a trial, counts its hits. An evaluation takes place whenever the
 * number of sampled requests reaches {@value #PERIOD} times the number of entries in a trial. The
 * window's share then moves towards that of the best trial, by at most {@value #STEP} of the cache,
 * and all counts are halved, so that the recent past counts most. Small differences are not
 * significant: the best trial must lead the one closest to the current window by {@value #NOISE}
 * times the square root of its hits, which is about the effect of chance.
 *
 * <h2>What was tried and rejected</h2>
 *
 * The trials differ only in their windows, not in the admission rule. A sixth trial used the rule
 * of S3-FIFO (an entry stays if it is used twice in the first tenth, or returns), and the cache
 * switched to that rule while it was ahead. Over sixteen published traces and sizes, the mean hit
 * ratio was 61.59% both with and without it; single results changed by -0.3 to +0.2 points.
 * Choosing the better rule for each trace in hindsight would add 0.3 points, nearly all of them in
 * one trace.
 *
 * <h2>Cost</h2>
 *
 * Each trial holds between 64 and 128 keys, however large the cache is. At most one key in eight is
 * in the sample, so the trials of a cache with fewer than 512 entries are smaller. If a key is
 * requested twice in a row, the second request would be a hit in every trial, so it is not passed
 * to them. A very popular key in the sample therefore costs hardly more than any other. A thread
 * that finds another thread using the trials skips them, so no thread ever waits.
 *
 * <p>The sample is selected by differently mixed hash bits than those used by tables and sketches.
 * Otherwise it would consist of the keys in certain buckets.
 */
final class WindowSizeTuner {
  /** The smallest cache for which trials are worthwhile. */
  static final long MIN_ENTRIES = 256;

  /** The window size of each trial, as a fraction of its capacity. */
  private static final double[] SHARES = {0.01, 0.05, 0.2, 0.5, 0.8};

  private static final int TRIAL_ENTRIES = 64;

  /** The lowest {@link #sampleShift}: at most one key in eight is sampled. */
  private static final int MIN_SHIFT = 3;

  private static final int PERIOD = 3;
  private static final double STEP = 0.2;
  private static final double NOISE = 1.0;

  private static final VarHandle BUSY;

  static {
    try {
      BUSY = MethodHandles.lookup().findVarHandle(WindowSizeTuner.class, "busy", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  private final SampledCacheSimulator[] trials = new SampledCacheSimulator[SHARES.length];
  private final long cacheEntries;

  /** One key in 2<sup>sampleShift</sup> is sampled. */
  private final int sampleShift;

  private final int period;

  /** Whether a thread is using the trials. The fields below belong to the thread that set this. */
  private boolean busy;

  private int requests;
  private double share;

  /** A copy of {@link #share} for the thread that evicts entries. */
  private volatile double publishedShare;

  /**
   * The last key that was passed to the trials. A thread reads it before it sets {@link #busy}, so
   * that a repeated request needs no compare-and-set.
   */
  private int lastKey;

  /**
   * Creates the trials.
   *
   * @param cacheEntries the number of entries in the cache
   * @param share the current size of the window as a fraction of the cache
   * @param seed the seed for the trials' random decisions
   */
  WindowSizeTuner(long cacheEntries, double share, long seed) {
    this.cacheEntries = cacheEntries;
    this.share = share;
    publishedShare = share;
    sampleShift = Math.max(MIN_SHIFT, 63 - Long.numberOfLeadingZeros(cacheEntries / TRIAL_ENTRIES));
    int entries = (int) (cacheEntries >>> sampleShift);
    period = PERIOD * entries;
    for (int i = 0; i < trials.length; i++) {
      trials[i] = new SampledCacheSimulator(entries, SHARES[i], seed + i);
    }
  }

  /** Returns whether the trials were created for a cache of about this size. */
  boolean fits(long entries) {
    return entries <= 2 * cacheEntries && entries >= cacheEntries / 2;
  }

  /** Returns whether a key is in the sample. */
  boolean samples(int hash) {
    return ((hash & ClockNode.HASH_BITS) * 0x85EB_CA6B) >>> (32 - sampleShift) == 0;
  }

  /** Passes a request for a sampled key to the trials, unless another thread is using them. */
  void request(int hash) {
    int key = hash & ClockNode.HASH_BITS;
    if (key == lastKey || !BUSY.compareAndSet(this, false, true)) {
      return;
    }
    try {
      lastKey = key;
      for (SampledCacheSimulator trial : trials) {
        trial.request(key);
      }
      if (++requests >= period) {
        requests = 0;
        adjustWindow();
      }
    } finally {
      BUSY.setRelease(this, false);
    }
  }

  /** Returns the size that the window should have, as a fraction of the cache. */
  double windowShare() {
    return publishedShare;
  }

  private void adjustWindow() {
    int best = 0;
    int closest = 0;
    for (int i = 1; i < trials.length; i++) {
      if (trials[i].hits() > trials[best].hits()) {
        best = i;
      }
      if (Math.abs(SHARES[i] - share) < Math.abs(SHARES[closest] - share)) {
        closest = i;
      }
    }
    double lead = trials[best].hits() - trials[closest].hits();
    if (lead > NOISE * Math.sqrt(trials[best].hits())) {
      share += Math.clamp(SHARES[best] - share, -STEP, STEP);
      publishedShare = share;
    }
    for (SampledCacheSimulator trial : trials) {
      trial.fade();
    }
  }
}

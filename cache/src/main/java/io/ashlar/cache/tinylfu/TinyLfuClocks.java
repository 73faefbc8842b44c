package io.ashlar.cache.tinylfu;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The default policy: W-TinyLFU with clocks instead of LRU lists, and a window whose size is
 * adapted by {@link WindowSizeTuner}.
 *
 * <h2>Why clocks</h2>
 *
 * W-TinyLFU as published keeps LRU lists and counts every request in its sketch, so each hit writes
 * to shared memory several times. A cache that wants hits without a lock then has to buffer them,
 * and the buffer alone costs more than the hit. A clock does not need that. A hit increments a
 * two-bit count in the entry itself, and only if the count is not at its limit yet. (The first
 * clock is Corbato 1968, "A paging experiment with the Multics system"; a count instead of a bit is
 * from Nicola, Dan and Dias 1992, "generalized clock".) The hand evaluates the counts later, when
 * space is needed.
 *
 * <pre>
 *   miss -> [ window ] --oldest--> used since last visit? -> newest end of the window
 *                                  else candidate
 *                                       | requested more often than main's victim?
 *                                       |   yes: enters main, victim evicted;  no: evicted
 *           [  main  ] --oldest--> used? -> newest end, count - 1
 *                                  else victim
 * </pre>
 *
 * The {@link FrequencySketch} counts a new entry when it is added, and the hits of an entry when
 * the hand subtracts them from its count. So it knows as much about misses as the sketch of
 * W-TinyLFU, and about hits as much as two bits can hold.
 *
 * <h2>Admission</h2>
 *
 * A candidate is admitted if its estimated frequency is strictly higher than the victim's. In
 * addition, a warm candidate, with a frequency of at least {@value #WARM_FREQUENCY}, is admitted
 * anyway with a probability of 1 in {@value #RANDOM_ADMISSION_ONE_IN}. Otherwise an attacker who
 * knows a key that shares the counters of main's oldest entries could keep all other keys out.
 *
 * <h2>The window's size</h2>
 *
 * If old keys return (loops, scans), a window of 1% is best. If new keys are popular for a while,
 * one of 50 or 80% is best. No fixed size is good everywhere. {@link WindowSizeTuner} determines
 * which size would have had the most hits recently, and the window moves there in small steps. No
 * entries are moved at that time. Normally a candidate enters main only by winning a
 * <em>contest</em>, the comparison of frequencies described above. If the window is too large, its
 * candidates enter main's free space without a contest. If it is too small, it grows, because main
 * gives up victims without a contest.
 *
 * <h2>Cost</h2>
 *
 * 4 bytes per entry for the sketch, and 4 for the link in the entry. Eviction is O(1) amortized,
 * because each entry that the hand spares was used since its last visit. If all entries were, a
 * single eviction would have to visit them all. So after {@value #MAX_STEPS} entries it takes the
 * next one, used or not.
 *
 * <h2>Heavy entries</h2>
 *
 * An entry that is heavier than the window may replace many others at once, before it has been
 * requested a second time. It may always replace one of them, as any new entry does; that is the
 * window's oldest, if there is one. It is compared with the rest together: it is added only if it
 * was requested at least as often as they were, not counting the first request of each (after
 * Einziger, Eytan, Friedman and Manes 2022, "Lightweight robust size aware cache management", ACM
 * Transactions on Storage 18(3), "aggregated victims").
 *
 * <p>A lighter entry enters the window. When it leaves, it is compared with all entries that main
 * has to give up for it, too.
 *
 * <p>Not thread-safe except for {@link #use}; the owner calls all other methods under its lock.
 *
 * @param <N> the type of entry
 */
public final class TinyLfuClocks<N extends ClockNode<N>> {
  private static final int SKETCH_BYTES_PER_ENTRY = 4;
  private static final int WARM_FREQUENCY = 6;
  private static final int RANDOM_ADMISSION_ONE_IN = 128;

  /** The number of removed entries that may stay in the queues before removals clean up. */
  private static final int CLEANUP_THRESHOLD = 32;

  /**
   * The number of queue nodes that each removal examines, to unlink those of removed entries. With
   * four, at most about half of the nodes in the queues belong to removed entries.
   */
  private static final int CLEANUP_BATCH = 4;

  /** The number of entries that one eviction may spare, move or compare. */
  static final int MAX_STEPS = 1024;

  private static final double INITIAL_WINDOW_SHARE = 0.02;

  /**
   * The sketch starts to count when the total weight reaches the maximum divided by this number.
   * Starting earlier would waste memory, because most caches never hold much. Starting much later
   * would harm the first evictions, because admission depends on what the sketch has seen of the
   * entries.
   */
  private static final int SKETCH_START_DIVISOR = 32;

  private long maximum;
  private final ClockQueue<N> window = new ClockQueue<>();
  private final ClockQueue<N> main = new ClockQueue<>();
  private final FrequencySketch sketch = new FrequencySketch(SKETCH_BYTES_PER_ENTRY);

  /** Whether the window size is adapted. */
  private final boolean adapts;

  /** Written under the owner's lock, read by every thread that uses an entry. */
  private volatile @Nullable WindowSizeTuner windowTuner;

  /** The intended size of the window as a fraction of the maximum, and the resulting weight. */
  private double windowShare;

  private long windowTarget;

  /** The number of removed entries whose nodes are still in the queues. */
  private long removedNodes;

  /** Whether the next removal cleans the window, not main. */
  private boolean cleansWindow;

  /** The number of entries that the current eviction may still spare, move or compare. */
  private int stepsLeft;

  private long random;

  /**
   * Creates a policy without entries whose window size is adapted.
   *
   * @param maximum the maximum total weight, at least 0
   * @param seed the seed for the few random decisions
   */
  public TinyLfuClocks(long maximum, long seed) {
    this(maximum, seed, /* fixedShare= */ Double.NaN);
  }

  /**
   * Creates a policy without entries.
   *
   * @param fixedShare the size of the window as a fraction of the maximum, or NaN to adapt it
   */
  TinyLfuClocks(long maximum, long seed, double fixedShare) {
    this.maximum = maximum;
    adapts = Double.isNaN(fixedShare);
    random = seed * 0x9E37_79B9_7F4A_7C15L | 1;
    setWindowShare(adapts ? INITIAL_WINDOW_SHARE : fixedShare);
  }

  /**
   * Records that an entry was used. Needed only if {@link ClockNode#noticesUse}. Any thread may
   * call this, without a lock, and it never blocks.
   *
   * @param node the entry
   */
  public void use(N node) {
    node.use();
    if (node.isWatched()) {
      recordInWindowTuner(node.hash());
    }
  }

  private void recordInWindowTuner(int hash) {
    WindowSizeTuner tuner = windowTuner;
    if (tuner != null && tuner.samples(hash)) {
      tuner.request(hash);
    }
  }

  /**
   * Records a request for an absent key, before room is made for it.
   *
   * @param hash the hash of the key
   */
  public void prepare(int hash) {
    if (totalWeight() >= maximum / SKETCH_START_DIVISOR) {
      // The sketch starts small and doubles until it has the size for the full cache.
      sketch.ensureCapacity(
          sketch.hasSpace()
              ? liveCount()
              : Math.min(2 * liveCount() + 1, 1 + (maximum - 1) / (SKETCH_START_DIVISOR / 2)));
    }
    sketch.increment(hash);
    recordInWindowTuner(hash);
  }

  /**
   * Adds a new entry.
   *
   * @param node the entry, which must not be in a queue
   */
  public void add(N node) {
    watchIfSampled(node);
    window.add(node);
    if (windowTuner == null && totalWeight() > maximum >>> 1) {
      createWindowTuner(Math.min(maximum, 2 * liveCount()));
    }
  }

  /** Records that an entry was removed. Its {@link ClockNode#isGone} already returns true. */
  public void removed() {
    removedNodes++;
    if (removedNodes > CLEANUP_THRESHOLD) {
      ClockQueue<N> queue = cleansWindow ? window : main;
      removedNodes -= queue.clean(CLEANUP_BATCH);
      if (queue.isCleanCursorAtStart()) {
        cleansWindow = !cleansWindow;
      }
    }
  }

  /**
   * Changes the maximum. If the current entries exceed it, the owner calls {@link #evict} until
   * they fit. The learned frequencies are kept. The next eviction creates new miniature caches if
   * the cache has become much larger or smaller.
   *
   * @param newMaximum the maximum total weight, at least 0
   */
  public void resize(long newMaximum) {
    if (newMaximum < maximum) {
      sketch.fadeFaster((double) newMaximum / maximum);
    }
    maximum = newMaximum;
    setWindowShare(windowShare);
  }

  /** Removes all entries. */
  public void clear() {
    window.clear();
    main.clear();
    removedNodes = 0;
  }

  /**
   * Returns whether a new entry is worth the entries that would be evicted for it. Always true for
   * one that fits into the window, where every entry may prove itself. Called after {@link
   * #prepare}.
   *
   * @param newcomer the entry, which has not been added yet
   * @param missing the weight that would have to be evicted
   * @return false if the others were requested more often
   */
  public boolean admits(N newcomer, long missing) {
    int requests = sketch.frequency(newcomer.hash());
    if (newcomer.weight() <= windowTarget || requests == FrequencySketch.MAX_COUNT) {
      return true; // a count at the limit may stand for any number of requests
    }
    // The newcomer's requests, minus the requests for the entries that it would displace. The first
    // request for each key does not count, and neither does the first displaced entry.
    int requestLead = requests - 1 + newcomer.uses();
    boolean first = true;
    long weightToFree = missing;
    ClockQueue<N> queue = window; // Its entries have to leave first, because the newcomer fills it.
    N node = queue.oldest();
    while (requestLead >= 0 && weightToFree > 0) {
      if (node == null) {
        if (queue == main) {
          break;
        }
        queue = main;
        node = queue.oldest();
      } else {
        if (!node.isGone()) {
          weightToFree -= node.weight();
          requestLead -= first ? 0 : Math.max(0, sketch.frequency(node.hash()) - 1) + node.uses();
          first = false;
        }
        node = node.link;
      }
    }
    return requestLead >= 0;
  }

  /**
   * Chooses an entry to evict and removes it.
   *
   * @param newcomer the weight of the entry that needs the space and will enter the window, or 0
   * @return the entry, or null if there is none
   */
  public @Nullable N evict(long newcomer) {
    if (adapts) {
      adapt();
    }
    stepsLeft = MAX_STEPS;
    // The newcomer enters the window even if it is heavier than the window's target. If main could
    // grow into that space, the candidate and then main's victim would both move without a contest.
    long mainTarget = maximum - Math.max(windowTarget, newcomer);
    while (window.oldest() != null || main.oldest() != null) {
      // Includes the newcomer. Otherwise a window with space for only a part of it would count as
      // too small, and main would give up entries without a contest.
      boolean windowIsFull = window.weight() > windowTarget - Math.max(1, newcomer);
      if (window.oldest() != null && (windowIsFull || main.oldest() == null)) {
        N candidate = advanceToUnused(window, /* clearsUses= */ true);
        if (candidate == null) {
          continue;
        }
        window.removeOldest(candidate);
        if (main.weight() + candidate.weight() > mainTarget || --stepsLeft < 0) {
          return contest(candidate, mainTarget);
        }
        main.add(candidate);
      } else {
        N victim = advanceToUnused(main, /* clearsUses= */ false);
        if (victim != null) {
          main.removeOldest(victim);
          return victim;
        }
      }
    }
    return null;
  }

  /** Admits the candidate to main if it beats the victim, and returns the loser to be evicted. */
  private N contest(N candidate, long mainTarget) {
    N victim = advanceToUnused(main, /* clearsUses= */ false);
    if (victim == null) {
      return candidate;
    }
    int candidateFrequency = sketch.frequency(candidate.hash());
    boolean wins =
        candidateFrequency > requestsOfVictims(victim, candidate, candidateFrequency, mainTarget)
            || (candidateFrequency >= WARM_FREQUENCY
                && (nextRandom() >>> 32) % RANDOM_ADMISSION_ONE_IN == 0);
    if (!wins) {
      return candidate;
    }
    main.removeOldest(victim);
    main.add(candidate);
    return victim;
  }

  /**
   * Returns the total frequency of the entries that main must evict to admit a candidate: the
   * victim, and the next ones if the candidate is heavier. Stops counting at {@code enough}.
   */
  private int requestsOfVictims(N victim, N candidate, int enough, long mainTarget) {
    int requests = sketch.frequency(victim.hash()) + victim.uses();
    long freeWeight = Math.max(0, mainTarget - main.weight());
    long missing = (long) candidate.weight() - victim.weight() - freeWeight;
    N next = victim.link;
    while (next != null && missing > 0 && requests < enough && --stepsLeft > 0) {
      if (!next.isGone()) {
        missing -= next.weight();
        requests += sketch.frequency(next.hash()) + next.uses();
      }
      next = next.link;
    }
    return requests;
  }

  /**
   * Advances the hand past entries that were used, and removes those that are gone, until the
   * oldest entry is neither. Returns null if none is left. When the eviction has taken all its
   * steps, returns the entry at the hand, although it was used.
   */
  private @Nullable N advanceToUnused(ClockQueue<N> queue, boolean clearsUses) {
    N node = queue.oldest();
    while (node != null) {
      if (node.isGone()) {
        queue.removeOldest(node);
        removedNodes--;
      } else {
        int uses = node.uses();
        if (uses == 0 || --stepsLeft < 0) {
          return node;
        }
        int taken = clearsUses ? uses : 1;
        node.setUses(uses - taken);
        for (int i = 0; i < taken; i++) {
          sketch.increment(node.hash());
        }
        queue.recycle(node);
      }
      node = queue.oldest();
    }
    return null;
  }

  private void adapt() {
    WindowSizeTuner tuner = windowTuner;
    if (tuner != null && tuner.fits(liveCount())) {
      setWindowShare(tuner.windowShare());
    } else {
      createWindowTuner(liveCount());
    }
  }

  /**
   * Creates new miniature caches. O(n), but needed only when the size of the cache has doubled or
   * halved.
   */
  private void createWindowTuner(long entries) {
    if (!adapts) {
      return;
    }
    if (entries >= WindowSizeTuner.MIN_ENTRIES) {
      windowTuner = new WindowSizeTuner(entries, windowShare, nextRandom());
      window.forEach(this::watchIfSampled);
      main.forEach(this::watchIfSampled);
    } else if (windowTuner != null) {
      // The window size was tuned for a much larger cache, so it no longer applies.
      windowTuner = null;
      setWindowShare(INITIAL_WINDOW_SHARE);
    }
  }

  private void watchIfSampled(N node) {
    WindowSizeTuner tuner = windowTuner;
    node.watch(tuner != null && tuner.samples(node.hash()));
  }

  private void setWindowShare(double share) {
    windowShare = share;
    windowTarget = Math.max(1, (long) (maximum * share));
  }

  /** {@return the intended size of the window as a fraction of the maximum, from 0 to 1} */
  public double windowShare() {
    return windowShare;
  }

  /** Returns the weight of all entries, including removed ones. */
  private long totalWeight() {
    return window.weight() + main.weight();
  }

  private long liveCount() {
    return window.count() + main.count() - removedNodes;
  }

  /**
   * Returns the next number of a Xorshift generator (Marsaglia 2003), which is cheap and whose
   * state is unknown outside.
   */
  private long nextRandom() {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return random;
  }

  /**
   * Checks that the queues contain exactly the expected entries. O(n), for tests.
   *
   * @param live the number of entries that the owner holds
   * @param liveWeight their total weight
   */
  public void verify(long live, long liveWeight) {
    long found = 0;
    long weight = 0;
    long dead = 0;
    for (ClockQueue<N> queue : List.of(window, main)) {
      N first = queue.oldest();
      for (N node = first; node != null; node = node.link) {
        if (node.isGone()) {
          dead++;
        } else {
          found++;
          weight += node.weight();
        }
      }
    }
    if (found != live || weight != liveWeight || dead != removedNodes) {
      throw new IllegalStateException(
          "queued=%d of %d, weight=%d of %d, gone=%d of %d"
              .formatted(found, live, weight, liveWeight, dead, removedNodes));
    }
  }
}

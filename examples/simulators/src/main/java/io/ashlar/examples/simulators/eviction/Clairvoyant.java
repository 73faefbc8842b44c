package io.ashlar.examples.simulators.eviction;

import io.ashlar.cache.policy.EvictionPolicy;
import java.util.Arrays;

/**
 * The optimal policy: it evicts the entry whose next use is furthest in the future. It needs to
 * know the whole trace in advance, so it can only be simulated. Its hit ratio is the upper bound
 * for every other policy.
 *
 * <p>The rule is due to Belady (1966, "A study of replacement algorithms for a virtual-storage
 * computer", IBM Systems Journal 5(2)). Mattson, Gecsei, Slutz and Traiger (1970, "Evaluation
 * techniques for storage hierarchies", section 5) proved that no policy has fewer misses, provided
 * that all entries have equal weight and every new entry is kept for at least one request.
 *
 * <p><b>How it works.</b> Only one key is requested at a time, so no two entries share the time of
 * their next use. The cache is therefore represented as a set of times, and the victim is the entry
 * with the largest one. If some entries are never used again, the victim is the one of them that
 * was used last. A {@link TimeSet} finds the largest time with one word operation for each factor
 * of 64 in the length of the trace: O(log64 n). Space: 8 bytes per request.
 */
public final class Clairvoyant implements EvictionPolicy {
  private static final int NEVER = -1;

  /** Indexed by request: the time of the next request for the same key, or {@link #NEVER}. */
  private final int[] nextUses;

  /**
   * Indexed by time: the entry that is used next at that time or, for past times, that was last
   * used then.
   */
  private final int[] ids;

  /** The times of the next use of all entries that will be used again. */
  private final TimeSet nextTimes;

  /** The times of the last use of all entries that are never used again. */
  private final TimeSet lastTimes;

  /**
   * Indexed by id: the time of the next use or, if there is none, the bitwise complement of the
   * time of the last use.
   */
  private int[] timeOf = new int[16];

  /** The number of entries that are never used again. */
  private int neverUsedAgain;

  private int size;
  private int requests;

  /**
   * Creates the optimal policy for one trace.
   *
   * @param trace the fingerprints of all future requests, in order; at most 2^30
   */
  public Clairvoyant(long... trace) {
    nextUses = new int[trace.length];
    ids = new int[trace.length];
    nextTimes = new TimeSet(trace.length);
    lastTimes = new TimeSet(trace.length);
    Arrays.fill(nextUses, NEVER);
    LastSeen seen = new LastSeen();
    for (int time = 0; time < trace.length; time++) {
      int before = seen.put(trace[time], time);
      if (before >= 0) {
        nextUses[before] = time;
      }
    }
  }

  @Override
  public String name() {
    return "Clairvoyant";
  }

  @Override
  public void use(int id) {
    remove(id);
    requests++;
    scheduleNextUse(id);
  }

  @Override
  public void prepare(long fingerprint) {
    requests++;
  }

  @Override
  public int evict() {
    if (size == 0) {
      throw new IllegalStateException("nothing to evict");
    }
    int victim = ids[(neverUsedAgain > 0 ? lastTimes : nextTimes).largest()];
    remove(victim);
    return victim;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    if (id >= timeOf.length) {
      timeOf = Arrays.copyOf(timeOf, Math.max(id + 1, 2 * timeOf.length));
    }
    scheduleNextUse(id);
  }

  @Override
  public void remove(int id) {
    size--;
    int time = timeOf[id];
    if (time < 0) {
      neverUsedAgain--;
      lastTimes.remove(~time);
    } else {
      nextTimes.remove(time);
    }
  }

  @Override
  public void clear() {
    while (size > 0) {
      evict();
    }
  }

  private void scheduleNextUse(int id) {
    size++;
    int now = requests - 1;
    int next = nextUses[now];
    if (next == NEVER) {
      neverUsedAgain++;
      lastTimes.add(now);
      ids[now] = id;
      timeOf[id] = ~now;
    } else {
      nextTimes.add(next);
      ids[next] = id;
      timeOf[id] = next;
    }
  }
}

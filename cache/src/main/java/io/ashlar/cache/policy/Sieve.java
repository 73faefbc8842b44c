package io.ashlar.cache.policy;

import java.util.BitSet;

/**
 * SIEVE: a first-in-first-out queue with a hand that moves from old to new entries. It spares
 * entries that were used since its last visit and evicts the first one that was not.
 *
 * <h2>How it differs from second chance</h2>
 *
 * A clock moves a spared entry to the newest end, among the new entries. In SIEVE the entry stays
 * in place, and only the hand moves on. So the proven entries gather behind the hand and the new
 * ones in front of it, where the hand soon reaches them: a new entry that is not used quickly is
 * evicted quickly (Zhang, Yang, Yue, Vigfusson and Rashmi 2024, "SIEVE is simpler than LRU", NSDI,
 * section 3).
 *
 * <pre>
 *   newest                     oldest
 *     D       C*      B*      A           * used since the hand's last visit
 *             ^ hand:  spares C (unmarks it), goes on to D; past the newest it restarts at A
 * </pre>
 *
 * A hit only sets a bit. An eviction clears at most as many bits as hits have set, so it is O(1)
 * amortized.
 *
 * <p>SIEVE suits web traffic, where most objects are requested once. It does not suit loops and
 * scans, in which no entry is used between two visits of the hand.
 */
final class Sieve implements EvictionPolicy {
  /** The number of the only list in {@link #lists}. */
  private static final int QUEUE = 0;

  private final EntryLists lists = new EntryLists(1);
  private final BitSet used = new BitSet();

  /**
   * The entry that the hand visits next. If there is none, the hand restarts at the oldest entry.
   */
  private int hand = EntryLists.NONE;

  /**
   * Creates a policy without entries.
   *
   * @param capacity ignored by this policy
   */
  public Sieve(long capacity) {}

  @Override
  public String name() {
    return "SIEVE";
  }

  @Override
  public void use(int id) {
    used.set(id);
  }

  @Override
  public void prepare(long fingerprint) {}

  @Override
  public int evict() {
    int candidate = hand == EntryLists.NONE ? lists.oldest(QUEUE) : hand;
    while (used.get(candidate)) {
      used.clear(candidate);
      int next = lists.newerThan(candidate);
      candidate = next == EntryLists.NONE ? lists.oldest(QUEUE) : next;
    }
    hand = lists.newerThan(candidate);
    lists.remove(candidate);
    return candidate;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    lists.add(QUEUE, id, fingerprint, weight);
    used.clear(id);
  }

  @Override
  public void remove(int id) {
    if (id == hand) {
      hand = lists.newerThan(id);
    }
    lists.remove(id);
  }

  @Override
  public void clear() {
    lists.clear();
    hand = EntryLists.NONE;
  }
}

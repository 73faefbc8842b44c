package io.ashlar.cache.policy;

/**
 * Adaptive replacement cache (ARC): two LRU lists, T1 for keys seen once and T2 for keys seen
 * repeatedly. Each has a list of <em>ghosts</em>, B1 and B2, which remembers the keys recently
 * evicted from it without their values. The boundary between T1 and T2 moves whenever an evicted
 * key is requested again.
 *
 * <pre>
 *   seen once:   B1 ghosts | T1 entries  ||  T2 entries | B2 ghosts   :seen again
 *                 oldest -  newest       ||  newest     - oldest
 *                              target p: the weight allotted to T1
 * </pre>
 *
 * <h2>How it learns</h2>
 *
 * A new entry found in B1 would have been a hit if T1 had been larger, so p grows. One found in B2
 * would have been a hit if T2 had been larger, so p shrinks. A hit in the smaller ghost list moves
 * p further, because it is more significant (Megiddo and Modha 2003, "ARC: a self-tuning, low
 * overhead replacement cache", FAST, section 3, figure 4). There is nothing to configure.
 *
 * <h2>Invariants</h2>
 *
 * With c as the capacity: T1 + T2 &lt;= c; T1 + B1 &lt;= c; T1 + T2 + B1 + B2 &lt;= 2c; 0 &lt;= p
 * &lt;= c. (These are the paper's invariants, applied to weights. The paper also states that the
 * ghost lists are empty while the entries do not fill the cache. That holds only for an owner that
 * never removes entries.)
 *
 * <p>All operations are O(1). A hit modifies a list, so it needs the lock. Like LRU, ARC gets no
 * hits in a loop that is larger than the cache.
 */
final class Arc implements EvictionPolicy {
  private static final int T1 = 0;
  private static final int T2 = 1;

  private long capacity;
  private final EntryLists lists = new EntryLists(2);
  private final GhostQueue b1 = new GhostQueue();
  private final GhostQueue b2 = new GhostQueue();

  /** The weight that T1 should have, which the paper calls p. */
  private double target;

  /** Whether the new entry's key was found in one of the ghost lists. */
  private boolean seenBefore;

  /** Whether the new entry's key was found in B2. */
  private boolean inB2;

  /**
   * Creates a policy without entries.
   *
   * @param capacity the maximum total weight, at least 0
   */
  public Arc(long capacity) {
    this.capacity = capacity;
  }

  @Override
  public String name() {
    return "ARC";
  }

  @Override
  public void use(int id) {
    lists.moveToNewest(T2, id);
  }

  @Override
  public void prepare(long fingerprint) {
    double b1Weight = b1.weight();
    double b2Weight = b2.weight();
    inB2 = false;
    seenBefore = true;
    if (b1.remove(fingerprint)) {
      target = Math.min((double) capacity, target + Math.max(1, b2Weight / b1Weight));
    } else if (b2.remove(fingerprint)) {
      target = Math.max(0, target - Math.max(1, b1Weight / b2Weight));
      inB2 = true;
    } else {
      seenBefore = false;
    }
  }

  @Override
  public int evict() {
    int oldestInT1 = lists.oldest(T1);
    int oldestInT2 = lists.oldest(T2);
    long t1Weight = lists.weight(T1);
    if (!seenBefore && t1Weight > 0 && t1Weight >= capacity && b1.weight() == 0) {
      // T1 fills the cache and B1 has no space, so this entry leaves no ghost (case IV A in figure
      // 4 of the paper).
      lists.remove(oldestInT1);
      return oldestInT1;
    }
    boolean fromT1 =
        oldestInT2 == EntryLists.NONE
            || (oldestInT1 != EntryLists.NONE
                && (t1Weight > target || (inB2 && t1Weight == (long) target && t1Weight > 0)));
    int victim = fromT1 ? oldestInT1 : oldestInT2;
    (fromT1 ? b1 : b2).add(lists.fingerprint(victim), lists.weightOf(victim));
    lists.remove(victim);
    trimGhosts(); // has an effect only after a resize
    return victim;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    lists.add(seenBefore ? T2 : T1, id, fingerprint, weight);
    trimGhosts();
  }

  private void trimGhosts() {
    b1.trimTo(Math.max(0, capacity - lists.weight(T1)));
    long entries = lists.weight(T1) + lists.weight(T2);
    b2.trimTo(Math.max(0, 2 * capacity - entries - b1.weight()));
  }

  @Override
  public void remove(int id) {
    lists.remove(id);
  }

  @Override
  public void resize(long newCapacity) {
    capacity = newCapacity;
    target = Math.min(target, (double) newCapacity);
    // The evictions that follow a resize have no new entry, so prepare() does not run before them.
    // These values make evict() choose the list by the target alone, and always leave a ghost.
    seenBefore = true;
    inB2 = false;
    trimGhosts();
  }

  @Override
  public void clear() {
    lists.clear();
    b1.clear();
    b2.clear();
    target = 0;
  }

  /** Throws if one of the invariants above is violated; for tests. */
  void verify() {
    long entries = lists.weight(T1) + lists.weight(T2);
    if (entries > capacity
        || lists.weight(T1) + b1.weight() > capacity
        || entries + b1.weight() + b2.weight() > 2 * capacity
        || target < 0
        || target > capacity) {
      throw new IllegalStateException(
          "capacity=%d, T1=%d, T2=%d, B1=%d, B2=%d, p=%s"
              .formatted(
                  capacity, lists.weight(T1), lists.weight(T2), b1.weight(), b2.weight(), target));
    }
  }
}

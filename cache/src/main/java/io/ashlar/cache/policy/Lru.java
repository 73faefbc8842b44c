package io.ashlar.cache.policy;

/**
 * Least recently used (LRU): evicts the entry whose last use is the oldest.
 *
 * <h2>Why</h2>
 *
 * Keys used recently tend to be used again soon. Sleator and Tarjan (1985, "Amortized efficiency of
 * list update and paging rules", section 4) show that with k entries LRU misses at most k times as
 * often as the optimal policy, and that no policy without knowledge of the future has a better
 * worst case. Its weakness is the scan: n entries used once evict n that are used daily. In a loop
 * over just one more key than the cache can hold, it never gets a hit.
 *
 * <h2>Why every operation is O(1)</h2>
 *
 * Two structures share one node, so finding an entry in one also gives its place in the other:
 *
 * <pre>
 *   hash table   [0] -> A -> D      which entry has this key?  (the owner's)
 *                [1]
 *                [2] -> C           list: newest - C - A - D - oldest  (this class)
 * </pre>
 *
 * <ul>
 *   <li><b>use</b> unlinks the entry and links it again at the newest end. The entry itself
 *       references its neighbors, so there is no search, and at most six references are written.
 *   <li><b>evict</b> removes the entry at the oldest end.
 *   <li><b>add</b> and <b>remove</b> change one end of the list, or two neighbors.
 * </ul>
 *
 * A list alone needs O(n) to find an entry, and a table alone has no order. The list costs 8 bytes
 * per entry.
 *
 * <p>The exact order has its price: each hit modifies the list, so it needs the lock.
 */
final class Lru implements EvictionPolicy {
  private static final int LIST = 0;

  private final EntryLists lists = new EntryLists(1);

  /**
   * Creates a policy without entries.
   *
   * @param capacity ignored by this policy
   */
  public Lru(long capacity) {}

  @Override
  public String name() {
    return "LRU";
  }

  @Override
  public void use(int id) {
    lists.moveToNewest(LIST, id);
  }

  @Override
  public void prepare(long fingerprint) {}

  @Override
  public int evict() {
    int victim = lists.oldest(LIST);
    lists.remove(victim);
    return victim;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    lists.add(LIST, id, fingerprint, weight);
  }

  @Override
  public void remove(int id) {
    lists.remove(id);
  }

  @Override
  public void clear() {
    lists.clear();
  }
}

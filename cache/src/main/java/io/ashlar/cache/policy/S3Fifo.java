package io.ashlar.cache.policy;

import java.util.Arrays;

/**
 * S3-FIFO: three first-in-first-out queues. The small one filters out keys that are requested only
 * once.
 *
 * <pre>
 *   miss -> [ S: small, 10 % ] -> used more than once -> [ M: main, 90 % ] -> unused: evicted
 *              | else                                        ^  used: another round, count - 1
 *              v                                             |
 *           [ G: ghosts ] ---------- requested again --------+
 * </pre>
 *
 * <h2>Why</h2>
 *
 * In most traces, the majority of keys is requested only once within any stretch as long as the
 * cache. In a single long queue, each of them occupies a place until it reaches the end. Here it
 * leaves after a tenth of that time (quick demotion). If that was a mistake, the ghost queue
 * detects it and the key goes straight to M. A hit moves nothing; it only increments a two-bit
 * counter (Yang, Zhang, Qiu, Yue and Vigfusson 2023, "FIFO queues are all you need for cache
 * eviction", SOSP, section 4, algorithm 1).
 *
 * <p>Eviction is O(1) amortized, because each additional round of an entry was paid for by a use. A
 * loop over more entries than fit never gets a hit.
 */
final class S3Fifo implements EvictionPolicy {
  private static final int SMALL = 0;
  private static final int MAIN = 1;
  private static final int MAX_USES = 3;

  /** The number of hits that an entry needs in S to be moved to M instead of being evicted. */
  private static final int USES_TO_STAY = 2;

  private final EntryLists lists = new EntryLists(2);
  private final GhostQueue ghosts = new GhostQueue();
  private long maximumSmall;
  private long maximumMain;
  private byte[] uses = new byte[16];

  /**
   * Creates a policy without entries.
   *
   * @param capacity the maximum total weight, at least 0
   */
  public S3Fifo(long capacity) {
    setQueueLimits(capacity);
  }

  private void setQueueLimits(long capacity) {
    maximumSmall = Math.max(1, capacity / 10);
    maximumMain = Math.max(1, capacity - maximumSmall);
  }

  @Override
  public String name() {
    return "S3-FIFO";
  }

  @Override
  public void use(int id) {
    if (uses[id] < MAX_USES) {
      uses[id]++;
    }
  }

  @Override
  public void prepare(long fingerprint) {}

  @Override
  public int evict() {
    boolean fromMain = lists.weight(MAIN) > maximumMain || lists.oldest(SMALL) == EntryLists.NONE;
    int victim = fromMain ? EntryLists.NONE : findVictimInSmall();
    if (victim == EntryLists.NONE) {
      victim = findVictimInMain();
    }
    lists.remove(victim);
    return victim;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    if (id >= uses.length) {
      uses = Arrays.copyOf(uses, Math.max(id + 1, uses.length + (uses.length >> 1)));
    }
    uses[id] = 0;
    lists.add(ghosts.remove(fingerprint) ? MAIN : SMALL, id, fingerprint, weight);
  }

  @Override
  public void remove(int id) {
    lists.remove(id);
  }

  @Override
  public void resize(long capacity) {
    setQueueLimits(capacity);
    ghosts.trimTo(maximumMain);
  }

  @Override
  public void clear() {
    lists.clear();
    ghosts.clear();
  }

  /**
   * Moves entries with enough uses from the old end of S to M, and returns the first entry that has
   * too few, after recording it as a ghost. Returns {@link EntryLists#NONE} if all entries had
   * enough uses.
   */
  private int findVictimInSmall() {
    int oldest = lists.oldest(SMALL);
    while (oldest != EntryLists.NONE && uses[oldest] >= USES_TO_STAY) {
      uses[oldest] = 0;
      lists.moveToNewest(MAIN, oldest);
      oldest = lists.oldest(SMALL);
    }
    if (oldest != EntryLists.NONE) {
      ghosts.add(lists.fingerprint(oldest), lists.weightOf(oldest));
      ghosts.trimTo(maximumMain);
    }
    return oldest;
  }

  /** Returns the oldest entry of M that was not used since its last round. */
  private int findVictimInMain() {
    int oldest = lists.oldest(MAIN);
    while (uses[oldest] > 0) {
      uses[oldest]--;
      lists.moveToNewest(MAIN, oldest);
      oldest = lists.oldest(MAIN);
    }
    return oldest;
  }
}

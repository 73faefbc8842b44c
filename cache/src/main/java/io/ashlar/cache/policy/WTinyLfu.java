package io.ashlar.cache.policy;

import io.ashlar.cache.clock.FrequencySketch;
import java.util.function.IntConsumer;

/**
 * W-TinyLFU with exact lists. New entries start in a small LRU window. An entry that leaves the
 * window is admitted to the main part only if its key is requested more often than that of the
 * entry it would replace.
 *
 * <pre>
 *   miss -> [ window: LRU, 1 % ] -> candidate --- requested more often than the victim? -> stays
 *                                                   |                                 no -> evicted
 *           [ probation: LRU ] -> victim -----------+
 *                 | used    ^
 *                 v         | too many
 *           [ protected: LRU, 80 % of main ]
 * </pre>
 *
 * <h2>Why</h2>
 *
 * LFU keeps the popular keys but has to count every key indefinitely. TinyLFU counts in a {@link
 * FrequencySketch}, with a few bits per key, and halves all counts periodically. This estimates the
 * recent popularity of any key, whether it is in the cache or not (Einziger, Friedman and Manes
 * 2017, "TinyLFU: a highly efficient cache admission policy", ACM Transactions on Storage 13(4),
 * sections 3 and 4). Admission by frequency alone would reject every new key, including those about
 * to become popular. So a new entry first gets time in the window to prove itself (section 4.3).
 * The main part is segmented: a second use promotes an entry to the protected segment.
 *
 * <p>The size of the window is fixed here. The best size depends on the trace and lies between 1 %
 * and 80 % of the capacity; {@link AdaptiveTinyLfu} adapts it. All operations are O(1). A hit
 * modifies a list and the sketch, so it needs the lock.
 */
final class WTinyLfu implements EvictionPolicy {
  private static final int WINDOW = 0;
  private static final int PROBATION = 1;
  private static final int PROTECTED = 2;

  private static final int SKETCH_BYTES_PER_ENTRY = 8;

  private final EntryLists lists = new EntryLists(3);
  private final FrequencySketch sketch = new FrequencySketch(SKETCH_BYTES_PER_ENTRY);
  private long maximumWindow;
  private long maximumMain;
  private long maximumProtected;
  private final double windowShare;
  private long entries;

  /**
   * Creates a policy without entries and with a window of 1 %.
   *
   * @param capacity the maximum total weight, at least 0
   */
  public WTinyLfu(long capacity) {
    this(capacity, 0.01);
  }

  /**
   * Creates a policy without entries.
   *
   * @param capacity the maximum total weight, at least 0
   * @param windowShare the fraction of the capacity that the window takes, from 0 to 1
   * @throws IllegalArgumentException if the fraction is out of range
   */
  public WTinyLfu(long capacity, double windowShare) {
    if (!(windowShare >= 0 && windowShare <= 1)) {
      throw new IllegalArgumentException("windowShare=" + windowShare + ", must be from 0 to 1");
    }
    this.windowShare = windowShare;
    divide(capacity);
  }

  private void divide(long capacity) {
    maximumWindow = Math.max(1, (long) (capacity * windowShare));
    maximumMain = Math.max(0, capacity - maximumWindow);
    maximumProtected = maximumMain / 5 * 4 + maximumMain % 5 * 4 / 5; // 80 %, without overflow
  }

  @Override
  public String name() {
    return "W-TinyLFU";
  }

  @Override
  public void use(int id) {
    sketch.increment(hash(lists.fingerprint(id)));
    int list = lists.listOf(id);
    if (list == WINDOW) {
      lists.moveToNewest(WINDOW, id);
      return;
    }
    lists.moveToNewest(PROTECTED, id);
    while (lists.weight(PROTECTED) > maximumProtected) {
      lists.moveToNewest(PROBATION, lists.oldest(PROTECTED));
    }
  }

  @Override
  public void prepare(long fingerprint) {
    sketch.increment(hash(fingerprint));
  }

  @Override
  public int evict() {
    while (lists.weight(WINDOW) >= maximumWindow) {
      int candidate = lists.oldest(WINDOW);
      lists.moveToNewest(PROBATION, candidate);
      if (mainWeight() > maximumMain) {
        return contest(candidate);
      }
    }
    // A heavy entry can need space before the window is full and anything has moved to main.
    int victim = mainWeight() > 0 ? oldestOfMain() : lists.oldest(WINDOW);
    remove(victim);
    return victim;
  }

  @Override
  public void add(int id, long fingerprint, int weight) {
    lists.add(WINDOW, id, fingerprint, weight);
    entries++;
    sketch.ensureCapacity(entries);
  }

  @Override
  public void remove(int id) {
    lists.remove(id);
    entries--;
  }

  @Override
  public void resize(long capacity) {
    divide(capacity);
    while (lists.weight(PROTECTED) > maximumProtected) {
      lists.moveToNewest(PROBATION, lists.oldest(PROTECTED));
    }
  }

  @Override
  public void coldestFirst(IntConsumer visitor) {
    lists.visit(PROBATION, visitor);
    lists.visit(WINDOW, visitor);
    lists.visit(PROTECTED, visitor);
  }

  @Override
  public void clear() {
    lists.clear();
    sketch.clear();
    entries = 0;
  }

  /**
   * Removes the less popular of the candidate and the main part's victim, and returns it. If they
   * are equally popular, the candidate is removed.
   */
  private int contest(int candidate) {
    int victim = oldestOfMain();
    boolean admitted =
        victim != candidate
            && sketch.frequency(hash(lists.fingerprint(candidate)))
                > sketch.frequency(hash(lists.fingerprint(victim)));
    int loser = admitted ? victim : candidate;
    remove(loser);
    return loser;
  }

  private int oldestOfMain() {
    int probation = lists.oldest(PROBATION);
    return probation != EntryLists.NONE ? probation : lists.oldest(PROTECTED);
  }

  private long mainWeight() {
    return lists.weight(PROBATION) + lists.weight(PROTECTED);
  }

  private static int hash(long fingerprint) {
    return (int) ((fingerprint * 0x9E3779B97F4A7C15L) >>> 32);
  }
}

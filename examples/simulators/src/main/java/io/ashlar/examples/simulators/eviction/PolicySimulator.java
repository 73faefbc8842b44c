package io.ashlar.examples.simulators.eviction;

import io.ashlar.cache.policy.EvictionPolicy;
import io.ashlar.cache.policy.PolicyFactory;
import java.util.Arrays;
import java.util.Objects;

/**
 * A cache without values that replays a trace against a policy and counts the hits.
 *
 * <pre>{@code
 * PolicySimulator lru = new PolicySimulator(PolicyFactory.LRU, 1_000);
 * for (long key : trace) {
 *   lru.request(key);
 * }
 * System.out.println(lru.hits() * 100.0 / trace.length);
 * }</pre>
 *
 * <p>All entries have equal weight, and each key is its own fingerprint. Not thread-safe. A request
 * allocates nothing unless the policy does.
 */
public final class PolicySimulator {
  private static final int ABSENT = -1;

  private final EvictionPolicy policy;
  private final int capacity;

  /**
   * A hash table from key to id, with open addressing and linear probing, at most half full. {@code
   * slots} maps a slot to an id, {@code keys} an id to its key.
   */
  private final int[] slots;

  private final int shift;
  private final long[] keys;
  private int size;
  private long hits;
  private long requests;

  /**
   * Creates an empty cache.
   *
   * @param factory creates the policy
   * @param capacity the number of entries, from 1 to 2^28
   * @throws IllegalArgumentException if the capacity is out of range
   */
  public PolicySimulator(PolicyFactory factory, int capacity) {
    this(Objects.requireNonNull(factory, "factory").create(capacity), capacity);
  }

  /**
   * Creates an empty cache.
   *
   * @param policy a policy that is not used elsewhere
   * @param capacity the number of entries, from 1 to 2^28
   * @throws IllegalArgumentException if the capacity is out of range
   */
  public PolicySimulator(EvictionPolicy policy, int capacity) {
    if (capacity < 1 || capacity > 1 << 28) {
      throw new IllegalArgumentException("capacity=" + capacity + ", must be from 1 to 2^28");
    }
    this.policy = Objects.requireNonNull(policy, "policy");
    this.capacity = capacity;
    this.keys = new long[capacity];
    // The smallest power of two above twice the capacity keeps the table less than half full.
    int bits = 33 - Integer.numberOfLeadingZeros(capacity);
    this.slots = new int[1 << bits];
    this.shift = 64 - bits;
    Arrays.fill(slots, ABSENT);
  }

  /**
   * Requests a key and adds it if it is absent.
   *
   * @param key any number
   * @return whether the request was a hit
   */
  public boolean request(long key) {
    requests++;
    int slot = slotOf(key);
    if (slots[slot] != ABSENT) {
      hits++;
      policy.use(slots[slot]);
      return true;
    }
    policy.prepare(key);
    int id = size;
    if (size < capacity) {
      size++;
    } else {
      id = policy.evict();
      free(slotOf(keys[id]));
      slot = slotOf(key);
    }
    keys[id] = key;
    slots[slot] = id;
    policy.add(id, key, 1);
    return false;
  }

  /** {@return the number of hits, at least 0} */
  public long hits() {
    return hits;
  }

  /** {@return the number of requests, at least 0} */
  public long requests() {
    return requests;
  }

  /** {@return the fraction of requests that were hits, from 0 to 1; 1 if there were no requests} */
  public double hitRate() {
    return requests == 0 ? 1.0 : (double) hits / requests;
  }

  /** Returns the key's slot, or the free one where it would be inserted. */
  private int slotOf(long key) {
    int slot = home(key);
    while (slots[slot] != ABSENT && keys[slots[slot]] != key) {
      slot = (slot + 1) & (slots.length - 1);
    }
    return slot;
  }

  /**
   * Empties a slot and closes the gap, so that probing never stops too early (Knuth 6.4, algorithm
   * R).
   */
  private void free(int slot) {
    int mask = slots.length - 1;
    int gap = slot;
    int next = (gap + 1) & mask;
    while (slots[next] != ABSENT) {
      int home = home(keys[slots[next]]);
      if (((next - home) & mask) >= ((next - gap) & mask)) {
        slots[gap] = slots[next];
        gap = next;
      }
      next = (next + 1) & mask;
    }
    slots[gap] = ABSENT;
  }

  private int home(long key) {
    // Fibonacci hashing: the factor is 2^64 divided by the golden ratio.
    long mixed = (key ^ (key >>> 32)) * 0x9E3779B97F4A7C15L;
    return (int) (mixed >>> shift);
  }
}

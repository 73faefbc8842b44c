package io.ashlar.cache.policy;

/**
 * Decides which entry a full cache evicts.
 *
 * <p>A policy never sees keys and values. It identifies an entry by its <em>id</em>, a small number
 * that the owner assigns and reuses after the entry has left. It recognizes a key that was in the
 * cache before by the key's <em>fingerprint</em>. Two keys may share a fingerprint, which costs
 * accuracy but never correctness. The same class can therefore serve a cache of objects and a
 * simulator of numbers.
 *
 * <h2>How the owner uses a policy</h2>
 *
 * <pre>
 *   hit:   use(id)
 *   miss:  prepare(fingerprint)               announces a new entry
 *          while there is no room: evict()    chooses the victim
 *          add(id, fingerprint, weight)       adds the new entry
 *   removed, expired or replaced with an entry of another weight:
 *          remove(id)
 * </pre>
 *
 * <p>The owner enforces the maximum; the policy only chooses the victims. A policy uses its
 * capacity to divide it among its queues. Weights are in the unit of the capacity, and all are 1 in
 * a cache bounded by count. The owner never passes entries of weight 0 to the policy. If it cannot
 * evict the chosen entry right now, it adds that entry again afterwards.
 *
 * <p>Not thread-safe: the owner calls it under its lock. Every method is O(1), amortized where the
 * class comment of a policy says so. Calls that violate this protocol (adding an id twice, using
 * one that was not added) have undefined results.
 */
public interface EvictionPolicy {

  /** {@return the name of the policy as used in the literature, for example {@code "LRU"}} */
  String name();

  /**
   * Records that a request found an entry.
   *
   * @param id the id of a present entry
   */
  void use(int id);

  /**
   * Prepares for a new entry. Called once for each, before room is made for it.
   *
   * @param fingerprint the fingerprint of the new entry's key
   */
  void prepare(long fingerprint);

  /**
   * Chooses an entry to evict and removes it from the policy. Called only if there is one.
   *
   * @return the id of the evicted entry, which may be reused from now on
   */
  int evict();

  /**
   * Adds the new entry that was announced by {@link #prepare}.
   *
   * @param id an unused number, at least 0 and not far above the number of entries, since policies
   *     use it as an array index
   * @param fingerprint the fingerprint of the new entry's key
   * @param weight the weight of the new entry, at least 1 and at most the capacity
   */
  void add(int id, long fingerprint, int weight);

  /**
   * Removes an entry that the owner has removed from the cache. The policy remembers nothing of it.
   *
   * @param id the id of a present entry, which may be reused from now on
   */
  void remove(int id);

  /**
   * Changes the capacity. If the current entries exceed it, the owner calls {@link #evict} until
   * they fit, before any other call. If it evicts an entry that a remapping function owns, it adds
   * that entry again, even beyond the capacity, and evicts it when the function has returned.
   *
   * <p>A policy that divides its capacity adjusts the parts. The default implementation does
   * nothing, for policies that do not depend on the capacity.
   *
   * @param capacity the maximum total weight, at least 0
   */
  default void resize(long capacity) {}

  /** Removes all entries. The policy remembers nothing of them. */
  void clear();
}

package io.ashlar.loadbalancer.policy;

import io.ashlar.loadbalancer.hash.Murmur3;
import java.util.function.IntPredicate;

/**
 * Picks members of one snapshot.
 *
 * <p>Many threads use it concurrently, for every call. So it takes no lock, and {@link #pick()} and
 * {@link #pick(long)} allocate nothing. Implementations are thread-safe.
 */
public interface Picker {
  /** The result if no member can be picked. */
  int NONE = -1;

  /**
   * Picks a member for a call without a key.
   *
   * @return its index in the snapshot, or {@link #NONE}
   */
  int pick();

  /**
   * Picks a member for a call with a key. Policies that ignore keys pick as for any other call.
   *
   * @param hash the key's {@link #hash}
   * @return its index in the snapshot, or {@link #NONE}
   */
  default int pick(long hash) {
    return pick();
  }

  /**
   * Hashes a key for {@link #pick(long)}. Default: {@link Murmur3#hash64(String)}. A policy that
   * must agree with other clients uses their hash function.
   *
   * @param key the key
   * @return its hash
   */
  default long hash(String key) {
    return Murmur3.hash64(key);
  }

  /**
   * Picks a member that is not rejected, usually for a retry on another endpoint. It may take
   * longer than a first pick.
   *
   * @param hash the key's {@link #hash}
   * @param rejected tests whether the member at an index is rejected; its results must not change
   *     during this call
   * @return its index in the snapshot, or {@link #NONE} if all are rejected
   */
  int pick(long hash, IntPredicate rejected);

  /**
   * Describes why a member was picked, for {@link io.ashlar.loadbalancer.LoadBalancer#explain}.
   *
   * @param index the latest result of a pick
   * @return a human-readable phrase
   */
  default String reason(int index) {
    return "chosen by the policy";
  }
}

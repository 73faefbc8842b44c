package io.ashlar.loadbalancer.hash;

import java.util.List;
import java.util.function.IntPredicate;

/**
 * Determines the owner of a key from its hash. Immutable: for other members, create another
 * placement. If members are only temporarily unavailable, exclude them in lookups instead. This
 * moves only their keys and needs no new placement.
 *
 * <p>All bits of a hash must be well mixed, as those of {@link Murmur3#hash64} are.
 *
 * @param <T> type of the members' values
 */
public interface Placement<T> {

  /** {@return the members, in their original order; never empty} */
  List<KeyOwner<T>> members();

  /**
   * Returns the index of a key's owner in {@link #members()}.
   *
   * @param keyHash hash of the key
   * @return from 0 to the number of members minus one
   */
  int ownerIndex(long keyHash);

  /**
   * Returns the index of a key's owner, or of a fallback member if the owner is unavailable. The
   * fallback is deterministic for a given key and set of available members.
   *
   * @param keyHash hash of the key
   * @param available tests whether the member at an index is available; may be called several times
   * @return from 0 to the number of members minus one; -1 if all are unavailable
   */
  int ownerIndex(long keyHash, IntPredicate available);

  /**
   * {@return the owner of a key}
   *
   * @param keyHash hash of the key
   */
  default T owner(long keyHash) {
    return members().get(ownerIndex(keyHash)).value();
  }
}

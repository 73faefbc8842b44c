package io.ashlar.cache.tinylfu;

import org.jspecify.annotations.Nullable;

/**
 * The state that a clock needs for an entry, stored in the entry's own fields: 24 bits of its hash,
 * the number of its recent uses, whether every use has to be reported, and the next node in its
 * queue.
 *
 * <p><b>Concurrency.</b> The hash never changes. The link belongs to the queue and is guarded by
 * the owner's lock. The threads that use an entry count the uses, without any lock: two threads
 * that count at the same time may count only one use, and a concurrent change by the hand may be
 * lost. One use more or less makes no difference. Hash and uses share an int, so a single read
 * answers both "may this be the key?" and "does this use have to be reported?" ({@link
 * #noticesUse}). A lost update never corrupts the hash, because every write contains the same one.
 * It may lose the mark of a watched entry, whose uses are then missing from a sample.
 *
 * <p>A count that has reached its limit is no longer written. So the cache line of an entry that
 * all threads use becomes read-only and stays in every core's cache.
 *
 * @param <N> the type of entry
 */
public abstract class ClockNode<N extends ClockNode<N>> {
  /** The bits of the hash that an entry stores. */
  public static final int HASH_BITS = 0xFFFF_FF00;

  /** The highest count of uses. */
  public static final int MAX_USES = 3;

  /** The bits of {@link #hashAndUses} that hold the use count. */
  private static final int USES = 0x7F;

  /**
   * The bit that marks an entry as <em>watched</em>: its key is in the sample of the {@link
   * WindowSizeTuner}, so every use has to be reported.
   */
  private static final int WATCHED = 0x80;

  private int hashAndUses;

  /** The next newer node in the same queue. */
  @Nullable N link;

  /**
   * Creates a node without uses.
   *
   * @param hash the hash of the key; its upper 24 bits are stored
   */
  protected ClockNode(int hash) {
    hashAndUses = hash & HASH_BITS;
  }

  /**
   * Returns whether this may be the node of a key with the given hash.
   *
   * @param hash the hash of a key
   * @return false if it is certainly the node of another key
   */
  public final boolean hasHash(int hash) {
    return ((hashAndUses ^ hash) & HASH_BITS) == 0;
  }

  /**
   * Returns the hash.
   *
   * @return its upper 24 bits
   */
  public final int hash() {
    return hashAndUses & HASH_BITS;
  }

  /**
   * Returns whether a use has to be reported to the clocks. Any thread may call this, without a
   * lock.
   *
   * @return false if reporting it would change nothing, because the entry is not watched and its
   *     count is at the limit
   */
  public final boolean noticesUse() {
    return (hashAndUses & ~HASH_BITS) != MAX_USES;
  }

  /** Counts a use. Any thread may call this, without a lock. */
  public final void use() {
    int seen = hashAndUses;
    if ((seen & USES) < MAX_USES) {
      hashAndUses = seen + 1;
    }
  }

  /** {@return the number of uses since the hand last reduced it, from 0 to {@link #MAX_USES}} */
  public final int uses() {
    return hashAndUses & USES;
  }

  /** Reuses this node for another key, without uses. It must not be in a queue. */
  final void becomeNodeOf(int hash) {
    hashAndUses = hash & HASH_BITS;
  }

  final void setUses(int uses) {
    hashAndUses = (hashAndUses & ~USES) | uses;
  }

  /** Sets whether every use has to be reported. */
  final void watch(boolean watched) {
    hashAndUses = (hashAndUses & ~WATCHED) | (watched ? WATCHED : 0);
  }

  final boolean isWatched() {
    return (hashAndUses & WATCHED) != 0;
  }

  /**
   * Copies the count of another entry.
   *
   * @param other the entry this one replaces
   */
  public final void inheritUses(N other) {
    setUses(other.uses());
  }

  /**
   * Returns whether the owner has removed the entry. Its place in the queue then counts as empty.
   *
   * @return true permanently after the removal
   */
  protected abstract boolean isGone();

  /** {@return the entry's weight, which must not change, at least 1} */
  protected int weight() {
    return 1;
  }
}

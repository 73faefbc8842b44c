package io.ashlar.storage.lsm;

/**
 * The trade-off between rewriting data, searching many places for a key, and storing obsolete data.
 * It can be changed each time the store is opened. The tree then changes its shape gradually.
 */
public enum CompactionStyle {
  /**
   * Keeps one sorted run per level: the fewest places to search and the least obsolete data, but
   * the most writing. The default.
   */
  LEVELED,

  /** Merges many runs of similar size into one: the least writing, but the most space. */
  SIZE_TIERED
}

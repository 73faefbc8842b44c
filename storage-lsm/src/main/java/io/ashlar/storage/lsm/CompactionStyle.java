package io.ashlar.storage.lsm;

/**
 * Selects the trade-off between write amplification (how often data is rewritten), read
 * amplification (how many tables a lookup searches) and space amplification (how much obsolete data
 * is kept). It can be changed each time the store is opened. The tree then changes its shape
 * gradually.
 */
public enum CompactionStyle {
  /**
   * Keeps one sorted run per level. This gives lower read and space amplification, but higher write
   * amplification. The tables take at most about twice the uncompressed size of the live data. It
   * is the default.
   */
  LEVELED,

  /**
   * Merges runs of similar size into one. This gives lower write amplification, but the tables take
   * up to about four times the uncompressed size of the live data.
   */
  SIZE_TIERED
}

package io.ashlar.storage.log;

/**
 * Specifies which failures a write survives once it has returned. Weaker levels are faster by
 * orders of magnitude.
 */
public enum Durability {
  /**
   * Survives no failure. The write is in memory only, and is lost when the process ends unless the
   * store was flushed or closed before. Suitable for data that can be recomputed, such as a bulk
   * load that ends with a flush.
   */
  NONE,

  /**
   * Survives the end of the process, even by {@code kill -9}, because the operating system has the
   * write. A power loss may remove the newest writes. It always removes a suffix, so the store
   * returns to a state that it once had.
   */
  OS_BUFFERED,

  /**
   * Survives a power loss: the disk has acknowledged the write and all writes before it. This is
   * the default of both stores.
   */
  SYNC
}

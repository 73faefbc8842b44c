package io.ashlar.storage.lsm.spi;

/**
 * Decides during compactions whether to keep an entry, so that old data disappears without being
 * deleted key by key. The filter is called only for values that no snapshot needs. When it is
 * called for a given value is not specified, and the value can be read until then. Called by
 * compaction threads. If the filter throws an exception, the entry is kept.
 */
@FunctionalInterface
public interface CompactionFilter {
  /**
   * {@return whether to keep an entry}
   *
   * @param key the key; must not be retained or modified
   * @param value its newest value; must not be retained or modified
   */
  boolean keep(byte[] key, byte[] value);
}

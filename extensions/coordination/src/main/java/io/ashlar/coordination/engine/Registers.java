package io.ashlar.coordination.engine;

import org.jspecify.annotations.Nullable;

/** Keys with linearizable reads and compare-and-set. Thread-safe. */
public interface Registers {
  /** Returns an entry, or null if there is none. */
  @Nullable Versioned get(String key);

  /**
   * Sets a value if the key has not changed.
   *
   * @param revision the revision of the entry that was read, or 0 if the key must be absent
   */
  boolean compareAndSet(String key, long revision, byte[] value);
}

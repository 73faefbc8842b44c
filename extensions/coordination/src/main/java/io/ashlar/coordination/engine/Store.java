package io.ashlar.coordination.engine;

import java.util.Optional;

/** {@link Registers} that can be watched. Revisions increase monotonically across all keys. */
public interface Store extends Registers {
  /**
   * Sets a value if the key has not changed.
   *
   * @return the new revision, or 0 if the key has changed
   */
  long commit(String key, long revision, byte[] value);

  @Override
  default boolean compareAndSet(String key, long revision, byte[] value) {
    return commit(key, revision, value) != 0;
  }

  /** Returns the states of one key. */
  Feed<Optional<Versioned>> watch(String key);
}

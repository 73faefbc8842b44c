package io.ashlar.coordination.engine;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Registers with transactions, listings and watches. Revisions increase over all keys. */
public interface Store extends Registers {
  /** Returns the entries with a prefix. */
  List<Versioned> list(String prefix);

  /** Returns the keys with a prefix. */
  default List<String> keys(String prefix) {
    return list(prefix).stream().map(Versioned::key).toList();
  }

  /**
   * Does a compare-and-set, and atomically with it further writes and deletions.
   *
   * @return the revision of all written keys, or 0 if the key has changed
   */
  long commit(
      String key, long revision, byte[] value, Map<String, byte[]> puts, List<String> deletes);

  @Override
  default boolean compareAndSet(String key, long revision, byte[] value) {
    return commit(key, revision, value, Map.of(), List.of()) != 0;
  }

  /** Returns the states of one key. */
  Feed<Optional<Versioned>> watch(String key);
}

package io.ashlar.kv;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One page of a scan.
 *
 * @param entries in no meaningful order; may be empty on the last page
 * @param next the cursor of the next page, or empty after the last one. It is URL-safe, and stays
 *     valid in other processes and after restarts and moves
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public record Page<K, V>(List<Map.Entry<K, V>> entries, Optional<String> next) {
  /** Copies the entries. */
  public Page {
    entries = List.copyOf(entries);
  }
}

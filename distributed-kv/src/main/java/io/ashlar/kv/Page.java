package io.ashlar.kv;

import io.ashlar.storage.log.Entries;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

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

  /** Returns the entries of all pages, which are read as an iteration needs them. */
  static <K, V> Entries<K, V> all(Function<String, Page<K, V>> scan) {
    return () ->
        new Iterator<>() {
          private Iterator<Map.Entry<K, V>> page = Collections.emptyIterator();
          private Optional<String> cursor = Optional.of("");

          @Override
          public boolean hasNext() {
            while (!page.hasNext() && cursor.isPresent()) {
              Page<K, V> read = scan.apply(cursor.get());
              page = read.entries.iterator();
              cursor = read.next;
            }
            return page.hasNext();
          }

          @Override
          public Map.Entry<K, V> next() {
            boolean _ = hasNext();
            return page.next();
          }
        };
  }
}

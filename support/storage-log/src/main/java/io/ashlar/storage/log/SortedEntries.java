package io.ashlar.storage.log;

/**
 * The entries of a snapshot or a transaction, in ascending order.
 *
 * <pre>{@code
 * for (var newestFirst : messages.at(snapshot).entriesWithPrefix("ann").descending()) {
 *   show(newestFirst.getValue());
 * }
 * }</pre>
 *
 * <p>Like {@link Entries}, this interface is implemented only by the stores.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface SortedEntries<K, V> extends Entries<K, V> {
  /**
   * {@return the same entries, from the highest key to the lowest} The range still includes its
   * lower bound and excludes its upper bound. The scan is just as lazy as an ascending one, and
   * gives the same guarantees about concurrent writes.
   */
  Entries<K, V> descending();
}

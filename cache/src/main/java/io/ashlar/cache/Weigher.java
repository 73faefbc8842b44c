package io.ashlar.cache;

/**
 * A function that determines how much of {@link CacheBuilder#maximumWeight} an entry takes up.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
@FunctionalInterface
public interface Weigher<K, V> {
  /**
   * Returns the weight of an entry. Called once, when the value is stored, and without any lock.
   *
   * <p>An entry of weight 0 takes up no space, so it is never evicted to make any, and stays until
   * it expires or is invalidated or replaced. The maximum does not limit the number of such
   * entries.
   *
   * @param key the key
   * @param value the value
   * @return the weight in any unit, at least 0
   */
  int weigh(K key, V value);
}

package io.ashlar.cache.redis;

/**
 * Converts keys and values to bytes and back, for a {@link TieredCache}.
 *
 * <p>It must be thread-safe and fast, because the thread that reads the connection calls it too.
 * Processes that share values must be able to read each other's bytes.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public interface CacheCodec<K, V> {

  /**
   * Encodes a key.
   *
   * @param key a key
   * @return the same bytes for equal keys
   */
  byte[] encodeKey(K key);

  /**
   * Decodes a key.
   *
   * @param bytes bytes that {@link #encodeKey} returned earlier
   * @return a key equal to the original
   */
  K decodeKey(byte[] bytes);

  /**
   * Encodes a value.
   *
   * @param value a value
   * @return the bytes to store
   */
  byte[] encodeValue(V value);

  /**
   * Decodes a value.
   *
   * @param bytes bytes that {@link #encodeValue} returned earlier
   * @return a value equivalent to the original
   */
  V decodeValue(byte[] bytes);
}

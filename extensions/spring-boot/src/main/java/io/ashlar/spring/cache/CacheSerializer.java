package io.ashlar.spring.cache;

/**
 * Converts the values of shared caches to bytes and back. Without a bean of this type, Java
 * serialization is used, so values must be {@code Serializable} and Redis must be trusted.
 *
 * <p>Implementations are thread-safe and fast, because they also run in the threads of the Redis
 * client.
 */
public interface CacheSerializer {
  /**
   * {@return the serialized value, which must not be empty}
   *
   * @param cache the name of the cache
   * @param value the value
   */
  byte[] serialize(String cache, Object value);

  /**
   * {@return the deserialized value} If this method throws, for example because another release has
   * written the bytes, the value counts as absent.
   *
   * @param cache the name of the cache
   * @param bytes a result of {@link #serialize}
   */
  Object deserialize(String cache, byte[] bytes);
}

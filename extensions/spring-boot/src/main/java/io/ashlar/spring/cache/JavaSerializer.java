package io.ashlar.spring.cache;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import org.springframework.core.serializer.DefaultDeserializer;
import org.springframework.core.serializer.DefaultSerializer;

/** Java serialization with the application's class loader. */
record JavaSerializer(@Nullable ClassLoader loader) implements CacheSerializer {
  @Override
  public byte[] serialize(String cache, Object value) {
    try {
      return new DefaultSerializer().serializeToByteArray(value);
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "cache "
              + cache
              + " is shared, but cannot serialize a "
              + value.getClass().getName()
              + ": make it Serializable, or declare a CacheSerializer bean",
          e);
    }
  }

  @Override
  public Object deserialize(String cache, byte[] bytes) {
    try {
      return new DefaultDeserializer(loader).deserializeFromByteArray(bytes);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

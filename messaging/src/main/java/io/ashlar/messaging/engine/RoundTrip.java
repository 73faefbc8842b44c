package io.ashlar.messaging.engine;

import io.ashlar.messaging.Serializer;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Serializes values that will be read again, and tries that once for each class. Thread-safe. */
public final class RoundTrip {
  private final Serializer serializer;
  private final Set<Class<?>> readable = ConcurrentHashMap.newKeySet();

  public RoundTrip(Serializer serializer) {
    this.serializer = serializer;
  }

  /** Returns the bytes of a value, or rejects one that could not be read as a type. */
  public byte[] serialize(Object value, Class<?> type) {
    byte[] bytes = serializer.serialize(value);
    if (!readable.contains(value.getClass())) {
      serializer.deserialize(bytes, type);
      readable.add(value.getClass());
    }
    return bytes;
  }
}

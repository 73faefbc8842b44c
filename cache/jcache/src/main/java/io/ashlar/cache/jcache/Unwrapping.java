package io.ashlar.cache.jcache;

/** Implements the standard's {@code unwrap}, which returns one of several objects by its type. */
final class Unwrapping {
  private Unwrapping() {}

  static <T> T to(Class<T> type, Object... candidates) {
    for (Object candidate : candidates) {
      if (type.isInstance(candidate)) {
        return type.cast(candidate);
      }
    }
    throw new IllegalArgumentException("type=" + type.getName() + ", is not a type of this object");
  }
}

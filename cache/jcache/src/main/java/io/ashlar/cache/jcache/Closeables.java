package io.ashlar.cache.jcache;

import java.io.Closeable;
import java.io.IOException;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Closes the objects created from a cache configuration, skipping those that are not closeable. */
final class Closeables {
  private Closeables() {}

  static void of(@Nullable Object... made) {
    CacheException failure = null;
    for (Object closing : made) {
      try {
        if (closing instanceof Closeable closeable) {
          closeable.close();
        }
      } catch (IOException | RuntimeException e) {
        failure = failure == null ? new CacheException("cannot be closed: " + closing, e) : failure;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}

package io.ashlar.cache.jcache;

import java.io.Closeable;
import org.jspecify.annotations.Nullable;

/**
 * Closes the objects created from a cache configuration, skipping those that are not closeable. A
 * failure is logged, so that the remaining objects and caches are still closed.
 */
final class Closeables {
  private Closeables() {}

  static void closeAll(@Nullable Object... objects) {
    for (Object object : objects) {
      try {
        if (object instanceof Closeable closeable) {
          closeable.close();
        }
      } catch (Exception e) {
        System.getLogger(Closeables.class.getName())
            .log(System.Logger.Level.WARNING, "Cannot close " + object, e);
      }
    }
  }
}

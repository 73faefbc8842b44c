package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.lang.ref.WeakReference;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A cache in a long job, and in an application with a class loader of its own. */
class EverydayTroubleTest {
  @Test
  void longLoadReleasesTheValuesThatItRequested() {
    LocalCache<Integer, Object> cache = Cache.builder().maximumSize(10).build();

    cache.get(
        -1,
        report -> {
          WeakReference<Object> first = new WeakReference<>(request(cache, 0));
          cache.invalidate(0);
          for (int key = 1; key < 100; key++) {
            request(cache, key);
          }
          await()
              .until(() -> {
                System.gc();
                return first.get() == null;
              });
          return "done";
        });
  }

  private static Object request(LocalCache<Integer, Object> cache, int key) {
    return cache.async().get(key, any -> CompletableFuture.completedFuture(new Object())).join();
  }

  @Test
  void refreshSeesTheClassesOfTheApplication() {
    LocalCache<String, ClassLoader> cache =
        Cache.builder()
            .maximumSize(10)
            .build(key -> Thread.currentThread().getContextClassLoader());
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    ClassLoader application = new ClassLoader(before) {};
    Thread.currentThread().setContextClassLoader(application);
    try {
      cache.get("key");

      assertThat(cache.refresh("key").join()).isSameAs(application);
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }
}

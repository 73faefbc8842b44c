package io.ashlar.cache;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Writers that wait for one key do not stop the other tasks of their pool. */
class WritersInAPoolTest {
  @Test
  void poolRunsAnotherTaskWhileItsWorkersWaitBehindASlowFunction() {
    Cache<String, Integer> counts = Cache.builder().maximumSize(10).build();
    CompletableFuture<Integer> slowResult = new CompletableFuture<>();
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    Thread.startVirtualThread(() ->
        counts
            .asMap()
            .compute(
                "key",
                (_, _) -> {
                  begun.complete(true);
                  return slowResult.join();
                }));
    begun.join();

    try (ForkJoinPool pool = new ForkJoinPool(2)) {
      AtomicInteger started = new AtomicInteger();
      for (int i = 0; i < 8; i++) {
        pool.execute(() -> {
          started.incrementAndGet();
          counts.asMap().merge("key", 1, Integer::sum);
        });
      }
      try {
        eventually(() -> assertThat(started).hasValue(8));
      } finally {
        slowResult.complete(0);
      }
    }

    assertThat(counts.getIfPresent("key")).isEqualTo(8);
  }
}

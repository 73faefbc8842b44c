package io.ashlar.benchmarks.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class MeasuredLockTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "redisson"})
  void holdersDoNotOverlap(String library) throws IOException {
    assumeTrue(library.equals("ashlar") || RedisServer.missing().isEmpty(), "needs redis-server");
    AtomicInteger count = new AtomicInteger();
    Runnable unsafeIncrement =
        () -> {
          int before = count.get();
          Thread.yield();
          count.set(before + 1);
        };

    try (MeasuredLock lock = MeasuredLock.of(library);
        ExecutorService threads = Executors.newFixedThreadPool(4)) {
      for (int i = 0; i < 40; i++) {
        threads.execute(() -> lock.runLocked(unsafeIncrement));
      }
    }

    assertThat(count).hasValue(40);
  }
}

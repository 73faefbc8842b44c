package io.ashlar.cache;

import static io.ashlar.testkit.Eventually.eventually;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Compiles and runs the snippets of the guide that are too short to show a feature at work. */
class GuideTest {
  @Test
  void expiresByACoarseClock() {
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      // snippet: coarse-clock
      AtomicLong now = new AtomicLong(System.nanoTime());
      var ticking =
          timer.scheduleAtFixedRate(() -> now.set(System.nanoTime()), 10, 10, MILLISECONDS);
      Cache<String, Integer> prices =
          Cache.builder()
              .maximumSize(10_000)
              .expireAfterWrite(Duration.ofMillis(50))
              .ticker(now::get)
              .build();
      // end

      prices.put("tea", 3);

      eventually(() -> assertThat(prices.getIfPresent("tea")).isNull());
      ticking.cancel(false);
    } finally {
      timer.shutdown();
    }
  }
}

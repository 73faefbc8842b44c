package io.ashlar.cache.statistics;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Background;
import io.ashlar.cache.policy.Lru;
import org.junit.jupiter.api.Test;

class MiniatureCachesTest {
  private long requests;
  private Runnable underTheLock = () -> {};
  private final MiniatureCaches miniatures =
      new MiniatureCaches(
          Lru::new,
          100,
          () -> {
            underTheLock.run();
            return requests;
          });

  private void request(int key) {
    requests++;
    miniatures.request(key);
  }

  @Test
  void requestDoesNotWaitForTheLock() {
    underTheLock =
        () ->
            Background.run(
                    () -> {
                      request(1);
                      return true;
                    })
                .result();

    assertThat(miniatures.advice().curve()).allMatch(point -> Double.isNaN(point.hitRate()));
  }

  @Test
  void oldRequestsFadeOut() {
    for (int i = 0; i < 200_000; i++) {
      request(i % 10);
    }
    for (int i = 0; i < 200_000; i++) {
      request(10 + i);
    }

    assertThat(miniatures.advice().curve()).allMatch(point -> point.hitRate() < 0.3);
  }
}

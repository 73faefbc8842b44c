package io.ashlar.cache.tinylfu;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WindowSizeTunerTest {

  /**
   * A table's bucket is the upper bits of the hash. Fails if {@code samples} asks for those: the
   * sample is then all there is in some buckets.
   */
  @Test
  void samplesAllBucketsUniformly() {
    WindowSizeTuner windowTuner = new WindowSizeTuner(4_096, 0.02, 1);
    SplittableRandom random = new SplittableRandom(1);
    int[] sampledByBucket = new int[64];
    int sampled = 0;
    for (int i = 0; i < 1_000_000; i++) {
      int hash = random.nextInt();
      if (windowTuner.samples(hash)) {
        sampledByBucket[hash >>> 26]++;
        sampled++;
      }
    }

    assertThat(sampled).isBetween(1_000_000 / 64 - 1_000, 1_000_000 / 64 + 1_000);
    int evenly = sampled / 64; // 244, and chance moves it by 16
    assertThat(sampledByBucket)
        .satisfies(counts -> {
          for (int count : counts) {
            assertThat(count).isBetween(evenly / 2, 2 * evenly);
          }
        });
  }
}

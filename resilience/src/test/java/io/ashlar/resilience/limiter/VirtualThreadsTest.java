package io.ashlar.resilience.limiter;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Permits;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ten thousand virtual threads wait in one line, in real time, and none holds its carrier. */
class VirtualThreadsTest {
  private static final int THREADS = 10_000;

  @TempDir private Path folder;

  @Test
  void waitingVirtualThreadsDoNotPinTheirCarriers() throws Exception {
    ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    RateLimiter line = RateLimiter.of(Limit.leakyBucket(Rate.perSecond(THREADS), THREADS));
    List<Future<?>> calls = new ArrayList<>();
    // The first one that waits loads classes, which holds a carrier in any thread.
    assertThat(Permits.areTaken(() -> line.acquire(THREADS / 100, Duration.ZERO))).isTrue();
    threads.submit(() -> line.acquire(1, Duration.ofMinutes(1))).get();
    try (Recording recording = new Recording()) {
      recording.enable("jdk.VirtualThreadPinned").withThreshold(Duration.ZERO);
      recording.start();
      long begin = System.nanoTime();

      for (int i = 0; i < THREADS; i++) {
        calls.add(threads.submit(() -> line.acquire(1, Duration.ofMinutes(1))));
      }
      for (Future<?> call : calls) {
        call.get(1, TimeUnit.MINUTES);
      }

      double seconds = (System.nanoTime() - begin) / 1e9;
      threads.shutdown();
      Path file = folder.resolve("pins.jfr");
      recording.dump(file);
      int pins = RecordingFile.readAllEvents(file).size();
      System.out.printf(
          "virtual threads: %,d through a line of %,d a second in %.3f s, %d pins%n",
          THREADS, THREADS, seconds, pins);
      assertThat(pins).isZero();
    }
  }
}

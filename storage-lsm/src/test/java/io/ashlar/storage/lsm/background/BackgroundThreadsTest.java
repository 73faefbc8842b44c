package io.ashlar.storage.lsm.background;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BackgroundThreadsTest {
  @Test
  void repeatingTaskRunsAgainAfterAFailure() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(3);
    try (BackgroundThreads.Lease threads =
        new BackgroundThreads().lease(1, TimeUnit.SECONDS.toNanos(30))) {
      threads.repeat(
          () -> {
            runs.countDown();
            throw new StorageException("no space", null);
          },
          1);

      assertThat(runs.await(30, TimeUnit.SECONDS)).isTrue();
    }
  }
}

package io.ashlar.resilience.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WorkerTaskTest {
  private final AtomicInteger calls = new AtomicInteger();
  private final WorkerTask<Integer> task = new WorkerTask<>(calls::incrementAndGet, result -> {});

  @Test
  void workerThatArrivesJustAfterTheCallerFoundItQueuedMakesNoCall() {
    assertThat(task.withdraw()).isTrue();

    task.run();

    assertThat(task.abandon()).isTrue();
    assertThat(calls).hasValue(0);
  }

  @Test
  void callThatHasRunCannotBeWithdrawn() {
    task.run();

    assertThat(task.withdraw()).isFalse();
  }
}

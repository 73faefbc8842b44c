package io.ashlar.network;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HandshakeExecutorTest {
  @Test
  void overloadDropsTheOldestStepsAndRunsTheNewestFirst() {
    HandshakeExecutor executor = new HandshakeExecutor(Thread::new);
    Semaphore threadsToRelease = new Semaphore(0);
    for (int i = 0; i < HandshakeExecutor.MAX_THREADS; i++) {
      executor.execute(threadsToRelease::acquireUninterruptibly, () -> {});
    }
    List<Integer> run = new CopyOnWriteArrayList<>();
    List<Integer> dropped = new ArrayList<>();

    IntStream.range(0, HandshakeExecutor.MAX_WAITING_STEPS + 3)
        .forEach(step -> executor.execute(() -> run.add(step), () -> dropped.add(step)));
    threadsToRelease.release();

    eventually(() -> assertThat(run).hasSize(HandshakeExecutor.MAX_WAITING_STEPS));
    assertThat(run).isSortedAccordingTo(Comparator.reverseOrder());
    assertThat(dropped).containsExactly(0, 1, 2);
    threadsToRelease.release(HandshakeExecutor.MAX_THREADS);
    executor.close();
  }
}

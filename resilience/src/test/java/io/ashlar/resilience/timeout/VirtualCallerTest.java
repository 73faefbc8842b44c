package io.ashlar.resilience.timeout;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The JDK never preempts a virtual thread, so a limit cannot rely on its virtual caller. */
class VirtualCallerTest {
  private static final Duration LIMIT = Duration.ofMillis(100);

  private final AtomicInteger begun = new AtomicInteger();
  private final AtomicInteger interrupted = new AtomicInteger();

  private boolean computeUntilInterrupted() {
    begun.incrementAndGet();
    Deadline giveUp = Deadline.after(Duration.ofSeconds(20));
    while (!Thread.currentThread().isInterrupted() && !giveUp.hasPassed()) {
      Thread.onSpinWait();
    }
    interrupted.addAndGet(Thread.interrupted() ? 1 : 0);
    return true;
  }

  @Test
  void computationsThatOccupyAllProcessorsAreInterruptedAtTheirLimit() {
    TimeLimiter limiter = TimeLimiter.of(LIMIT);
    List<Future<Boolean>> calls = new ArrayList<>();

    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < Runtime.getRuntime().availableProcessors() + 1; i++) {
        calls.add(callers.submit(() -> limiter.call(this::computeUntilInterrupted)));
      }
    }

    // A call that has found no processor in time never begins, and is rejected.
    assertThat(calls).allMatch(call -> call.state() == Future.State.FAILED);
    long timeouts =
        calls.stream()
            .filter(call -> call.exceptionNow() instanceof TimeLimitExceededException)
            .count();
    assertThat(limiter.exceeded()).isEqualTo(timeouts);
    eventually(() -> assertThat(interrupted).hasValue(begun.get()));
  }

  @Test
  void callOfAVirtualCallerRunsInAVirtualThread() throws Exception {
    TimeLimiter limiter = TimeLimiter.of(Duration.ofMinutes(1));

    try (ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(callers.submit(() -> limiter.call(Thread::currentThread)).get().isVirtual())
          .isTrue();
    }
  }
}

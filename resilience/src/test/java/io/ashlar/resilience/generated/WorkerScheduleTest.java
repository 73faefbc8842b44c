package io.ashlar.resilience.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.CallRejectedException;
import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.Guard;
import io.ashlar.resilience.breaker.CircuitBreaker;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.timeout.TimeLimitExceededException;
import io.ashlar.resilience.timeout.TimeLimiter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Holds the worker thread of a time limiter at each point of a blocking call, while its caller
 * times out or is interrupted. What the caller is told must agree with what the worker does
 * afterwards.
 */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("generated")
class WorkerScheduleTest {
  private static final Duration LIMIT = Duration.ofMillis(2);

  enum Point {
    BEFORE_THE_TASK,
    BEFORE_THE_CALL,
    AFTER_A_VAIN_WAIT,
    IN_THE_CALL,
    AFTER_THE_TASK
  }

  private final AtomicLong nanos = new AtomicLong();
  private final CompletableFuture<Boolean> held = new CompletableFuture<>();
  private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
  private final IOException ownFailure = new IOException("refused");

  /** Has no free permit, and each reading of its ticker uses up a whole limit. */
  private final Bulkhead full =
      Bulkhead.builder(1)
          .maxWait(Duration.ofHours(1))
          .ticker(() -> nanos.addAndGet(LIMIT.toNanos()))
          .build();

  private Point point;
  private Thread worker;
  private volatile boolean hasRun;
  private volatile boolean sawItsLimit;
  private volatile boolean wasInterrupted;
  private volatile boolean keptAnInterrupt;

  static List<Arguments> schedules() {
    List<Arguments> schedules = new ArrayList<>();
    for (Point point : Point.values()) {
      for (boolean handsOver : List.of(false, true)) {
        schedules.add(Arguments.of(point, handsOver, false));
        if (point != Point.AFTER_THE_TASK) {
          schedules.add(Arguments.of(point, handsOver, true));
        }
      }
    }
    return schedules;
  }

  @ParameterizedTest
  @MethodSource("schedules")
  void callerAndWorkerAgree(Point where, boolean handsOver, boolean interrupts) throws Exception {
    point = where;
    full.acquire();
    TimeLimiter limiter =
        TimeLimiter.builder(LIMIT)
            .ticker(nanos::get)
            .executor(task -> {
              startAndHold(task);
              if (interrupts) {
                Thread.currentThread().interrupt();
              }
            })
            .build();
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    CircuitBreaker breaker = CircuitBreaker.ofDefaults("stock");
    Guard guard =
        breaker.around(
            handsOver
                ? bulkhead.withTimeLimit(limiter, Criticality.NORMAL)
                : limiter.around(bulkhead));

    Throwable thrown = catchThrowable(() -> guard.run(this::work));
    boolean hasFlag = Thread.interrupted();
    int permitsMeanwhile = bulkhead.inFlight();
    resumed.complete(true);
    worker.join();

    assertThat(hasFlag).isEqualTo(interrupts);
    assertThat(thrown).isInstanceOf(interrupts ? CallAbandonedException.class : expectedFailure());
    assertThat(hasRun && thrown instanceof CallRejectedException).as("rejected, but ran").isFalse();
    assertThat(hasRun && point == Point.BEFORE_THE_TASK)
        .as("began after its caller left")
        .isFalse();
    boolean timedOut = thrown instanceof TimeLimitExceededException;
    assertThat(limiter.exceeded()).isEqualTo(timedOut ? 1 : 0);
    assertThat(breaker.stats().failed()).isEqualTo(timedOut || ownFailure.equals(thrown) ? 1 : 0);
    boolean wasRunning = point == Point.IN_THE_CALL || point == Point.AFTER_A_VAIN_WAIT;
    assertThat(permitsMeanwhile).isEqualTo(wasRunning ? 1 : 0);
    assertThat(wasInterrupted || !wasRunning).as("a running call is interrupted").isTrue();
    assertThat(bulkhead.inFlight()).isZero();
    assertThat(sawItsLimit).isEqualTo(hasRun);
    assertThat(keptAnInterrupt).isFalse();
  }

  private Class<? extends Exception> expectedFailure() {
    return switch (point) {
      case BEFORE_THE_TASK -> CallRejectedException.class;
      case BEFORE_THE_CALL, IN_THE_CALL -> TimeLimitExceededException.class;
      case AFTER_A_VAIN_WAIT -> CallAbandonedException.class;
      case AFTER_THE_TASK -> IOException.class;
    };
  }

  private void work() throws IOException {
    hasRun = true;
    sawItsLimit = Deadline.current() != null;
    if (point == Point.AFTER_A_VAIN_WAIT) {
      assertThat(catchThrowable(full::acquire)).isInstanceOf(CallRejectedException.class);
      hold(Point.AFTER_A_VAIN_WAIT);
    }
    hold(Point.IN_THE_CALL);
    wasInterrupted = Thread.currentThread().isInterrupted();
    throw ownFailure;
  }

  private void startAndHold(Runnable task) {
    worker =
        new Thread() {
          @Override
          public void run() {
            hold(Point.BEFORE_THE_TASK);
            task.run();
            keptAnInterrupt = isInterrupted();
            hold(Point.AFTER_THE_TASK);
          }

          /** Called when the worker takes on the context of its caller. */
          @Override
          public void setContextClassLoader(ClassLoader loader) {
            hold(Point.BEFORE_THE_CALL);
          }
        };
    worker.start();
    held.join();
  }

  private void hold(Point reached) {
    if (reached == point) {
      held.complete(true);
      resumed.join();
    }
  }
}

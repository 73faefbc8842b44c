package io.ashlar.benchmarks.harness.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class LoopsTest {
  private final AtomicInteger calls = new AtomicInteger();

  /** Responds in another thread. */
  private Runnable echo(ClosedLoop loop) {
    return () -> {
      calls.incrementAndGet();
      Object unused = CompletableFuture.runAsync(() -> loop.completed(32, 32));
    };
  }

  @Test
  void closedLoopMakesExactlyTheRequestedCalls() {
    ClosedLoop.run(this::echo, 8, 100);

    assertThat(calls).hasValue(100);
  }

  @Test
  void closedLoopMakesItsFirstCallsEvenIfItHasNoTime() {
    assertThat(ClosedLoop.rate(this::echo, 8, Duration.ZERO)).isPositive();
    assertThat(calls).hasValue(8);
  }

  @Test
  void closedLoopRecordsOneLatencyPerCall() {
    Histogram latencies = ClosedLoop.latencies(this::echo, Duration.ofMillis(20));

    assertThat(latencies.getTotalCount()).isPositive().isEqualTo(calls.get());
  }

  @Test
  void closedLoopFailsOnAWrongResponse() {
    assertThatThrownBy(() -> ClosedLoop.run(loop -> () -> loop.completed(7, 32), 1, 10))
        .hasRootCauseMessage("a response has size 7 instead of 32");
  }

  @Test
  void openLoopKeepsItsScheduleHoweverLongCallsTake() {
    List<Long> dues = new ArrayList<>();

    new OpenLoop(1_000, LockSupport::parkNanos)
        .run(
            count -> count < 4,
            due -> {
              assertThat(System.nanoTime() - due).isNotNegative();
              dues.add(due);
              LockSupport.parkNanos(dues.size() == 2 ? 5_000_000 : 0);
            });

    assertThat(dues)
        .map(due -> due - dues.get(0))
        .containsExactly(0L, 1_000_000L, 2_000_000L, 3_000_000L);
  }

  /** A closed loop would never start the second call. */
  @Test
  void openLoopCountsAStallForEachCallThatItDelays() {
    CompletableFuture<Void> stall = new CompletableFuture<>();

    Histogram latencies =
        new OpenLoop(100, LockSupport::parkNanos)
            .latencies(
                count -> count < 3,
                () -> {
                  if (calls.incrementAndGet() == 3) {
                    stall.complete(null);
                  }
                  return stall;
                });

    assertThat(latencies.getTotalCount()).isEqualTo(3);
    assertThat(latencies.getValueAtPercentile(50)).isGreaterThanOrEqualTo(10_000_000);
    assertThat(latencies.getMaxValue()).isGreaterThanOrEqualTo(20_000_000);
  }

  @Test
  void openLoopEndsAtAFailure() {
    OpenLoop loop = new OpenLoop(1_000, LockSupport::parkNanos);
    var failure = CompletableFuture.failedFuture(new IllegalStateException("no leader"));

    assertThatThrownBy(() -> loop.latencies(count -> true, () -> failure))
        .hasRootCauseMessage("no leader");
  }
}

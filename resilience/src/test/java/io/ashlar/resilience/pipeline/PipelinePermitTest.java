package io.ashlar.resilience.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Deadline;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.bulkhead.Criticality;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How long a pipeline waits for a bulkhead permit, and how long it holds one. */
@Tag("jdk")
class PipelinePermitTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private final AtomicInteger calls = new AtomicInteger();

  @Test
  void waitsForAPermitNoLongerThanItsDeadline() throws Exception {
    AtomicLong nanos = new AtomicLong();
    Bulkhead shedder =
        Bulkhead.builder(1)
            .targetDelay(Duration.ofMillis(5))
            .queue(1)
            .maxWait(HOUR)
            .ticker(nanos::get)
            .build();
    Pipeline pipeline =
        Pipeline.builder().bulkhead(shedder, Criticality.CRITICAL).ticker(nanos::get).build();
    shedder.tryAcquire();
    CompletableFuture<Integer> patient =
        pipeline.callAsync(() -> CompletableFuture.completedFuture(calls.incrementAndGet()));
    assertThat(patient).isNotDone();

    shedder.release();

    assertThat(patient.get()).isEqualTo(1);
    assertThat(shedder.inFlight()).isZero();
    shedder.tryAcquire();
    Deadline over = Deadline.after(HOUR, nanos::get);
    nanos.addAndGet(HOUR.toNanos());
    assertThatThrownBy(() -> over.call(() -> pipeline.call(calls::incrementAndGet)))
        .isInstanceOf(BulkheadFullException.class);
    shedder.release();
    assertThat(pipeline.call(calls::incrementAndGet)).isEqualTo(2);
  }

  @Test
  void holdsABulkheadPermitUntilTheFutureCompletes() {
    Bulkhead bulkhead = Bulkhead.builder(3).build();
    Pipeline pipeline = Pipeline.builder().bulkhead(bulkhead).build();
    CompletableFuture<Integer> users = new CompletableFuture<>();

    CompletableFuture<Integer> future = pipeline.callAsync(() -> users);
    assertThat(bulkhead.inFlight()).isEqualTo(1);
    while (bulkhead.tryAcquire()) {
      calls.incrementAndGet();
    }
    assertThatThrownBy(() -> pipeline.call(() -> 1)).isInstanceOf(BulkheadFullException.class);
    assertThatThrownBy(() -> pipeline.callAsync(() -> users).join())
        .hasCauseInstanceOf(BulkheadFullException.class);
    users.complete(7);

    assertThat(future).isCompletedWithValue(7);
    assertThat(bulkhead.inFlight()).isEqualTo(calls.get());
  }

  @Test
  void rejectsADeadlineThatIsOutOfRange() {
    for (Duration limit : List.of(Duration.ofNanos(-1), Duration.ZERO, Duration.ofDays(100_000))) {
      assertThatThrownBy(() -> Pipeline.builder().deadline(limit))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("limit=" + limit);
    }
  }
}

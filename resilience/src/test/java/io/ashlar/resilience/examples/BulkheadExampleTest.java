package io.ashlar.resilience.examples;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.netflix.concurrency.limits.limit.AIMDLimit;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.BulkheadFullException;
import io.ashlar.resilience.bulkhead.Criticality;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** A bulkhead in front of a server, and one whose limit adapts to its service. */
class BulkheadExampleTest {
  @Test
  void fullQueueShedsTheLeastImportantCall() {
    Bulkhead door = Bulkhead.builder(1).queue(1).maxWait(Duration.ofMinutes(1)).build();
    CompletableFuture<String> running = new CompletableFuture<>();
    door.callAsync(() -> running);
    CompletableFuture<String> advertisement =
        door.forCriticality(Criticality.SHEDDABLE).callAsync(() -> completedFuture("shown"));

    CompletableFuture<String> payment =
        door.forCriticality(Criticality.CRITICAL).callAsync(() -> completedFuture("paid"));
    running.complete("done");

    assertThatThrownBy(advertisement::join).hasCauseInstanceOf(BulkheadFullException.class);
    assertThat(payment.join()).isEqualTo("paid");
  }

  /** Netflix's {@code concurrency-limits-core} finds the limit, and the bulkhead enforces it. */
  @Test
  void followsAnAdaptiveLimit() {
    AIMDLimit limit = AIMDLimit.newBuilder().initialLimit(20).minLimit(1).backoffRatio(0.5).build();
    Bulkhead bulkhead = Bulkhead.builder(limit.getLimit()).build();
    limit.notifyOnChange(bulkhead::setLimit);

    assertThatThrownBy(() ->
            bulkhead.run(() -> {
              long start = System.nanoTime();
              boolean timedOut = false;
              try {
                queryOverloadedService();
              } catch (TimeoutException e) {
                timedOut = true;
                throw e;
              } finally {
                limit.onSample(start, System.nanoTime() - start, bulkhead.inFlight(), timedOut);
              }
            }))
        .isInstanceOf(TimeoutException.class);

    assertThat(bulkhead.limit()).isEqualTo(10);
  }

  private static void queryOverloadedService() throws TimeoutException {
    throw new TimeoutException();
  }
}

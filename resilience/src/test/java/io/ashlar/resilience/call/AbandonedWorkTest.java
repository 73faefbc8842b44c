package io.ashlar.resilience.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.resilience.Background;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AbandonedWorkTest {
  private static final int CALLS = 10_000;

  /** Red when guards create an object for each call while any work was left behind anywhere. */
  @Test
  void causesNoAllocationInOtherThreads() {
    CompletableFuture<Integer> hangs = new CompletableFuture<>();
    Background.run(
            () -> {
              AbandonedWork.add(hangs);
              return true;
            })
        .result();
    Bulkhead bulkhead = Bulkhead.builder(1).build();
    Call<Integer, RuntimeException> call = () -> 1;
    bulkhead.call(call); // loads classes
    ThreadMXBean memory = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long thread = Thread.currentThread().getId();

    long before = memory.getThreadAllocatedBytes(thread);
    for (int i = 0; i < CALLS; i++) {
      bulkhead.call(call);
    }
    long allocated = memory.getThreadAllocatedBytes(thread) - before;

    hangs.complete(1);
    assertThat(allocated).as("bytes for %d calls", CALLS).isLessThan(CALLS);
  }

  /** During an outage, each abandoned call is still running when the next one is abandoned. */
  @Test
  void forgetsEndedWorkBehindRunningWork() {
    AtomicInteger visits = new AtomicInteger();
    CompletableFuture<Integer> first =
        new CompletableFuture<>() {
          @Override
          public boolean isDone() {
            visits.incrementAndGet();
            return super.isDone();
          }
        };
    CompletableFuture<Integer> second = new CompletableFuture<>();
    CompletableFuture<Integer> third = new CompletableFuture<>();
    AbandonedWork.add(first);
    AbandonedWork.add(second);
    first.complete(1);
    AbandonedWork.add(third);
    second.complete(2);
    third.complete(3);
    visits.set(0);

    AbandonedWork.after(0, () -> {});

    assertThat(visits).hasValue(0);
  }
}

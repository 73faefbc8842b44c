package io.ashlar.resilience.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ashlar.resilience.Background;
import io.ashlar.resilience.Call;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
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
}

package io.ashlar.testkit.steady;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SteadyStateTest {
  @TempDir Path directory;

  @Test
  void acceptsUsageThatRisesAndFalls() throws Exception {
    List<byte[]> buffered = new ArrayList<>();

    SteadyState.ofProcess(1 << 20)
        .verify(round -> {
          if (round % 3 == 0) {
            buffered.clear();
          }
          buffered.add(new byte[2 << 20]);
        });
  }

  @Test
  void namesEachResourceThatLeaks() {
    List<byte[]> leaked = new ArrayList<>();
    ExecutorService threads = Executors.newFixedThreadPool(2 * SteadyState.ROUNDS);
    SteadyState check =
        SteadyState.ofProcess(1 << 20)
            .gauge("disk bytes", () -> ResourceUsage.diskBytes(directory), 100)
            .gauge("meters", () -> 7, 0);

    Throwable failure =
        catchThrowable(() ->
            check.verify(round -> {
              leaked.add(new byte[1 << 20]);
              threads.invokeAll(List.of(() -> 1, () -> 2));
              Files.write(
                  Files.createDirectory(directory.resolve("d" + round)).resolve("file"),
                  new byte[10]);
            }));
    threads.shutdown();

    assertThat(failure)
        .isInstanceOf(AssertionError.class)
        .hasMessageContainingAll("retained heap bytes", "threads", "disk bytes: 80 early, 320 late")
        .hasMessageNotContaining("meters");
  }

  @Test
  void deletedFileTakesNoSpace() {
    assertThat(ResourceUsage.diskBytes(directory.resolve("deleted"))).isZero();
  }

  @Test
  void idleSchedulerRunsAVirtualThread() {
    VirtualThreads.assertSchedulable();
  }

  @Test
  void aGaugeReplacesAnEarlierOneOfTheSameName() throws Exception {
    AtomicLong replacedReads = new AtomicLong();
    AtomicLong reads = new AtomicLong();

    SteadyState.ofProcess(Long.MAX_VALUE)
        .gauge("reads", replacedReads::incrementAndGet, 0)
        .gauge("reads", reads::incrementAndGet, SteadyState.ROUNDS)
        .verify(round -> {});

    assertThat(replacedReads).hasValue(0);
    assertThat(reads).hasPositiveValue();
  }
}

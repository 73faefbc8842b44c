package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Many writers of one key. */
class WriterQueueTest {
  private final Cache<String, Integer> cache = Cache.builder().maximumSize(10).build();

  /** The end of each function once woke all writers, so each of them parked a hundred times. */
  @Test
  void eachWriterParksOnlyAFewTimes() {
    int writers = 200;
    Semaphore turns = new Semaphore(0);
    LongAdder parks = new LongAdder();
    List<Caller<Integer>> callers = new ArrayList<>();
    for (int i = 0; i < writers; i++) {
      callers.add(
          Caller.start(() -> {
            long before = parksOfThisThread();
            Integer count =
                cache
                    .asMap()
                    .compute(
                        "tea",
                        (key, old) -> {
                          turns.acquireUninterruptibly();
                          return old == null ? 1 : old + 1;
                        });
            parks.add(parksOfThisThread() - before);
            return count;
          }));
    }

    for (int i = 1; i <= writers; i++) {
      Integer count = i;
      callers.forEach(caller -> Caller.awaitIdle(caller.thread()));
      turns.release();
      Caller.await("a writer ends", () -> count.equals(cache.getIfPresent("tea")));
    }

    assertThat(callers).map(Caller::join).doesNotHaveDuplicates();
    assertThat(parks.sum() / writers).isLessThan(12);
  }

  private static long parksOfThisThread() {
    return ManagementFactory.getThreadMXBean()
        .getThreadInfo(Thread.currentThread().threadId())
        .getWaitedCount();
  }

  /** The writer that owns "b" began to wait for an earlier owner of "a", which was in no cycle. */
  @Test
  void detectsACycleThroughAWriterThatStillQueuesAfterTheOwnerHasChanged() {
    CompletableFuture<Integer> first = new CompletableFuture<>();
    AtomicBoolean isFirstSuccessor = new AtomicBoolean(true);
    List<Caller<Integer>> callers = new ArrayList<>();
    callers.add(write("a", first::join));
    for (int i = 0; i < 50; i++) {
      callers.add(write("a", () -> isFirstSuccessor.getAndSet(false) ? increment("b") : 1));
    }
    callers.add(write("b", () -> increment("a")));

    first.complete(1);

    assertThat(callers).map(Caller::join).containsOnlyOnce(-1);
  }

  private Caller<Integer> write(String key, Supplier<Integer> value) {
    return Caller.start(() -> cache.asMap().compute(key, (same, old) -> value.get()));
  }

  /** Returns -1 if the write would deadlock. */
  private int increment(String key) {
    try {
      return Math.abs(cache.asMap().merge(key, 1, Integer::sum));
    } catch (RecursiveLoadException e) {
      return -1;
    }
  }
}

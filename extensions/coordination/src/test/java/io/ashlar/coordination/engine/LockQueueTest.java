package io.ashlar.coordination.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.coordination.BackendUnavailableException;
import io.ashlar.coordination.CoordinationOptions;
import io.ashlar.resilience.concurrent.Waits;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts the requests of many threads to a backend in which the lock is always taken. */
@Timeout(120)
class LockQueueTest {
  private final Scope scope =
      new Scope(CoordinationOptions.ofDefaults().withTimeout(Duration.ofHours(1)), "test");
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger requests = new AtomicInteger();
  private final CompletableFuture<LockBackend.Grant> response = new CompletableFuture<>();

  @AfterEach
  void stop() {
    response.complete(null);
    scope.close();
    threads.shutdown();
  }

  private long waiters() {
    return scope.describe().lines().filter(line -> line.contains("waits for")).count();
  }

  private List<Future<LockBackend.Grant>> start(int count, LockQueue queue, long waitNanos) {
    long expected = waiters() + count;
    var callers =
        Stream.generate(() -> threads.submit(() -> queue.await(waitNanos))).limit(count).toList();
    await().atMost(Duration.ofMinutes(1)).until(() -> requests.get() > 0 && waiters() == expected);
    return callers;
  }

  @Test
  void waitingThreadsShareOneRequest() {
    LockQueue queue =
        new LockQueue(
            scope,
            (name, waitNanos) -> {
              if (waitNanos == 0) {
                return null;
              }
              requests.incrementAndGet();
              return response.join();
            },
            "report");

    start(100, queue, TimeUnit.HOURS.toNanos(1));

    assertThat(queue.await(1_000_000)).as("a short wait ends in the queue").isNull();
    assertThat(requests).hasValue(1);
  }

  /** The first probe may have found a holder that was gone when the other threads arrived. */
  @Test
  void threadsThatDoNotWaitShareTheNextProbe() throws Exception {
    LockQueue queue =
        new LockQueue(
            scope,
            (name, waitNanos) -> {
              requests.incrementAndGet();
              return response.join();
            },
            "report");
    start(1, queue, 0);
    var callers = start(100, queue, 0);

    response.complete(null);

    for (var caller : callers) {
      assertThat(caller.get()).isNull();
    }
    assertThat(requests).hasValue(2);
  }

  @Test
  void queuedThreadDoesNotMistakeAnOutageForAnotherHolder() {
    LockQueue queue =
        new LockQueue(
            scope,
            (name, waitNanos) -> {
              requests.incrementAndGet();
              throw new BackendUnavailableException("no leader", null);
            },
            "report");
    start(1, queue, Long.MAX_VALUE);

    assertThatThrownBy(() -> queue.await(1_000_000)).hasMessageContaining("no leader");
  }

  @Test
  void requestWhoseResponseWasLostIsNotReportedAsAnotherHolder() {
    LockQueue queue =
        new LockQueue(
            scope,
            (name, waitNanos) -> {
              if (requests.incrementAndGet() == 1) {
                throw new BackendUnavailableException("no response", null);
              }
              return null;
            },
            "report");

    assertThatThrownBy(() -> queue.await(50_000_000)).hasMessageContaining("no response");
  }

  /** Raft keeps a timer, and with it the request, until the end of every limited wait. */
  @Test
  void unlimitedWaitReachesTheBackendAsUnlimited() {
    LockQueue queue =
        new LockQueue(
            scope,
            (name, waitNanos) -> {
              throw new IllegalStateException(Long.toString(waitNanos));
            },
            "report");

    assertThatThrownBy(() -> queue.await(Long.MAX_VALUE))
        .hasMessage(Long.toString(Waits.UNLIMITED));
  }
}

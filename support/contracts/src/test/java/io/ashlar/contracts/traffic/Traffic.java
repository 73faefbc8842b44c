package io.ashlar.contracts.traffic;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends 300 calls a second to a dependency before, during and after a fault, with real threads.
 * Half of the callers block. Of the others, every fourth calls again from its callback.
 *
 * <p>These tests assert elapsed time, so they have wide margins and belong to the soak tier. They
 * are in this module because it sees all others. Each run prints its results.
 */
final class Traffic {
  /** How long a caller waits for one attempt. */
  static final Duration TIMEOUT = Duration.ofMillis(500);

  private static final int CALLS_PER_SECOND = 300;

  /** A way of calling a dependency, together with that dependency. */
  interface Subject extends AutoCloseable {
    void call() throws Exception;

    CompletableFuture<?> callAsync();

    void begin(Fault fault) throws Exception;

    void heal() throws Exception;

    /** Returns the time after which a call must have ended, with all of its attempts. */
    Duration deadline();

    /** Returns the number of permits, leases and calls that are in use, by their kind. */
    Map<String, Integer> held();

    @Override
    void close() throws IOException;
  }

  private enum Phase {
    HEALTHY(2),
    FAULTY(5),
    RECOVERING(4),
    RECOVERED(2);

    final int seconds;

    Phase(int seconds) {
      this.seconds = seconds;
    }
  }

  private record Result(Phase phase, boolean hasFailed, long nanos) {}

  private final Subject subject;
  private final Queue<Result> results = new ConcurrentLinkedQueue<>();
  private final AtomicInteger started = new AtomicInteger();
  private final ExecutorService callers = Executors.newCachedThreadPool();
  private volatile Phase phase = Phase.HEALTHY;

  private Traffic(Subject subject) {
    this.subject = subject;
  }

  /**
   * Runs one fault, and checks the calls and what they have left behind.
   *
   * @param maxFailed the share of the calls during the fault that may fail
   */
  static void check(Subject subject, Fault fault, double maxFailed) throws Exception {
    try (subject) {
      Traffic traffic = new Traffic(subject);
      traffic.send(fault);
      traffic.check(fault, maxFailed);
    }
  }

  private void send(Fault fault) throws Exception {
    ScheduledExecutorService pacer = Executors.newSingleThreadScheduledExecutor();
    try {
      pacer.scheduleAtFixedRate(
          this::startCall, 0, 1_000_000 / CALLS_PER_SECOND, TimeUnit.MICROSECONDS);
      for (Phase next : Phase.values()) {
        phase = next;
        if (next == Phase.FAULTY) {
          subject.begin(fault);
        } else if (next == Phase.RECOVERING) {
          subject.heal();
        }
        pacer.schedule(() -> {}, next.seconds, TimeUnit.SECONDS).get();
      }
    } finally {
      pacer.shutdown();
      assertThat(pacer.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
      callers.shutdown();
    }
    eventually(
        () -> assertThat(results.size()).as("calls that have ended").isEqualTo(started.get()));
  }

  private enum Style {
    @Weight(4)
    BLOCKING,
    ASYNC_AND_AGAIN_IN_THE_CALLBACK,
    @Weight(3)
    ASYNC
  }

  private void startCall() {
    started.incrementAndGet();
    switch (Choices.sample(ThreadLocalRandom.current(), Style.class)) {
      case BLOCKING -> callers.execute(this::callBlocking);
      case ASYNC_AND_AGAIN_IN_THE_CALLBACK -> callAsync(true);
      case ASYNC -> callAsync(false);
    }
  }

  private void callBlocking() {
    Phase began = phase;
    long start = System.nanoTime();
    boolean hasFailed = false;
    try {
      subject.call();
    } catch (Exception e) {
      hasFailed = true;
    }
    results.add(new Result(began, hasFailed, System.nanoTime() - start));
  }

  private void callAsync(boolean callsAgain) {
    Phase began = phase;
    long start = System.nanoTime();
    subject
        .callAsync()
        .whenComplete((value, failure) -> {
          Result result = new Result(began, failure != null, System.nanoTime() - start);
          if (callsAgain) {
            started.incrementAndGet();
            callAsync(false);
          }
          results.add(result);
        });
  }

  private void check(Fault fault, double maxFailed) {
    long[] lateMillis =
        results.stream()
            .filter(result -> result.phase != Phase.HEALTHY) // The JVM is cold at first.
            .mapToLong(
                result -> Math.max(0, result.nanos - subject.deadline().toNanos()) / 1_000_000)
            .sorted()
            .toArray();
    eventually(() ->
        assertThat(subject.held())
            .allSatisfy((kind, count) -> assertThat(count).as(kind).isZero()));
    System.out.printf(
        Locale.ROOT,
        "| %s | %s | %.1f %% | %d ms | %.1f %% | %s |%n",
        subject,
        fault,
        100 * failedShare(Phase.FAULTY),
        lateMillis[lateMillis.length - 1],
        100 * failedShare(Phase.RECOVERED),
        subject.held());

    assertThat(failedShare(Phase.FAULTY))
        .as("failed during the fault")
        .isLessThanOrEqualTo(maxFailed);
    assertThat(failedShare(Phase.RECOVERED)).as("failed after the recovery").isLessThan(0.01);
    assertThat(lateMillis[lateMillis.length * 99 / 100])
        .as("milliseconds after the deadline, 99th percentile")
        .isLessThan(200);
  }

  private double failedShare(Phase during) {
    return results.stream()
        .filter(result -> result.phase == during)
        .mapToDouble(result -> result.hasFailed ? 1 : 0)
        .average()
        .orElseThrow();
  }

  /** Returns a future that completes when a slow server would respond. */
  static CompletableFuture<Integer> slowly() {
    return new CompletableFuture<Integer>()
        .completeOnTimeout(1, TIMEOUT.toMillis() / 2, TimeUnit.MILLISECONDS);
  }
}

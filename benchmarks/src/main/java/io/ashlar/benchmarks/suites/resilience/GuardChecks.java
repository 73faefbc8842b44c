package io.ashlar.benchmarks.suites.resilience;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The rules for mechanisms, each checked with a new one. */
final class GuardChecks {
  private static final String RESULT = "result";
  private static final int CALLS = 2 * Settings.WINDOW_CALLS;
  private static final int BAD_PERCENT_BELOW = 40;
  private static final long LIMIT_MILLIS = 20_000;
  private static final long LOOK_MILLIS = 10;

  private final String adapter;

  GuardChecks(String adapter) {
    this.adapter = adapter;
  }

  /** A failure of the guarded call. */
  private static final class Broken extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  /** The guarded call, which counts how often it is made. */
  private static final class Body implements Supplier<String> {
    final AtomicInteger made = new AtomicInteger();
    Supplier<String> behaviour = () -> RESULT;

    @Override
    public String get() {
      made.incrementAndGet();
      return behaviour.get();
    }

    void fail() {
      behaviour =
          () -> {
            throw new Broken();
          };
    }

    void failFirst(int times) {
      int before = made.get();
      behaviour =
          () -> {
            if (made.get() - before <= times) {
              throw new Broken();
            }
            return RESULT;
          };
    }
  }

  private Supplier<String> around(Body body) {
    return Guard.named(adapter).around(body).call();
  }

  void passesResultsAndFailures() {
    Body body = new Body();
    Supplier<String> call = around(body);

    require("the result reaches the caller", RESULT, call.get());
    require("a call is made once", 1, body.made.get());
    body.fail();
    require("the failure reaches the caller", Broken.class, failure(call));
  }

  void staysClosedBelowTheThreshold() {
    Body body = new Body();
    Supplier<String> call = around(body);
    make(Settings.WINDOW_CALLS - BAD_PERCENT_BELOW, call);
    body.fail();
    make(BAD_PERCENT_BELOW, call);
    body.behaviour = () -> RESULT;

    require("a circuit of few failures is closed", null, failure(call));
  }

  void opensAtTheThreshold() {
    Body body = new Body();
    Supplier<String> call = around(body);
    make(Settings.WINDOW_CALLS - BAD_PERCENT_BELOW, call);
    body.fail();
    make(CALLS, call);

    requireRejection("a circuit of many failures is open", body, call);
  }

  void opensWhenCallsAreSlow() {
    Body body = new Body();
    Supplier<String> call = around(body);
    make(Settings.WINDOW_CALLS, call);
    require("a circuit of quick calls is closed", null, failure(call));
    body.behaviour = GuardChecks::slowly;
    make(CALLS, call);

    requireRejection("a circuit of slow calls is open", body, call);
  }

  private static String slowly() {
    long end = System.nanoTime() + 2 * Settings.SLOW.toNanos();
    while (System.nanoTime() - end < 0) {
      Thread.onSpinWait();
    }
    return RESULT;
  }

  void makesNoCall() {
    Body body = new Body();
    Supplier<String> call = around(body);

    for (int i = 0; i < CALLS; i++) {
      requireRejection("an open circuit rejects", body, call);
    }
  }

  void makesSoManyAttempts() {
    Body body = new Body();
    Supplier<String> call = around(body);

    body.failFirst(Settings.ATTEMPTS - 1);
    require("the last attempt counts", null, failure(call));
    body.failFirst(Settings.ATTEMPTS);
    require("there is no further attempt", Broken.class, failure(call));
    require("attempts of two calls", 2 * Settings.ATTEMPTS, body.made.get());
  }

  /**
   * Checks that permits return when calls end. It does not check permits after a rejection:
   * Failsafe's executor loses one with each rejection, but in these cases the bulkheads are never
   * full.
   */
  void letsInSoManyAtOnce() {
    Body body = new Body();
    Supplier<String> call = around(body);
    ExecutorService threads = Executors.newCachedThreadPool();
    try {
      fill(body, call, threads, () -> {});
      fill(body, call, threads, () -> requireFull(body, call));
    } finally {
      threads.shutdownNow();
    }
  }

  private void fill(Body body, Supplier<String> call, ExecutorService threads, Runnable whenFull) {
    CountDownLatch inside = new CountDownLatch(Settings.PLACES);
    CountDownLatch leave = new CountDownLatch(1);
    body.behaviour =
        () -> {
          inside.countDown();
          await(leave, LIMIT_MILLIS);
          return RESULT;
        };
    List<Future<String>> calls = new ArrayList<>();
    for (int i = 0; i < Settings.PLACES; i++) {
      calls.add(threads.submit(call::get));
    }
    require("as many as there are places are let in", true, areAllLetIn(inside, calls));
    whenFull.run();
    leave.countDown();
    calls.forEach(ended -> require("who was let in is served", RESULT, result(ended)));
  }

  /**
   * Makes one more call. If it is admitted, it returns immediately instead of waiting for its end.
   */
  private void requireFull(Body body, Supplier<String> call) {
    body.behaviour = () -> RESULT;
    requireRejection("one more is rejected", body, call);
  }

  /**
   * Returns whether all calls have begun; false as soon as one has ended, because admitted calls
   * wait until they are released.
   */
  private static boolean areAllLetIn(CountDownLatch inside, List<Future<String>> calls) {
    while (!await(inside, LOOK_MILLIS)) {
      if (calls.stream().anyMatch(Future::isDone)) {
        return false;
      }
    }
    return true;
  }

  private static boolean await(CountDownLatch latch, long millis) {
    try {
      return latch.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static @Nullable String result(Future<String> call) {
    try {
      return call.get(LIMIT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return null;
    } catch (ExecutionException | TimeoutException e) {
      return e.toString();
    }
  }

  private void requireRejection(String rule, Body body, Supplier<String> call) {
    int before = body.made.get();
    Class<?> rejection = failure(call);
    require(rule, true, rejection != null && rejection != Broken.class);
    require(rule + ", its call is not made", before, body.made.get());
  }

  /** Makes calls and ignores their outcomes. */
  private static void make(int calls, Supplier<String> call) {
    for (int i = 0; i < calls; i++) {
      failure(call);
    }
  }

  private static @Nullable Class<?> failure(Supplier<String> call) {
    try {
      String unused = call.get();
      return null;
    } catch (RuntimeException failure) {
      return failure.getClass();
    }
  }

  private void require(String rule, @Nullable Object expected, @Nullable Object actual) {
    if (!Objects.equals(expected, actual)) {
      throw new AssertionError(
          adapter + ": " + rule + ": expected " + expected + ", was " + actual);
    }
  }
}

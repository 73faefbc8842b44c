package io.ashlar.conventions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.conventions.BlockingCall.Waiting;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules of {@code docs/threads.md} for blocking calls.
 *
 * <p>{@code AnyThreadContractTest} in {@code support/contracts} applies them to most libraries. A
 * module that needs its own library versions or test fixtures has a test of the same name.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class AnyThreadContract {
  private static final ThreadLocal<Boolean> IS_IN_A_CALL = ThreadLocal.withInitial(() -> false);

  /** {@return the calls to check} */
  protected abstract Stream<BlockingCall> calls();

  Stream<BlockingCall> thatCanHang() {
    return calls().filter(call -> call.waiting() != Waiting.NOWHERE);
  }

  Stream<BlockingCall> thatWaitInAshlar() {
    return calls().filter(call -> call.waiting() == Waiting.IN_ASHLAR);
  }

  /** The tasks are forked by a worker, so that they wait in that worker's own queue. */
  @ParameterizedTest
  @MethodSource("calls")
  void callInTheCommonPoolRunsNoOtherTask(BlockingCall call, @TempDir Path directory)
      throws Exception {
    AtomicInteger nested = new AtomicInteger();
    try (Subject subject = call.open(directory)) {
      IntConsumer task =
          key -> {
            boolean wasInACall = IS_IN_A_CALL.get();
            nested.addAndGet(wasInACall ? 1 : 0);
            IS_IN_A_CALL.set(true);
            try {
              Subject.unchecked(() -> subject.call.accept(key));
            } finally {
              IS_IN_A_CALL.set(wasInACall);
            }
          };

      CompletableFuture.completedFuture(40)
          .thenComposeAsync(count ->
              CompletableFuture.allOf(
                  IntStream.range(0, count)
                      .mapToObj(key -> CompletableFuture.runAsync(() -> task.accept(key)))
                      .toArray(CompletableFuture<?>[]::new)))
          .get(2, TimeUnit.MINUTES);
    }

    assertThat(nested).hasValue(0);
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("thatWaitInAshlar")
  void waitingCallLetsItsPoolAddASpareThread(BlockingCall call, @TempDir Path directory)
      throws Exception {
    CompletableFuture<Thread> caller = new CompletableFuture<>();
    CompletableFuture<Thread> spare = new CompletableFuture<>();
    try (Subject subject = call.open(directory);
        ForkJoinPool pool = new ForkJoinPool(1)) {
      subject.hang();
      pool.execute(() -> {
        caller.complete(Thread.currentThread());
        pool.execute(() -> spare.complete(Thread.currentThread()));
        var _ = catchThrowable(() -> subject.call.accept(1));
      });

      try {
        assertThat(spare.get(30, TimeUnit.SECONDS)).isNotSameAs(caller.get());
      } finally {
        subject.recover();
        pool.shutdownNow();
      }
    }
  }

  @ParameterizedTest
  @MethodSource("calls")
  @Tag("long")
  void burstOfVirtualThreadsSucceeds(BlockingCall call, @TempDir Path directory) throws Exception {
    try (Subject subject = call.open(directory)) {
      List<Future<?>> results;
      try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        results = start(call.burstSize(), subject, threads);
      }

      assertThat(
              results.stream()
                  .filter(result -> result.state() == Future.State.FAILED)
                  .limit(3)
                  .map(Future::exceptionNow))
          .isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("thatCanHang")
  void instanceThatHangsStopsNoOtherOne(BlockingCall call, @TempDir Path directory)
      throws Exception {
    try (Subject healthy = call.open(directory);
        Subject hanging = call.open(directory);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        hanging.hang();
        List<Future<?>> _ = start(200, hanging, threads);

        for (Future<?> result : start(200, healthy, threads)) {
          result.get(30, TimeUnit.SECONDS);
        }
      } finally {
        hanging.recover();
        threads.shutdownNow();
      }
    }
  }

  private static List<Future<?>> start(int calls, Subject subject, ExecutorService threads) {
    return IntStream.range(0, calls)
        .<Future<?>>mapToObj(
            key -> threads.submit(() -> Subject.unchecked(() -> subject.call.accept(key))))
        .toList();
  }
}

package io.ashlar.contracts.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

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
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules of {@code docs/threads.md}, for the blocking calls of all libraries. */
class AnyThreadContractTest {
  @Nested
  class Embedded extends Rules {
    @Override
    boolean usesRedis() {
      return false;
    }
  }

  @Nested
  @Tag("server")
  class RedisAdapters extends Rules {
    @Override
    boolean usesRedis() {
      return true;
    }
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  abstract static class Rules {
    private static final ThreadLocal<Boolean> IS_IN_A_CALL = ThreadLocal.withInitial(() -> false);

    abstract boolean usesRedis();

    Stream<Library> all() {
      return Stream.of(Library.values()).filter(library -> library.needsRedis() == usesRedis());
    }

    Stream<Library> thatCanHang() {
      return all().filter(Library::canHang);
    }

    /** The tasks are forked by a worker, so that they wait in that worker's own queue. */
    @ParameterizedTest
    @MethodSource("all")
    void callInTheCommonPoolRunsNoOtherTask(Library library, @TempDir Path directory)
        throws Exception {
      AtomicInteger nested = new AtomicInteger();
      try (Subject subject = library.open(directory)) {
        IntConsumer task =
            key -> {
              boolean wasInACall = IS_IN_A_CALL.get();
              nested.addAndGet(wasInACall ? 1 : 0);
              IS_IN_A_CALL.set(true);
              try {
                subject.call.accept(key);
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

    @ParameterizedTest
    @MethodSource("thatCanHang")
    void waitingCallLetsItsPoolAddASpareThread(Library library, @TempDir Path directory)
        throws Exception {
      CompletableFuture<Thread> caller = new CompletableFuture<>();
      CompletableFuture<Thread> spare = new CompletableFuture<>();
      try (Subject subject = library.open(directory);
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

    /** The burst exceeds the default limits of kv and rpc on calls in flight. */
    @ParameterizedTest
    @MethodSource("all")
    @Tag("long")
    void burstOfVirtualThreadsSucceeds(Library library, @TempDir Path directory) {
      int size = library == Library.REDIS_TASK_QUEUE || !library.canHang() ? 2_000 : 6_000;
      try (Subject subject = library.open(directory)) {
        List<Future<?>> calls;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
          calls = start(size, subject, threads);
        }

        assertThat(
                calls.stream()
                    .filter(call -> call.state() == Future.State.FAILED)
                    .limit(3)
                    .map(Future::exceptionNow))
            .isEmpty();
      }
    }

    @ParameterizedTest
    @MethodSource("thatCanHang")
    void instanceThatHangsStopsNoOtherOne(Library library, @TempDir Path directory)
        throws Exception {
      try (Subject healthy = library.open(directory);
          Subject hanging = library.open(directory);
          ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
        try {
          hanging.hang();
          List<Future<?>> _ = start(200, hanging, threads);

          for (Future<?> call : start(200, healthy, threads)) {
            call.get(30, TimeUnit.SECONDS);
          }
        } finally {
          hanging.recover();
          threads.shutdownNow();
        }
      }
    }

    private static List<Future<?>> start(int calls, Subject subject, ExecutorService threads) {
      return IntStream.range(0, calls)
          .<Future<?>>mapToObj(key -> threads.submit(() -> subject.call.accept(key)))
          .toList();
    }
  }
}

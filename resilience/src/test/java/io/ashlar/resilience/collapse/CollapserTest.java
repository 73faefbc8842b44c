package io.ashlar.resilience.collapse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.hedge.Hedge;
import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Many requests, few calls. */
@Tag("jdk")
class CollapserTest {
  private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
  private final List<List<Integer>> batches = new ArrayList<>();

  @AfterEach
  void stop() {
    timer.shutdownNow();
  }

  /** Responds with the square; key 13 fails, and of 99 nothing is said. */
  private CompletionStage<Map<Integer, BatchResult<Integer>>> squares(List<Integer> keys) {
    batches.add(keys);
    Map<Integer, BatchResult<Integer>> results = new HashMap<>();
    for (Integer key : keys) {
      if (key == 13) {
        results.put(key, BatchResult.failure(new IOException("unlucky")));
      } else if (key != 99) {
        results.put(key, BatchResult.value(key * key));
      }
    }
    return CompletableFuture.completedFuture(results);
  }

  private Collapser<Integer, Integer> collapser(int size, Duration window) {
    return Collapser.builder(this::squares, timer).maxBatch(size).window(window).build();
  }

  private final Simulation simulation = Simulation.of(1);

  private CompletionStage<String> fetch(String page) {
    return CompletableFuture.completedStage(page);
  }

  private CompletionStage<Map<Integer, BatchResult<String>>> fetchAll(List<Integer> ids) {
    Map<Integer, BatchResult<String>> results = new HashMap<>();
    ids.forEach(id -> results.put(id, BatchResult.value("item " + id)));
    return CompletableFuture.completedStage(results);
  }

  @Test
  void cutsTailLatencyAndBatchesSmallRequests() {
    ScheduledExecutorService scheduler = simulation.executor();
    // snippet: hedge and collapse
    Hedge hedge = Hedge.builder(scheduler).build(); // after the 95th percentile, 5 % extra calls
    CompletableFuture<String> page = hedge.callAsync(() -> fetch("index"));

    Collapser<Integer, String> names =
        Collapser.<Integer, String>builder(ids -> fetchAll(ids), scheduler)
            .window(Duration.ofMillis(2))
            .build();
    CompletableFuture<String> name = names.get(42);
    // end
    simulation.runFor(Duration.ofMillis(3));

    assertThat(page.join()).isEqualTo("index");
    assertThat(name.join()).isEqualTo("item 42");
  }

  @Test
  void servesAFullBatchWithOneCall() {
    Collapser<Integer, Integer> squares = collapser(3, Duration.ofHours(1));

    CompletableFuture<Integer> one = squares.get(1);
    CompletableFuture<Integer> again = squares.get(1);
    CompletableFuture<Integer> two = squares.get(2);
    assertThat(one).isNotDone();
    CompletableFuture<Integer> three = squares.get(3);

    assertThat(batches).containsExactly(List.of(1, 2, 3));
    assertThat(one.join()).isEqualTo(1);
    assertThat(again).isNotSameAs(one).isCompletedWithValue(1);
    assertThat(two.join()).isEqualTo(4);
    assertThat(three.join()).isEqualTo(9);
  }

  @Test
  void completesWhenTheWindowEnds() {
    Collapser<Integer, Integer> squares = collapser(100, Duration.ofMillis(1));

    assertThat(squares.get(5)).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(25);
    assertThat(squares.get(6)).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(36);
  }

  /** Red when one key's failure fails the batch. */
  @Test
  void failsABadKeyAlone() {
    Collapser<Integer, Integer> squares = collapser(3, Duration.ofHours(1));

    CompletableFuture<Integer> good = squares.get(2);
    CompletableFuture<Integer> bad = squares.get(13);
    CompletableFuture<Integer> missing = squares.get(99);

    assertThat(good.join()).isEqualTo(4);
    assertThatThrownBy(bad::join).hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(missing::join)
        .hasCauseInstanceOf(MissingResultException.class)
        .hasMessageContaining("no result for a key of java.lang.Integer");
  }

  @Test
  void failsAllWhenTheBatchFails() {
    List<BatchCall<Integer, Integer>> broken =
        List.of(
            keys -> {
              throw new IOException("down");
            },
            keys -> CompletableFuture.failedFuture(new IOException("down")),
            keys ->
                CompletableFuture.<Map<Integer, BatchResult<Integer>>>failedFuture(
                        new IOException("down"))
                    .thenApply(results -> results));

    for (BatchCall<Integer, Integer> call : broken) {
      Collapser<Integer, Integer> collapser = Collapser.builder(call, timer).maxBatch(2).build();
      CompletableFuture<Integer> one = collapser.get(1);
      CompletableFuture<Integer> two = collapser.get(2);

      assertThatThrownBy(one::join).hasCauseInstanceOf(IOException.class);
      assertThatThrownBy(two::join).hasCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void failsABatchThatCannotBeSent() {
    Collapser<Integer, Integer> collapser =
        Collapser.builder(this::squares, timer)
            .maxBatch(1)
            .executor(task -> {
              throw new RejectedExecutionException("full");
            })
            .build();

    assertThatThrownBy(collapser.get(1)::join).hasCauseInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void cancelsOneRequestAlone() {
    Collapser<Integer, Integer> squares = collapser(2, Duration.ofHours(1));
    CompletableFuture<Integer> mine = squares.get(1);
    CompletableFuture<Integer> others = squares.get(1);

    mine.cancel(true);
    squares.get(2);

    assertThat(others.join()).isEqualTo(1);
    assertThat(mine).isCancelled();
  }

  @Test
  void requestsNoKeyWithoutAWaiter() {
    Collapser<Integer, Integer> squares = collapser(2, Duration.ofHours(1));

    squares.get(1).cancel(true);
    CompletableFuture<Integer> two = squares.get(2);
    squares.get(3).cancel(true);
    CompletableFuture<Integer> four = squares.get(4);

    assertThat(batches).containsExactly(List.of(2), List.of(4));
    assertThat(two.join()).isEqualTo(4);
    assertThat(four.join()).isEqualTo(16);
  }

  /** Red when a value that has to be closed is lost. */
  @Test
  void handsOverAValueWhoseCallersHaveLeft() {
    List<Object> unclaimed = new ArrayList<>();
    CompletableFuture<Map<Integer, BatchResult<Integer>>> results = new CompletableFuture<>();
    Collapser<Integer, Integer> squares =
        Collapser.<Integer, Integer>builder(keys -> results, timer)
            .window(Duration.ofHours(1))
            .maxBatch(3)
            .onUnclaimed(unclaimed::add)
            .build();
    CompletableFuture<Integer> one = squares.get(1);
    CompletableFuture<Integer> two = squares.get(2);
    CompletableFuture<Integer> unlucky = squares.get(13);

    one.cancel(true);
    unlucky.cancel(true);
    results.complete(
        Map.of(
            1,
            BatchResult.value(1),
            2,
            BatchResult.value(4),
            13,
            BatchResult.failure(new IOException("late"))));

    assertThat(two).isCompletedWithValue(4);
    assertThat(unclaimed).containsExactly(1);
  }

  /** The timer cannot be cancelled any more. Red when the batch is sent twice. */
  @Test
  void sendsAFullBatchOnceThoughItsTimerComes() {
    List<Runnable> timers = new ArrayList<>();
    ScheduledThreadPoolExecutor late =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            timers.add(task);
            return super.schedule(() -> {}, 0, unit);
          }
        };
    Collapser<Integer, Integer> squares =
        Collapser.builder(this::squares, late).maxBatch(2).build();
    squares.get(1);
    squares.get(2);

    timers.forEach(Runnable::run);

    assertThat(batches).containsExactly(List.of(1, 2));
    late.shutdownNow();
  }

  /** In virtual time: each window begins with its first request. */
  @Test
  void gathersForAWindowFromTheFirstRequestOn() {
    Collapser<Integer, Integer> squares =
        Collapser.builder(this::squares, simulation.executor())
            .window(Duration.ofMillis(10))
            .build();

    squares.get(1);
    simulation.runFor(Duration.ofMillis(9));
    squares.get(2);
    assertThat(batches).isEmpty();
    simulation.runFor(Duration.ofMillis(2));
    CompletableFuture<Integer> next = squares.get(3);
    simulation.runFor(Duration.ofMillis(20));
    squares.get(4).cancel(true);
    simulation.runFor(Duration.ofMillis(20));

    assertThat(batches).containsExactly(List.of(1, 2), List.of(3));
    assertThat(next.join()).isEqualTo(9);
  }

  /** A scheduler that runs its task immediately, in the caller's thread. */
  @Test
  void sendsABatchWhoseTimerComesImmediately() {
    ScheduledThreadPoolExecutor hasty =
        new ScheduledThreadPoolExecutor(1) {
          @Override
          public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            task.run();
            return super.schedule(() -> {}, 0, unit);
          }
        };
    Collapser<Integer, Integer> squares = Collapser.builder(this::squares, hasty).build();

    assertThat(squares.get(3).join()).isEqualTo(9);
    hasty.shutdownNow();
  }

  @Test
  void failsABatchWithoutATimer() {
    timer.shutdownNow();
    Collapser<Integer, Integer> squares = collapser(2, Duration.ofHours(1));

    assertThatThrownBy(squares.get(1)::join).hasCauseInstanceOf(RejectedExecutionException.class);
    assertThatThrownBy(squares.get(2)::join).hasCauseInstanceOf(RejectedExecutionException.class);
    assertThat(batches).isEmpty();
  }

  @Test
  void failsARequestWhoseKeyFailsAndNoOther() {
    Collapser<Object, Integer> sizes =
        Collapser.<Object, Integer>builder(
                keys -> {
                  Map<Object, BatchResult<Integer>> results = new HashMap<>();
                  keys.forEach(key -> results.put(key, BatchResult.value(keys.size())));
                  return CompletableFuture.completedFuture(results);
                },
                timer)
            .window(Duration.ofMinutes(1))
            .maxBatch(2)
            .build();

    CompletableFuture<Integer> broken =
        sizes.get(
            new Object() {
              @Override
              public int hashCode() {
                throw new IllegalStateException("no hash");
              }
            });
    sizes.get("a");
    CompletableFuture<Integer> good = sizes.get("b");

    assertThatThrownBy(broken::join).hasCauseInstanceOf(IllegalStateException.class);
    assertThat(good.join()).isEqualTo(2);
  }

  /** Results that throw when they are queried for key 2. */
  @Test
  void failsOnlyTheKeyWhoseResultThrows() {
    Collapser<Integer, Integer> picky =
        Collapser.<Integer, Integer>builder(
                keys ->
                    CompletableFuture.completedFuture(
                        new HashMap<>() {
                          private static final long serialVersionUID = 1L;

                          @Override
                          public BatchResult<Integer> get(Object key) {
                            if (key.equals(2)) {
                              throw new IllegalStateException("not that one");
                            }
                            return BatchResult.value(1);
                          }
                        }),
                timer)
            .maxBatch(2)
            .build();

    CompletableFuture<Integer> one = picky.get(1);
    CompletableFuture<Integer> two = picky.get(2);

    assertThat(one.join()).isEqualTo(1);
    assertThatThrownBy(two::join).hasCauseInstanceOf(IllegalStateException.class);
  }

  /** Red when the interruption of the call is swallowed. */
  @Test
  void keepsTheInterruptFlagOfTheThreadThatCalls() {
    Collapser<Integer, Integer> interrupted =
        Collapser.<Integer, Integer>builder(
                keys -> {
                  throw new InterruptedException();
                },
                timer)
            .maxBatch(1)
            .build();

    CompletableFuture<Integer> future = interrupted.get(1);

    assertThat(Thread.interrupted()).isTrue();
    assertThatThrownBy(future::join).hasCauseInstanceOf(CallAbandonedException.class);
  }

  @Test
  void rejectsOptionsThatMakeNoSense() {
    CollapserBuilder<Integer, Integer> builder = Collapser.builder(this::squares, timer);

    assertThatThrownBy(() -> Collapser.builder(null, timer)).hasMessage("call");
    assertThatThrownBy(() -> Collapser.builder(this::squares, null)).hasMessage("scheduler");
    assertThatThrownBy(() -> builder.maxBatch(0)).hasMessageStartingWith("maxBatch=0");
    assertThatThrownBy(() -> builder.window(Duration.ofDays(2))).hasMessageStartingWith("window=");
    assertThatThrownBy(() -> builder.window(Duration.ofNanos(-1)))
        .hasMessageStartingWith("window=");
    assertThatThrownBy(() -> builder.window(null)).hasMessage("window");
    assertThatThrownBy(() -> builder.executor(null)).hasMessage("executor");
    assertThatThrownBy(() -> builder.build().get(null)).hasMessage("key");
    assertThatThrownBy(() -> BatchResult.failure(null)).hasMessage("failure");
  }

  /** Red when an error of the map leaves requests without a result. */
  @Test
  void failsTheKeysForWhichTheResultMapThrows() {
    Map<Integer, BatchResult<Integer>> broken =
        new HashMap<>() {
          @Override
          public BatchResult<Integer> get(Object key) {
            throw new StackOverflowError("of the map");
          }
        };
    Collapser<Integer, Integer> collapser =
        Collapser.<Integer, Integer>builder(keys -> CompletableFuture.completedStage(broken), timer)
            .maxBatch(1)
            .build();

    assertThat(collapser.get(7)).isCompletedExceptionally();
  }
}

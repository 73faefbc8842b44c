package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.testkit.simulation.Simulation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Clock and scheduler are simulated. */
class BatchingLoaderTest {
  private final Simulation world = Simulation.of(1);
  private final List<Set<Integer>> questions = new ArrayList<>();
  private Executor executor = Runnable::run;
  private final BatchingLoader<Integer, String> loader =
      new BatchingLoader<>(
          this::find, 3, Duration.ofMillis(5), world.executor(), task -> executor.execute(task));
  private final LocalCache<Integer, String> cache =
      Cache.builder()
          .maximumSize(100)
          .ticker(world.ticker())
          .refreshAfterWrite(Duration.ofMinutes(1))
          .build();

  private Map<Integer, String> find(Set<Integer> keys) throws IOException {
    questions.add(Set.copyOf(keys));
    if (keys.contains(13)) {
      throw new IOException("down");
    }
    Map<Integer, String> found = new HashMap<>();
    keys.forEach(key -> found.put(key, "v" + key));
    found.remove(404);
    return found;
  }

  private List<CompletableFuture<String>> ask(int... keys) {
    return IntStream.of(keys).mapToObj(key -> cache.async().get(key, loader)).toList();
  }

  @Test
  void batchesAllMissesWithinTheDelay() {
    List<CompletableFuture<String>> results = ask(1, 2, 1);
    world.runFor(Duration.ofMillis(4));
    assertThat(questions).isEmpty();
    world.runFor(Duration.ofMillis(1));

    assertThat(questions).containsExactly(Set.of(1, 2));
    assertThat(results).extracting(CompletableFuture::join).containsExactly("v1", "v2", "v1");
  }

  @Test
  void loadsImmediatelyWhenTheBatchIsFull() {
    ask(1, 2, 3, 4);

    world.runFor(Duration.ZERO);
    assertThat(questions).containsExactly(Set.of(1, 2, 3));
    world.runFor(Duration.ofMillis(5));

    assertThat(questions).containsExactly(Set.of(1, 2, 3), Set.of(4));
  }

  @Test
  void refreshesStaleValuesTogether() {
    ask(1, 2, 3);
    world.runFor(Duration.ofMinutes(2));
    questions.clear();

    assertThat(ask(1, 2)).allSatisfy(result -> assertThat(result).isDone());
    world.runFor(Duration.ofMillis(5));

    assertThat(questions).containsExactly(Set.of(1, 2));
    assertThat(cache.stats().loadSuccesses()).isEqualTo(5);
  }

  @Test
  void batchFailureReachesEveryCaller() {
    List<CompletableFuture<String>> results = ask(12, 13);

    world.runFor(Duration.ofMillis(5));

    assertThat(results)
        .allSatisfy(
            result -> assertThatThrownBy(result::join).hasRootCauseInstanceOf(IOException.class));
  }

  @Test
  void returnsNullForAKeyThatHasNoValue() {
    List<CompletableFuture<String>> results = ask(404, 5);

    world.runFor(Duration.ofMillis(5));

    assertThat(results.get(0)).isCompletedWithValue(null);
    assertThat(results.get(1)).isCompletedWithValue("v5");
  }

  /**
   * The scheduler may have a ticker to advance. Red when a batch is loaded in a thread of the
   * scheduler, whether it was full or had waited long enough.
   */
  @Test
  void loadsInTheExecutorNotInTheScheduler() {
    List<Runnable> tasks = new ArrayList<>();
    executor = tasks::add;

    ask(1, 2, 3, 4);
    world.runFor(Duration.ofMillis(5));

    assertThat(questions).isEmpty();
    tasks.forEach(Runnable::run);
    assertThat(questions).containsExactly(Set.of(1, 2, 3), Set.of(4));
  }

  /**
   * A busy pool may run the loader in the calling thread. Red when the batch is still open then:
   * the key that depends on its first result joins it and gets none.
   */
  @Test
  void aKeyRequestedWhileABatchCompletesJoinsTheNextOne() {
    CompletableFuture<String> next =
        cache.async().get(1, loader).thenCompose(first -> cache.async().get(4, loader));

    ask(2, 3);
    world.runFor(Duration.ofMillis(5));

    assertThat(questions).containsExactly(Set.of(1, 2, 3), Set.of(4));
    assertThat(next).isCompletedWithValue("v4");
  }

  /**
   * Red when the request for key 3 counts as one by the loader of key 3, in whose thread it is
   * made: it fails as a cycle.
   */
  @Test
  void aKeyOfABatchCanBeRequestedAgainWhileTheBatchCompletes() {
    CompletableFuture<String> next =
        cache.async().get(1, loader).thenCompose(first -> cache.async().get(3, loader));

    ask(2, 3);

    assertThat(questions).containsExactly(Set.of(1, 2, 3));
    assertThat(next).isCompletedWithValue("v3");
  }

  /** Three keys fill the batch, so that it completes while the last load is still being started. */
  @ParameterizedTest
  @CsvSource({"1, 3", "2, 2", "2, 3", "3, 2", "3, 3"})
  @Timeout(20)
  void aStageCanBlockOnTheLastKeyOfItsBatch(int layers, int keys) {
    AsyncLoader<Integer, String> layered = loader;
    for (int layer = 1; layer < layers; layer++) {
      LocalCache<Integer, String> inner = Cache.builder().maximumSize(100).build();
      AsyncLoader<Integer, String> below = layered;
      layered = key -> inner.async().get(key, below);
    }
    CompletableFuture<String> last =
        cache.async().get(1, layered).thenApply(first -> cache.get(keys, key -> "loaded again"));

    for (int key = 2; key <= keys; key++) {
      CompletableFuture<String> unused = cache.async().get(key, layered);
    }
    world.runFor(Duration.ofMillis(5));

    assertThat(last).isCompletedWithValue("v" + keys);
  }

  @Test
  void aBatchThatAStageFillsCompletesWithinThatStage() {
    CompletableFuture<String> next =
        cache.async().get(1, loader).thenApply(first -> ask(4, 5, 6).get(0).getNow("deferred"));

    ask(2, 3);

    assertThat(next).isCompletedWithValue("v4");
  }

  @Test
  void failsTheBatchThatTheExecutorRejects() {
    executor =
        task -> {
          throw new RejectedExecutionException("full");
        };

    List<CompletableFuture<String>> results = ask(1, 2);
    world.runFor(Duration.ofMillis(5));

    assertThat(results)
        .allSatisfy(result ->
            assertThatThrownBy(result::join)
                .hasRootCauseInstanceOf(RejectedExecutionException.class));
  }

  @Test
  void rejectsNumbersThatAreTooSmall() {
    assertThatThrownBy(
            () -> new BatchingLoader<>(this::find, 0, Duration.ZERO, world.executor(), executor))
        .hasMessage("mostKeys=0, must be >= 1");
    assertThatThrownBy(() ->
            new BatchingLoader<>(this::find, 1, Duration.ofNanos(-1), world.executor(), executor))
        .hasMessage("longestDelay=PT-0.000000001S, must be >= 0");
  }

  @ParameterizedTest
  @CsvSource({"1", "2"})
  void stageOfAnInnerCacheCanBlockOnTheOuterCache(int awaitedKey) {
    LocalCache<Integer, String> inner = Cache.builder().maximumSize(100).build();
    LocalCache<Integer, String> middle = Cache.builder().maximumSize(100).build();
    AsyncLoader<Integer, String> layered =
        key -> middle.async().get(key, same -> inner.async().get(key, loader));
    for (int key = 1; key <= 2; key++) {
      CompletableFuture<String> unused = cache.async().get(key, layered);
    }
    CompletableFuture<String> stage =
        inner
            .async()
            .get(1, loader)
            .thenApply(first -> cache.get(awaitedKey, key -> "loaded again"));

    world.runFor(Duration.ofMillis(5));

    assertThat(stage).isCompletedWithValue("v" + awaitedKey);
  }
}

package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ashlar.testkit.history.HistoryRecorder;
import io.ashlar.testkit.history.KeyValueModel;
import io.ashlar.testkit.history.KeyValueModel.Append;
import io.ashlar.testkit.history.KeyValueModel.Get;
import io.ashlar.testkit.history.LinearizabilityChecker;
import io.ashlar.testkit.history.NotLinearizableError;
import io.ashlar.testkit.history.Reply;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StoreTest {
  private static final int CLIENTS = 4;

  private final Phaser start = new Phaser(CLIENTS);
  private final SimpleStore yours = new SimpleStore();
  private final Queue<Append> appends = new ConcurrentLinkedQueue<>();
  private final HistoryRecorder<KeyValueModel.Input, Reply<String>> recorder =
      new HistoryRecorder<>();

  @Test
  void worksWithOneThread() {
    assertThat(yours.get("key")).as("A new key has no value").isNull();

    yours.append("key", "a");
    yours.append("key", "b");

    assertThat(yours.get("key")).as("The value after appending a and then b").isEqualTo("ab");
  }

  /** Looks for the common races first, because they have a more specific explanation. */
  @Test
  void isLinearizable() {
    runClients();

    assertNoAppendIsLost();
    try {
      LinearizabilityChecker.ofDefaults(new KeyValueModel()).assertLinearizable(recorder.history());
    } catch (NotLinearizableError evidence) {
      fail(
          "No append was lost, but get returned a stale or half-written value, so it needs the"
              + " same synchronization as append.",
          evidence);
    }
  }

  private void runClients() {
    Executor newThread = task -> new Thread(task).start();
    List<CompletableFuture<Void>> clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(client -> CompletableFuture.runAsync(() -> use(client), newThread))
            .toList();
    try {
      CompletableFuture.allOf(clients.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      fail(
          "Your store threw %s while several threads used it, so check that its fields are thread-safe."
              .formatted(e.getCause().getClass().getSimpleName()),
          e.getCause());
    }
  }

  private void use(int client) {
    SplittableRandom random = new SplittableRandom(client);
    start.arriveAndAwaitAdvance();
    for (int i = 0; i < 1_000; i++) {
      String key = "key " + random.nextInt(20);
      Append append = new Append(key, "[" + client + "-" + i + "]");
      recorder.call(
          client,
          append,
          () -> {
            yours.append(key, append.suffix());
            return Reply.done();
          });
      appends.add(append);
      // A reply cannot hold null, which is as wrong after an append as an empty value.
      recorder.call(client, new Get(key), () -> Reply.value(Objects.toString(yours.get(key), "")));
    }
  }

  private void assertNoAppendIsLost() {
    for (Append append : appends) {
      String value = yours.get(append.key());
      if (value == null || !value.contains(append.suffix())) {
        fail(
            "An append to '%s' was lost, which happens when two threads read the same old value"
                + " and one overwrites the other's result.",
            append.key());
      }
    }
  }
}

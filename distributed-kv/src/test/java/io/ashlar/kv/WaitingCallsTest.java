package io.ashlar.kv;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.CallAbandonedException;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A blocking call waits for its turn when the process is at its limits. */
class WaitingCallsTest {
  private final CompletableFuture<Integer> slowResult = new CompletableFuture<>();
  private LocalCluster cluster;
  private KvNode node;
  private Bucket<String, byte[]> bucket;

  @AfterEach
  void close() {
    slowResult.complete(1);
    cluster.close();
  }

  private void start(UnaryOperator<KvNodeBuilder> options) {
    cluster = new LocalCluster(options, "ada");
    node = cluster.startAll().getFirst();
    bucket = node.bucket("values", String.class, byte[].class);
    bucket.put("key", new byte[1]);
  }

  /** Lets an update take the only place, until {@link #slowResult} completes. */
  private void startAtTheLimit() {
    start(builder -> builder.maxCalls(1));
    CompletableFuture<Boolean> begun = new CompletableFuture<>();
    var _ =
        node.conditionalBucket("slow", String.class, Integer.class)
            .updateAsync(
                "key",
                _ -> {
                  begun.complete(true);
                  return slowResult.join();
                });
    begun.join();
  }

  private static Thread startWaiting(FutureTask<?> call) {
    Thread thread = Thread.startVirtualThread(call);
    eventually(() ->
        assertThat(thread.getState()).isIn(Thread.State.TIMED_WAITING, Thread.State.TERMINATED));
    return thread;
  }

  private FutureTask<Void> putting(int value) {
    return new FutureTask<>(() -> bucket.put("key", new byte[] {(byte) value}), null);
  }

  @Test
  void blockingCallsWaitInOrderWhileAnAsynchronousOneIsRejected() throws Exception {
    startAtTheLimit();
    List<FutureTask<byte[]>> reads = new ArrayList<>();
    for (int value = 0; value < 5; value++) {
      startWaiting(putting(value));
      reads.add(new FutureTask<>(() -> bucket.get("key")));
      startWaiting(reads.getLast());
    }

    assertThatThrownBy(bucket.getAsync("key")::join).hasCauseInstanceOf(OverloadedException.class);
    slowResult.complete(1);

    for (int value = 0; value < 5; value++) {
      assertThat(reads.get(value).get()).containsExactly(value);
    }
  }

  @Test
  void callIsRejectedWithoutEffectOnceHalfOfItsTimeHasPassed() {
    startAtTheLimit();
    Deadline firstHalf = Deadline.after(Duration.ofMillis(490));

    assertThatThrownBy(() ->
            Deadline.after(Duration.ofSeconds(1))
                .call(() -> {
                  bucket.put("key", new byte[] {7});
                  return true;
                }))
        .isInstanceOf(OverloadedException.class)
        .hasMessageContaining("maxCalls");

    assertThat(firstHalf.hasPassed()).isTrue();
    slowResult.complete(1);
    assertThat(bucket.get("key")).containsExactly(0);
  }

  @Test
  void interruptEndsTheWaitAndFreesThePlaceInTheQueue() {
    startAtTheLimit();
    FutureTask<Void> put = putting(7);

    startWaiting(put).interrupt();

    assertThatThrownBy(put::get).hasCauseInstanceOf(CallAbandonedException.class);
    slowResult.complete(1);
    assertThat(bucket.get("key")).containsExactly(0);
  }

  @Test
  void burstOfLargeValuesWaitsForMemory() {
    start(builder -> builder.memoryBytes(16 << 20));
    byte[] value = new byte[500_000];
    List<Future<?>> puts = new ArrayList<>();

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 200; i++) {
        puts.add(threads.submit(() -> bucket.put("key", value)));
      }
    }

    assertThat(puts).allSatisfy(Future::get);
  }

  @Test
  void burstOfLargeResponsesWaitsForMemory() {
    cluster = new LocalCluster(builder -> builder.memoryBytes(16 << 20), "ada", "bob");
    bucket = cluster.startAll().getFirst().bucket("values", String.class, byte[].class);
    bucket.put("key", new byte[400_000]);

    List<Future<Integer>> reads;
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      reads =
          Stream.generate(() -> threads.submit(() -> bucket.get("key").length)).limit(300).toList();
    }

    assertThat(reads).allSatisfy(read -> assertThat(read.get()).isEqualTo(400_000));
  }

  @Test
  void bulkCallWaitsForItsTurnOnlyOnce() throws Exception {
    startAtTheLimit();
    FutureTask<Map<String, byte[]>> bulk =
        new FutureTask<>(() -> bucket.getAll(List.of("absent", "key")));
    startWaiting(bulk);
    for (int value = 1; value <= 100; value++) {
      startWaiting(putting(value));
    }

    slowResult.complete(1);

    assertThat(bulk.get().get("key")[0]).isLessThan((byte) 100);
  }

  @Test
  void functionOfAnUpdateHasItsCallersContextInAnyThread() {
    start(builder -> builder);
    ConditionalBucket<String, Boolean> flags =
        node.conditionalBucket("flags", String.class, Boolean.class);

    Boolean hasDeadline =
        Deadline.after(Duration.ofMinutes(1))
            .call(() -> flags.updateAsync("key", _ -> Deadline.current() != null).join());

    assertThat(hasDeadline).isTrue();
  }

  @Test
  void burstOfScansWaitsForMemory() {
    cluster = new LocalCluster(builder -> builder.memoryBytes(16 << 20), "ada", "bob");
    Bucket<String, byte[]> values =
        cluster.startAll().getFirst().bucket("values", String.class, byte[].class);
    values.put("key", new byte[400_000]);

    List<Future<Boolean>> calls = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 100; i++) {

        calls.add(threads.submit(() -> values.entries().iterator().hasNext()));
      }
    }

    assertThat(calls).allSatisfy(call -> assertThat(call.get()).isTrue());
  }
}

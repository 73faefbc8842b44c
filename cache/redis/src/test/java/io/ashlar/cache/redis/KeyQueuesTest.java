package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class KeyQueuesTest {
  private static final byte[] KEY = {1};

  private final List<List<Integer>> batches = new ArrayList<>();
  private final List<CompletableFuture<Boolean>> responses = new ArrayList<>();
  private KeyQueues<Integer> queues =
      new KeyQueues<>((key, batch) -> {
        batches.add(batch);
        responses.add(new CompletableFuture<>());
        return responses.getLast();
      });

  @Test
  void requestsThatArriveDuringABatchFormTheNextOne() {
    List.of(1, 2, 3).forEach(request -> queues.add(KEY.clone(), request));
    queues.add(new byte[] {2}, 9);
    assertThat(batches).containsExactly(List.of(1), List.of(9));

    responses.get(0).completeExceptionally(new IllegalStateException("timeout"));
    responses.get(2).complete(true);
    queues.add(KEY, 4);

    assertThat(batches).containsExactly(List.of(1), List.of(9), List.of(2, 3), List.of(4));
  }

  @Test
  void batchesThatEndImmediatelyDoNotDeepenTheStack() {
    queues =
        new KeyQueues<>((key, batch) -> {
          batches.add(batch);
          if (batches.size() < 100_000) {
            queues.add(key, 0);
          }
          return CompletableFuture.completedFuture(true);
        });

    queues.add(KEY, 0);

    assertThat(batches).hasSize(100_000);
  }
}

package io.ashlar.cache.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AsyncBatchTest {
  @Test
  void keyThatAnotherThreadRequestsDoesNotDependOnABatchThatMayBeLeaving() {
    AsyncBatch<String, String> batch =
        new AsyncBatch<>(keys -> CompletableFuture.completedFuture(Map.of("key", "value")));

    var retried =
        CompletableFuture.supplyAsync(() -> batch.load("key"), task -> new Thread(task).start());

    assertThat(retried.join()).isCompletedWithValue("value");
  }
}

package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.conventions.LogCapture;
import io.ashlar.storage.log.Durability;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operator can see a write stall while it lasts. */
class WriteStallTest extends InMemoryStoreFixture {
  @ParameterizedTest
  @CsvSource({"OS_BUFFERED, all memtables", "NONE, earlier writes of Durability.NONE"})
  void aStallIsCountedAndLoggedBeforeItEnds(Durability firstWrite, String reason) {
    CompletableFuture<Boolean> diskIsBack = new CompletableFuture<>();
    Executor hanging =
        task -> {
          diskIsBack.thenRun(task);
        };
    LsmOptions options = options().ticker(System::nanoTime).executor(hanging).build();
    try (LogCapture log = LogCapture.of(LsmStore.class);
        LsmStore store = LsmStore.open(disk.getPath("/stalled"), options)) {
      store.write(new WriteBatch().put(key(0), VALUE), WriteOptions.ofDefaults().with(firstWrite));

      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> IntStream.range(0, 500).forEach(i -> store.put(key(i), new byte[1000])),
              task -> new Thread(task).start());

      await()
          .untilAsserted(() ->
              assertThat(log.messages())
                  .anyMatch(line -> line.matches("/stalled: .* because " + reason + ".*")));
      long counted = store.stats().delayedNanos();
      await().until(() -> store.stats().delayedNanos() > counted);
      assertThat(store.stats().delayedWrites()).isPositive();
      diskIsBack.complete(true);
      writer.join();
    }
  }
}

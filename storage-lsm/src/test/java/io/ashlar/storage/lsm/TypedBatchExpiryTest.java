package io.ashlar.storage.lsm;

import static io.ashlar.storage.log.StorageCodec.longs;
import static io.ashlar.storage.log.StorageCodec.strings;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TypedBatchExpiryTest {
  @Test
  void timeToLiveInABatchUsesTheClockOfTheViewsStore(@TempDir Path directory) {
    AtomicReference<Instant> now = new AtomicReference<>(Instant.ofEpochSecond(1_000));
    try (LsmStore store = LsmStore.open(directory, Buffered.options().clock(now::get).build())) {
      TypedStore<String, Long> codes = store.typed("codes", strings(), longs());

      store.write(
          new WriteBatch()
              .put(codes, "ann", 1L, Duration.ofSeconds(10))
              .put(codes, "bob", 2L, Duration.ofSeconds(30)));
      now.set(now.get().plusSeconds(20));

      assertThat(codes.get("ann")).isNull();
      assertThat(codes.get("bob")).isEqualTo(2L);
    }
  }
}

package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Several keys are searched together, with the same results as one by one. */
class GetAllTest {
  private static final int KEYS = 2_000;
  private static final MergeOperator NEWEST =
      new MergeOperator() {
        @Override
        public String name() {
          return "length of the older value, then the newer";
        }

        @Override
        public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
          return ByteBuffer.allocate(Integer.BYTES + newer.length)
              .putInt(older == null ? -1 : older.length)
              .put(newer)
              .array();
        }
      };

  private final SeededRandom random = SeededRandom.of(1);
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private enum Write {
    DELETE,
    MERGE,
    PUT_WITH_EXPIRY,
    @Weight(5)
    PUT
  }

  private void change(LsmStore store, int times) {
    for (int i = 0; i < times; i++) {
      byte[] key = key(random.nextInt(KEYS));
      byte[] value = new byte[random.nextInt(40)];
      random.nextBytes(value);
      switch (Choices.sample(random, Write.class)) {
        case DELETE -> store.delete(key);
        case MERGE -> store.merge(key, value);
        case PUT_WITH_EXPIRY -> store.put(key, value, Duration.ofHours(1));
        case PUT -> store.put(key, value);
      }
    }
  }

  @Test
  void returnsWhatSingleLookupsReturn() {
    LsmOptions options =
        Buffered.options()
            .memoryBytes(4 << 20)
            .memTableBytes(4096)
            .mergeOperator(NEWEST)
            .clock(() -> now)
            .random(SeededRandom.of(2))
            .executor(Runnable::run)
            .build();
    try (LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/db"), options)) {
      change(store, 10_000);
      try (Snapshot before = store.snapshot()) {
        change(store, 1_000);
        compare(store);
        compare(before);

        now = now.plus(Duration.ofHours(2));
        compare(store);

        store.compact();
        compare(store);
        compare(before);

        store.deleteRange(key(100), key(300));
        compare(store);
        compare(before);
      }
    }
  }

  private void compare(LsmView view) {
    List<byte[]> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add(key(random.nextInt(KEYS + 100)));
    }
    List<byte @Nullable []> values = new ArrayList<>();
    keys.forEach(key -> values.add(view.get(key)));

    assertThat(view.getAll(keys)).containsExactlyElementsOf(values);
    assertThat(view.getAll(keys.subList(0, 3))).containsExactlyElementsOf(values.subList(0, 3));
  }
}

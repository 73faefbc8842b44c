package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.testkit.files.CrashFileSystem;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A scan sees one moment of the clock, whatever happens to its values meanwhile. */
class ExpiringScanTest {
  private static final int KEYS = 1_000;

  private volatile Instant now = Instant.ofEpochSecond(1_000);
  private volatile Duration tick = Duration.ZERO;
  private final LsmStore store =
      LsmStore.open(
          CrashFileSystem.create().getPath("/carts"),
          LsmOptions.builder().clock(this::readClock).executor(Runnable::run).build());
  private final TypedStore<Integer, Integer> lines =
      store.typed("lines", StorageCodec.ints(), StorageCodec.ints());

  /** What happens after a scan's first entry, in addition to the expiry. */
  enum Meanwhile {
    NOTHING,
    ANOTHER_SCAN,
    COMPACTION,
    COMPACTION_AND_ANOTHER_SCAN
  }

  /** Every tenth key has a value. Tombstones lie between them, so iterators record dead ranges. */
  @BeforeEach
  void writeOneBatch() {
    WriteBatch values = new WriteBatch();
    WriteBatch tombstones = new WriteBatch();
    for (int key = 0; key < KEYS; key++) {
      if (key % 10 == 0) {
        values.put(lines, key, key, now.plusSeconds(10));
      } else {
        tombstones.delete(lines, key);
      }
    }
    store.write(values);
    store.flush();
    store.write(tombstones);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private synchronized Instant readClock() {
    now = now.plus(tick);
    return now;
  }

  @Test
  void getAllSeesTheWholeBatchWhileTheClockPassesItsExpiry() {
    List<byte[]> keys = IntStream.range(0, 100).mapToObj(key -> new byte[] {(byte) key}).toList();
    WriteBatch batch = new WriteBatch();
    keys.forEach(key -> batch.put(key, key, now.plusSeconds(10)));
    store.write(batch);
    tick = Duration.ofSeconds(1);

    assertThat(store.getAll(keys)).hasSize(100).doesNotContainNull();
  }

  private int count(Consumer<Consumer<Object>> scan, Meanwhile meanwhile) {
    AtomicInteger seen = new AtomicInteger();
    scan.accept(_ -> {
      if (seen.getAndIncrement() == 0) {
        now = now.plusSeconds(20);
        if (meanwhile.name().startsWith("COMPACTION")) {
          store.compact();
        }
        if (meanwhile.name().endsWith("ANOTHER_SCAN")) {
          assertThat(lines.entries().stream()).isEmpty();
        }
      }
    });
    return seen.get();
  }

  @ParameterizedTest
  @EnumSource
  void scanSeesTheWholeBatch(Meanwhile meanwhile) {
    assertThat(count(lines.entries()::forEach, meanwhile)).isEqualTo(KEYS / 10);
  }

  @ParameterizedTest
  @EnumSource
  void descendingScanSeesTheWholeBatch(Meanwhile meanwhile) {
    assertThat(count(lines.entries().descending()::forEach, meanwhile)).isEqualTo(KEYS / 10);
  }

  @ParameterizedTest
  @EnumSource
  void scanOfASnapshotSeesTheWholeBatchOnAllItsPages(Meanwhile meanwhile) {
    try (Snapshot snapshot = store.snapshot()) {
      assertThat(count(lines.at(snapshot).entries()::forEach, meanwhile)).isEqualTo(KEYS / 10);
      assertThat(lines.at(snapshot).entries().stream()).isEmpty();
    }
  }

  @Test
  void iteratorReadsTheClockAtEachSeek() {
    try (TypedCursor<Integer, Integer> cursor = lines.cursor(0, KEYS)) {
      cursor.seekToFirst();
      now = now.plusSeconds(20);
      cursor.next();
      assertThat(cursor.key()).isEqualTo(10);

      cursor.seek(10);

      assertThat(cursor.isValid()).isFalse();
    }
  }
}

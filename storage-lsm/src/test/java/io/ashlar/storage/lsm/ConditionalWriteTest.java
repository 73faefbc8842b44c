package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that depend on what the store contains, and deletions of open ranges. */
class ConditionalWriteTest {
  private static final byte[] KEY = {5};
  private static final byte[] OLD = {10};
  private static final byte[] NEW = {20};

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final LsmStore store = open(Buffered.options());

  private LsmStore open(LsmOptionsBuilder options) {
    return LsmStore.open(
        disk.getPath("/" + disk.operationCount()),
        options
            .memoryBytes(1 << 20)
            .memTableBytes(4096)
            .random(SeededRandom.of(1))
            .executor(Runnable::run)
            .build());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private static final List<Consumer<LsmStore>> CHANGES =
      List.of(
          store -> store.put(KEY, OLD),
          store -> store.put(KEY, NEW, Duration.ofDays(1)),
          store -> store.delete(KEY),
          store -> store.deleteRange(new byte[] {4}, new byte[] {6}),
          store -> store.put(KEY, new byte[3000])); // Gets a memtable of its own.

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aBatchIsWrittenUnlessAKeyHasChanged(boolean flushed) {
    for (Consumer<LsmStore> change : CHANGES) {
      store.put(KEY, OLD);
      store.flush();
      WriteBatch batch = new WriteBatch().put(new byte[] {9}, NEW);
      try (Snapshot before = store.snapshot()) {
        store.put(new byte[] {4}, NEW);
        assertThat(store.writeIfUnchanged(batch, before, List.of(KEY))).isTrue();
        store.delete(new byte[] {9});

        change.accept(store);
        if (flushed) {
          store.flush();
          store.compact();
        }

        assertThat(store.writeIfUnchanged(batch, before, List.of(new byte[] {1}, KEY))).isFalse();
        assertThat(store.get(new byte[] {9})).isNull();
      }
    }
  }

  @Test
  void rejectsASnapshotOfAnotherStore() {
    WriteBatch batch = new WriteBatch().put(KEY, NEW);
    try (LsmStore other = open(Buffered.options())) {
      for (int i = 0; i < 10; i++) {
        other.put(KEY, OLD);
      }
      try (Snapshot foreign = other.snapshot()) {
        store.put(KEY, OLD);

        assertThatIllegalArgumentException()
            .isThrownBy(() -> store.writeIfUnchanged(batch, foreign, List.of(KEY)))
            .withMessage("the snapshot belongs to another store");
      }
    }
    assertThat(store.get(KEY)).isEqualTo(OLD);
  }

  @Test
  void onlyTheFirstValueIsPut() {
    assertThat(store.putIfAbsent(KEY, OLD)).isTrue();
    assertThat(store.putIfAbsent(KEY, NEW)).isFalse();
    assertThat(store.get(KEY)).isEqualTo(OLD);
    store.delete(KEY);
    assertThat(store.putIfAbsent(KEY, NEW)).isTrue();
  }

  @Test
  void updatesOfSeveralThreadsAreNotLost() {
    LsmStore threaded = LsmStore.open(disk.getPath("/threads"));
    TypedStore<String, Integer> counts =
        threaded.typed("t", StorageCodec.strings(), StorageCodec.ints());
    List<CompletableFuture<Void>> threads = new ArrayList<>();
    for (int thread = 0; thread < 4; thread++) {
      threads.add(
          CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 500; i++) {
              counts.update("all", count -> count == null ? 1 : count + 1);
              counts.putIfAbsent("key" + i, i);
            }
          }));
    }

    threads.forEach(CompletableFuture::join);

    assertThat(counts.get("all")).isEqualTo(2000);
    assertThat(counts.update("all", count -> null)).isNull();
    assertThat(counts.get("all")).isNull();
    threaded.close();
  }

  private List<Integer> firstBytes(LsmStore from) {
    List<Integer> keys = new ArrayList<>();
    try (LsmIterator iterator = from.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        keys.add(iterator.key()[0] & 0xFF);
      }
    }
    return keys;
  }

  /** The last key is deleted, too, whatever the order of keys is. */
  @Test
  void deletesARangeWithoutAnUpperBound() {
    KeyComparator reverse =
        new KeyComparator() {
          @Override
          public String name() {
            return "reverse";
          }

          @Override
          public int compare(
              byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
            return KeyComparator.bytewise().compare(b, bOffset, bLength, a, aOffset, aLength);
          }
        };
    for (int i = 0; i < 256; i += 5) {
      store.put(new byte[] {(byte) i}, OLD);
    }
    store.deleteRange(new byte[] {11}, null);
    store.deleteRange(new byte[] {100}, null);
    assertThat(firstBytes(store)).containsExactly(0, 5, 10);

    try (LsmStore reversed = open(Buffered.options().comparator(reverse))) {
      for (int i = 0; i < 20; i += 5) {
        reversed.put(new byte[] {(byte) i}, OLD);
      }
      reversed.deleteRange(new byte[] {10}, null);
      assertThat(firstBytes(reversed)).containsExactly(15);
      assertThatIllegalArgumentException().isThrownBy(() -> reversed.deletePrefix(KEY));
    }
  }

  /** Does something before each write of a short key, which begins by comparing it with itself. */
  private static final class BusyOrder implements KeyComparator {
    private Runnable beforeWrite = () -> {};

    @Override
    public String name() {
      return "busy.v1";
    }

    @Override
    public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
      if (a == b && aOffset == bOffset && aLength == 1) {
        beforeWrite.run();
      }
      return KeyComparator.bytewise().compare(a, aOffset, aLength, b, bOffset, bLength);
    }
  }

  @Test
  void deletesARangeWithoutAnUpperBoundWhileKeysAreAppended() {
    BusyOrder order = new BusyOrder();
    int[] appended = {0};
    try (LsmStore events = open(Buffered.options().comparator(order))) {
      events.put(new byte[] {1}, OLD);
      order.beforeWrite =
          () -> {
            if (appended[0] < 100) {
              appended[0]++;
              events.put(new byte[] {2, (byte) appended[0]}, OLD);
            }
          };

      events.deleteRange(new byte[] {1}, null);

      order.beforeWrite = () -> {};
      assertThat(firstBytes(events)).isEmpty();
      assertThat(appended[0]).isBetween(1, 10);
    }
  }

  /** Fails if the codec replaces the surrogate with a question mark, as {@code getBytes} does. */
  @Test
  void aStringWithAnUnpairedSurrogateDoesNotOverwriteAnotherKey() {
    TypedStore<String, Integer> counts =
        store.typed("t", StorageCodec.strings(), StorageCodec.ints());
    String bird = "owl" + Character.toString(0x1F989);
    counts.put("owl?", 1);
    counts.put(bird, 2);

    assertThatIllegalArgumentException().isThrownBy(() -> counts.put(bird.substring(0, 4), 3));

    assertThat(counts.get("owl?")).isEqualTo(1);
    assertThat(counts.get(bird)).isEqualTo(2);
  }

  @Test
  void deletesAllKeysWithAPrefix() {
    for (byte[] key : new byte[][] {{1}, {2}, {2, 0}, {2, -1, -1}, {3}, {-1}, {-1, -1}}) {
      store.put(key, OLD);
    }

    store.deletePrefix(new byte[] {2});
    assertThat(firstBytes(store)).containsExactly(1, 3, 255, 255);
    store.deletePrefix(new byte[] {-1});
    assertThat(firstBytes(store)).containsExactly(1, 3);
    store.deletePrefix(new byte[0]);
    assertThat(firstBytes(store)).isEmpty();
  }

  @Test
  void estimatesTheSizeOfARangeWithoutReadingIt() {
    TypedStore<Integer, String> entries =
        store.typed("t", StorageCodec.ints(), StorageCodec.strings());
    for (int i = 0; i < 10_000; i++) {
      entries.put(i, "value " + i);
    }
    store.compact();

    RangeEstimate all = store.estimate(new byte[0], null);
    RangeEstimate tenth = store.estimate(entries.rawKey(3_000), entries.rawKey(4_000));

    assertThat(all.entries()).isEqualTo(10_000);
    assertThat(all.bytes()).isEqualTo(store.stats().tableBytes());
    assertThat(tenth.entries()).isBetween(700L, 1_300L);
    assertThat(tenth.bytes()).isBetween(all.bytes() / 15, all.bytes() / 7);
    assertThat(store.estimate(entries.rawKey(20_000), null)).isEqualTo(new RangeEstimate(0, 0));
  }

  @Test
  void estimateCountsEntriesThatHaveNotBeenFlushed() {
    try (LsmStore large = LsmStore.open(disk.getPath("/large"))) {
      TypedStore<Integer, byte[]> rows =
          large.typed("t", StorageCodec.ints(), StorageCodec.bytes());
      for (int i = 0; i < 20_000; i++) {
        rows.put(i * 7_919 % 20_000, new byte[100]);
      }

      RangeEstimate half = large.estimate(rows.rawKey(5_000), rows.rawKey(15_000));

      assertThat(large.stats().tableBytes()).isZero();
      assertThat(half.entries()).isBetween(8_500L, 11_500L);
      assertThat(half.bytes() / half.entries()).isBetween(100L, 120L);
      assertThat(large.estimate(rows.rawKey(10), rows.rawKey(17)).entries()).isEqualTo(7);
      assertThat(large.estimate(rows.rawKey(17), rows.rawKey(10)).entries()).isZero();
    }
  }

  @Test
  void typedKeysHaveTheOrderOfTheirType() {
    TypedStore<Long, Integer> numbers = store.typed("t", StorageCodec.longs(), StorageCodec.ints());
    for (long key : new long[] {5, -3, Long.MIN_VALUE, Long.MAX_VALUE, 0}) {
      numbers.put(key, -1, Duration.ofDays(1));
    }
    List<Long> keys = new ArrayList<>();

    numbers.forEach(-3L, Long.MAX_VALUE, (key, value) -> keys.add(key));

    assertThat(keys).containsExactly(-3L, 0L, 5L);
    assertThat(numbers.get(5L)).isEqualTo(-1);
    numbers.delete(5L);
    assertThat(numbers.get(5L)).isNull();
  }

  @Test
  void aNumberOfAnotherTypeIsRejectedAndNotMisread() {
    store.typed("t", StorageCodec.strings(), StorageCodec.longs()).put("count", 7L);

    assertThatIllegalArgumentException()
        .isThrownBy(
            () -> store.typed("t", StorageCodec.strings(), StorageCodec.ints()).get("count"))
        .withMessageStartingWith("the values of 't' were written as longs, not as ints");
  }
}

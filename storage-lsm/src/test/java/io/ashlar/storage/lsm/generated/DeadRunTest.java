package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CountingOrder;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Long runs of deleted keys, which iterators jump over once one of them has scanned: none may jump
 * over a value.
 */
@Tag("generated")
class DeadRunTest {
  private static final int KEYS = 3000;

  private static LsmOptionsBuilder small() {
    return Buffered.options()
        .memoryBytes(2 << 20)
        .memTableBytes(32 << 10)
        .mergeOperator(StoreModel.APPEND)
        .random(SeededRandom.of(1))
        .executor(Runnable::run);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private record Kept(Snapshot snapshot, StoreModel model) {}

  private enum Step {
    @Weight(3)
    DELETE_RUN,
    PUT_RUN,
    DELETE_RANGE,
    MERGE,
    FLUSH,
    KEEP_SNAPSHOT,
    @Weight(4)
    PUT
  }

  @Seeds(value = 12, longTier = 5, quick = 1)
  @Tag("long")
  void readsLikeASortedMapThatIsMostlyEmptied(SeededRandom random) {
    StoreModel model = new StoreModel(KeyComparator.bytewise());
    Deque<Kept> kept = new ArrayDeque<>();
    try (LsmStore store = LsmStore.open(CrashFileSystem.create().getPath("/db"), small().build())) {
      for (int step = 0; step < 200; step++) {
        int from = random.nextInt(KEYS);
        int to = from + random.nextInt(900);
        byte[] value = {(byte) step};
        switch (Choices.sample(random, Step.class)) {
          case DELETE_RUN -> {
            WriteBatch run = new WriteBatch();
            IntStream.range(from, to).forEach(i -> run.delete(key(i)));
            store.write(run);
            model.deleteRange(key(from), key(to));
          }
          case PUT_RUN -> {
            WriteBatch run = new WriteBatch();
            IntStream.range(from, to).forEach(i -> run.put(key(i), value));
            store.write(run);
            IntStream.range(from, to).forEach(i -> model.put(key(i), value, Long.MAX_VALUE));
          }
          case DELETE_RANGE -> {
            store.deleteRange(key(from), key(to));
            model.deleteRange(key(from), key(to));
          }
          case MERGE -> {
            store.merge(key(from), value);
            model.merge(key(from), value);
          }
          case FLUSH -> store.flush();
          case KEEP_SNAPSHOT -> {
            kept.add(new Kept(store.snapshot(), model.copy()));
            if (kept.size() > 3) {
              kept.remove().snapshot().close();
            }
          }
          case PUT -> {
            store.put(key(from), value);
            model.put(key(from), value, Long.MAX_VALUE);
          }
        }
        if (!kept.isEmpty() && random.nextBoolean()) {
          walk(kept.peekLast().snapshot(), kept.peekLast().model().at(0), random);
          walk(kept.peekFirst().snapshot(), kept.peekFirst().model().at(0), random);
        }
        walk(store, model.at(0), random);
      }
    }
  }

  private static void walk(LsmView view, TreeMap<byte[], byte[]> expected, SeededRandom random) {
    byte[] target = key(random.nextInt(KEYS));
    try (LsmIterator iterator = view.iterator()) {
      iterator.seekToFirst();
      compare(iterator, expected.firstEntry());
      iterator.seekToLast();
      compare(iterator, expected.lastEntry());
      iterator.seekForPrev(target);
      compare(iterator, expected.floorEntry(target));
      iterator.seek(target);
      Map.Entry<byte[], byte[]> at = expected.ceilingEntry(target);
      compare(iterator, at);
      for (int i = 0; i < 6 && at != null; i++) {
        if (random.nextBoolean()) {
          iterator.next();
          at = expected.higherEntry(at.getKey());
        } else {
          iterator.prev();
          at = expected.lowerEntry(at.getKey());
        }
        compare(iterator, at);
      }
    }
  }

  private static void compare(LsmIterator iterator, Map.@Nullable Entry<byte[], byte[]> expected) {
    assertThat(iterator.isValid()).isEqualTo(expected != null);
    if (expected != null) {
      assertThat(iterator.key()).isEqualTo(expected.getKey());
      assertThat(iterator.value()).isEqualTo(expected.getValue());
    }
  }

  /** A stack is emptied from its end, while a few values lie at its bottom. */
  @Test
  void skipsDeletedKeysWhenIteratingBackward() {
    CountingOrder order = new CountingOrder();
    Path directory = CrashFileSystem.create().getPath("/stack");
    LsmOptions options = small().memTableBytes(200 << 10).comparator(order).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      IntStream.range(0, KEYS).forEach(i -> store.put(key(i), key(i)));
      IntStream.range(10, KEYS).forEach(i -> store.delete(key(i)));
      long walked = comparisonsOfLast(store, order);

      assertThat(comparisonsOfLast(store, order)).isLessThan(walked / 20);
    }
  }

  private static long comparisonsOfLast(LsmStore store, CountingOrder order) {
    order.reset();
    try (LsmIterator iterator = store.iterator()) {
      iterator.seekToLast();
      assertThat(iterator.key()).isEqualTo(key(9));
    }
    return order.comparisons();
  }

  /**
   * A caller that reads while another one notes that nothing is there must see what it has written.
   */
  @Test
  void aValueIsVisibleToEveryLaterReader(@TempDir Path directory) throws Exception {
    LsmOptions options = small().memTableBytes(200 << 10).build();
    AtomicBoolean done = new AtomicBoolean();
    try (LsmStore store = LsmStore.open(directory, options)) {
      IntStream.range(0, KEYS).forEach(i -> store.delete(key(i)));
      CompletableFuture<Void> reader =
          CompletableFuture.runAsync(() -> {
            while (!done.get()) {
              try (LsmIterator iterator = store.iterator()) {
                iterator.seekToFirst();
                iterator.seekToLast();
              }
            }
          });
      SeededRandom random = SeededRandom.of(5);
      for (int i = 0; i < Tier.select(300, 1_000, 5_000); i++) {
        byte[] key = key(random.nextInt(KEYS));
        store.put(key, key);
        try (LsmIterator iterator = store.iterator()) {
          iterator.seekToFirst();
          assertThat(iterator.isValid() && iterator.value().length > 0).as("put %d", i).isTrue();
        }
        store.delete(key);
      }
      done.set(true);
      reader.get(30, TimeUnit.SECONDS);
    }
  }
}

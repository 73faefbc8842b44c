package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CompactionStyle;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStats;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.steady.ResourceUsage;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/**
 * Dead data leaves the disk while writes continue, however it has died. The store is never idle,
 * and nothing calls {@code compact}. This is a scale model with the default proportions.
 */
@Tag("long")
@Tag("generated")
class DiskSpaceTest {
  private static final int BUDGET = 1 << 20;

  /** An upper bound for what an entry takes in a table apart from its value. */
  private static final int OVERHEAD_BYTES = 30;

  private static final long TABLE_HEAP_BYTES = 2560;
  private static final long RANGE_TOMBSTONE_HEAP_BYTES = 80;

  private enum Removal {
    RANGE,
    KEY_BY_KEY,
    EXPIRY,
    EMPTY_VALUE
  }

  /** How long the store stays open. */
  private enum Lifetime {
    /** For many memtables. The writer does the background work, so a seed repeats exactly. */
    LONG,
    /** For about one memtable, with the store's own threads, as in a job that runs every minute. */
    BRIEF
  }

  @Seeds(value = 20, longTier = 1, quick = 1)
  void aSeriesStaysInProportionToWhatItRetains(SeededRandom random) {
    forEachKind(random, Lifetime.LONG, Run::retainASeries);
  }

  /** Closing must not end the background work before it has looked for dead data. */
  @Seeds(value = 20, longTier = 1, quick = 1)
  void aSeriesStaysInProportionIfTheStoreIsOnlyOpenForMoments(SeededRandom random) {
    forEachKind(random, Lifetime.BRIEF, Run::retainASeries);
  }

  /** Range tombstones that reach the last level under a snapshot must not stay on the heap. */
  @Seeds(value = 20, longTier = 2, quick = 1)
  void rangeTombstonesLeaveTheHeapWhileSnapshotsComeAndGo(SeededRandom random) {
    try (Run run = new Run(random, CompactionStyle.LEVELED, Removal.RANGE, Lifetime.LONG)) {
      run.replaceDocuments();
    }
  }

  @Seeds(value = 20, longTier = 1, quick = 1)
  void aMassDeletionFreesItsSpaceOnceNoSnapshotNeedsIt(SeededRandom random) {
    forEachKind(random, Lifetime.LONG, Run::deleteMostKeys);
  }

  private static void forEachKind(SeededRandom random, Lifetime lifetime, Consumer<Run> workload) {
    for (CompactionStyle style : CompactionStyle.values()) {
      for (Removal removal : Removal.values()) {
        try (Run run = new Run(random, style, removal, lifetime)) {
          workload.accept(run);
        }
      }
    }
  }

  private static final class Run implements AutoCloseable {
    private final Path directory = CrashFileSystem.create().getPath("/db");
    private final SeededRandom random;
    private final CompactionStyle style;
    private final Removal removal;
    private final Lifetime lifetime;
    private final int valueBytes;
    private final int sensors;
    private LsmStore store;
    private final AtomicLong nowMillis = new AtomicLong();

    Run(SeededRandom random, CompactionStyle style, Removal removal, Lifetime lifetime) {
      this.random = random;
      this.style = style;
      this.removal = removal;
      this.lifetime = lifetime;
      valueBytes = random.nextInt(300, 2000);
      sensors = List.of(1, 1, 7, 100).get(random.nextInt(4));
      store = open();
    }

    private LsmStore open() {
      LsmOptionsBuilder options =
          Buffered.options()
              .memoryBytes(BUDGET)
              .compactionStyle(style)
              .clock(() -> Instant.ofEpochMilli(nowMillis.get()))
              .random(SeededRandom.of(random.nextLong()));
      if (lifetime == Lifetime.LONG) {
        options.ticker(() -> nowMillis.get() * 1_000_000).executor(Runnable::run);
      }
      return LsmStore.open(directory, options.build());
    }

    private void reopen() {
      store.close();
      store = open();
    }

    /**
     * Clears the key range of each document before writing it, under one snapshot after another.
     */
    void replaceDocuments() {
      int perSnapshot = random.nextInt(BUDGET, 2 * BUDGET) / valueBytes;
      int documents = 5 * perSnapshot;
      for (int first = 0; first < documents; first += perSnapshot) {
        try (Snapshot snapshot = store.snapshot()) {
          for (int document = first; document < first + perSnapshot; document++) {
            store.deleteRange(key(document, 0), key(document, 9));
            store.put(key(document, 0), value(document));
          }
          assertThat(snapshot.get(key(first, 0))).isNull();
        }
      }
      overwriteOtherKeys();
      LsmStats stats = store.stats();
      long tables = stats.levels().stream().mapToLong(LsmStats.Level::tables).sum();
      assertThat(stats.indexBytes())
          .isLessThan(tables * TABLE_HEAP_BYTES + documents / 3 * RANGE_TOMBSTONE_HEAP_BYTES);
    }

    void retainASeries() {
      int maxLiveBytes = lifetime == Lifetime.BRIEF ? BUDGET : 3 * BUDGET;
      int retained = random.nextInt(BUDGET / 3, maxLiveBytes) / valueBytes;
      int interval = removal == Removal.RANGE ? retained / random.nextInt(1, 10) : 1;
      int end = 10 * retained;
      for (int time = 0; time < end; time++) {
        nowMillis.set(time);
        if (removal == Removal.EXPIRY) {
          store.put(key(time), value(time), Duration.ofMillis(retained));
        } else {
          store.put(key(time), value(time));
          if (time >= retained && time % interval == 0) {
            remove(time - retained);
          }
        }
        if (time % (BUDGET / 16 / valueBytes) == 0) {
          if (lifetime == Lifetime.BRIEF) {
            // Measures what closing has left behind, while no compaction is running.
            store.close();
            store =
                LsmStore.open(
                    directory, Buffered.options().memoryBytes(BUDGET).readOnly(true).build());
          }
          assertBounded(retained + interval, time);
          if (lifetime == Lifetime.BRIEF) {
            reopen();
          }
        }
        if (random.nextInt(3 * retained) == 0) {
          reopen();
        }
      }
      assertHas(store, IntStream.range(end - retained, end));
      assertLacks(IntStream.range(0, end - retained - interval));
    }

    void deleteMostKeys() {
      int count = 8 * BUDGET / valueBytes;
      int oneIn = random.nextInt(3, 20);
      IntPredicate stays =
          removal == Removal.RANGE || random.nextBoolean()
              ? time -> time >= count - count / oneIn
              : time -> time % oneIn == 0;
      List<Integer> times = new ArrayList<>(IntStream.range(0, count).boxed().toList());
      if (random.nextBoolean()) {
        Collections.shuffle(times, new Random(random.nextLong()));
      }
      times.forEach(time -> store.put(key(time), value(time)));
      try (Snapshot snapshot = random.nextBoolean() ? store.snapshot() : null) {
        if (removal == Removal.RANGE) {
          remove(count - count / oneIn - 1);
        } else {
          times.stream().filter(time -> !stays.test(time)).forEach(this::remove);
        }
        if (snapshot != null) {
          overwriteOtherKeys();
          assertHas(snapshot, IntStream.range(0, count));
        }
      }
      if (random.nextBoolean()) {
        reopen();
      }

      overwriteOtherKeys();

      assertBounded(count / oneIn + 50, count);
      assertHas(store, IntStream.range(0, count).filter(stays));
      assertLacks(IntStream.range(0, count).filter(stays.negate()));
    }

    private void overwriteOtherKeys() {
      for (int i = 0; i < BUDGET / valueBytes; i++) {
        nowMillis.incrementAndGet();
        store.put(key(Integer.MAX_VALUE, i % 50), value(i));
      }
    }

    /** Removes the value of a time. A range deletion also removes all earlier ones. */
    private void remove(int time) {
      switch (removal) {
        case RANGE ->
            IntStream.range(0, sensors)
                .forEach(sensor -> store.deleteRange(key(sensor, 0), key(sensor, time + 1)));
        case KEY_BY_KEY -> store.delete(key(time));
        case EXPIRY -> store.put(key(time), new byte[1], Duration.ofMillis(100));
        case EMPTY_VALUE -> store.put(key(time), new byte[0]);
      }
    }

    private void assertBounded(long liveValues, long writtenKeys) {
      long liveKeys =
          removal == Removal.EMPTY_VALUE ? Math.max(liveValues, writtenKeys) : liveValues;
      long liveBytes = liveValues * valueBytes + liveKeys * OVERHEAD_BYTES;
      long tableBytes = store.stats().tableBytes();
      assertThat(tableBytes)
          .as("%s, %s, %d sensors, %d live bytes", style, removal, sensors, liveBytes)
          .isLessThan((style == CompactionStyle.LEVELED ? 2 : 4) * liveBytes + BUDGET / 2);
      assertThat(ResourceUsage.diskBytes(directory) - tableBytes)
          .as("other files")
          .isLessThan(2L * BUDGET);
    }

    private void assertHas(LsmView view, IntStream times) {
      assertThat(times.filter(time -> !Arrays.equals(view.get(key(time)), value(time)))).isEmpty();
    }

    private void assertLacks(IntStream times) {
      byte[] removed = removal == Removal.EMPTY_VALUE ? new byte[0] : null;
      assertThat(times.filter(time -> !Arrays.equals(store.get(key(time)), removed))).isEmpty();
    }

    private byte[] key(int time) {
      return key(time % sensors, time);
    }

    private static byte[] key(int sensor, int time) {
      return ByteBuffer.allocate(8).putInt(sensor).putInt(time).array();
    }

    private byte[] value(int time) {
      byte[] value = new byte[valueBytes];
      new SplittableRandom(time).nextBytes(value);
      return value;
    }

    @Override
    public void close() {
      store.close();
    }
  }
}

package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CompactionStyle;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.OperationGenerator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.Slice;
import org.rocksdb.StringAppendOperator;

/**
 * The same histories read the same in RocksDB: what is written, deleted, merged, seen by snapshots
 * and by iterators in both directions with and without bounds, and found again after the store was
 * opened again.
 */
@Tag("long")
@Tag("generated")
class RocksDbDifferentialTest {
  private static final int HISTORIES = 100;
  private static final int KEYS = 50;

  @BeforeAll
  static void needsRocksDb() {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | LinkageError e) {
      abort("skipped, as RocksDB's native library does not load here: " + e);
    }
  }

  private interface Step {
    void run(Pair pair) throws RocksDBException;
  }

  private record Write(int seed, int size) implements Step {
    @Override
    public void run(Pair pair) throws RocksDBException {
      pair.write(SeededRandom.of(seed), size);
    }
  }

  private record Read(int seed) implements Step {
    @Override
    public void run(Pair pair) throws RocksDBException {
      pair.read(SeededRandom.of(seed));
    }
  }

  private record TakeSnapshot() implements Step {
    @Override
    public void run(Pair pair) {
      pair.snapshots.add(pair.store.snapshot());
      pair.theirSnapshots.add(pair.rocks.getSnapshot());
    }
  }

  private record Compact() implements Step {
    @Override
    public void run(Pair pair) throws RocksDBException {
      pair.store.compact();
      pair.rocks.compactRange();
    }
  }

  private record Reopen() implements Step {
    @Override
    public void run(Pair pair) throws RocksDBException {
      pair.closeStores();
      pair.open();
    }
  }

  private static final OperationGenerator<Step> STEPS =
      OperationGenerator.<Step>builder()
          .with(50, r -> new Write(r.nextInt(), 1))
          .with(10, r -> new Write(r.nextInt(), 2 + r.nextInt(20)))
          .with(25, r -> new Read(r.nextInt()))
          .with(3, r -> new TakeSnapshot())
          .with(1, r -> new Compact())
          .with(1, r -> new Reopen())
          .build();

  @Seeds(HISTORIES)
  @Tag("soak")
  void readsLikeRocksDbWithMoreSeeds(SeededRandom random) {
    readsLikeRocksDb(random);
  }

  @Seeds(30)
  void readsLikeRocksDb(SeededRandom random) {
    CompactionStyle style =
        CompactionStyle.values()[random.nextInt(CompactionStyle.values().length)];
    STEPS.check(
        random,
        200,
        steps -> {
          try (Pair pair = new Pair(style)) {
            for (Step step : steps) {
              step.run(pair);
            }
            new Reopen().run(pair);
            new Read(1).run(pair);
          }
        });
  }

  /** Two stores that were told the same. */
  private static final class Pair implements AutoCloseable {
    private final CrashFileSystem disk = CrashFileSystem.create();
    private final Env theirDisk = new RocksMemEnv(Env.getDefault());
    private final LsmOptions options;
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<org.rocksdb.Snapshot> theirSnapshots = new ArrayList<>();
    private LsmStore store;
    private RocksDB rocks;

    Pair(CompactionStyle style) throws RocksDBException {
      options =
          Buffered.options()
              .memoryBytes(1 << 20)
              .memTableBytes(4096)
              .blockBytes(256)
              .compactionStyle(style)
              .mergeOperator(StoreModel.APPEND)
              .random(SeededRandom.of(1))
              .executor(Runnable::run)
              .build();
      store = LsmStore.open(disk.getPath("/db"), options);
      rocks = openRocks();
    }

    void open() throws RocksDBException {
      store = LsmStore.open(disk.getPath("/db"), options);
      rocks = openRocks();
    }

    private RocksDB openRocks() throws RocksDBException {
      try (StringAppendOperator append = new StringAppendOperator("");
          Options theirs =
              new Options()
                  .setEnv(theirDisk)
                  .setCreateIfMissing(true)
                  .setWriteBufferSize(64 << 10)
                  .setMergeOperator(append)) {
        return RocksDB.open(theirs, "/db");
      }
    }

    private enum Change {
      @Weight(2)
      DELETE,
      DELETE_RANGE,
      MERGE,
      @Weight(6)
      PUT
    }

    void write(RandomGenerator random, int size) throws RocksDBException {
      WriteBatch ours = new WriteBatch();
      try (org.rocksdb.WriteBatch theirs = new org.rocksdb.WriteBatch();
          org.rocksdb.WriteOptions how = new org.rocksdb.WriteOptions()) {
        for (int i = 0; i < size; i++) {
          int number = random.nextInt(KEYS);
          byte[] key = key(number);
          byte[] value = new byte[random.nextInt(200)];
          random.nextBytes(value);
          switch (Choices.sample(random, Change.class)) {
            case DELETE -> {
              ours.delete(key);
              theirs.delete(key);
            }
            case DELETE_RANGE -> {
              byte[] to = key(number + random.nextInt(KEYS - number));
              ours.deleteRange(key, to);
              theirs.deleteRange(key, to);
            }
            case MERGE -> {
              ours.merge(key, value);
              theirs.merge(key, value);
            }
            case PUT -> {
              ours.put(key, value);
              theirs.put(key, value);
            }
          }
        }
        store.write(ours);
        rocks.write(how, theirs);
      }
    }

    /** Looks a key up, and walks about; now, or as of a snapshot. */
    void read(RandomGenerator random) throws RocksDBException {
      int snapshot = random.nextInt(snapshots.size() + 1) - 1;
      LsmView view = snapshot < 0 ? store : snapshots.get(snapshot);
      boolean isBounded = random.nextBoolean();
      int from = random.nextInt(KEYS);
      int to = from + random.nextInt(KEYS);
      ReadOptions bounds = ReadOptions.ofDefaults();
      try (Slice first = new Slice(key(from));
          Slice end = new Slice(key(to));
          org.rocksdb.ReadOptions theirs = new org.rocksdb.ReadOptions()) {
        if (snapshot >= 0) {
          theirs.setSnapshot(theirSnapshots.get(snapshot));
        }
        byte[] key = key(random.nextInt(KEYS));
        assertThat(view.get(key)).isEqualTo(rocks.get(theirs, key));

        if (isBounded) {
          bounds = bounds.from(key(from)).to(key(to));
          theirs.setIterateLowerBound(first).setIterateUpperBound(end);
        }
        try (LsmIterator iterator = view.iterator(bounds);
            RocksIterator theirIterator = rocks.newIterator(theirs)) {
          walk(iterator, theirIterator, random);
        }
      }
    }

    private static void walk(LsmIterator ours, RocksIterator theirs, RandomGenerator random) {
      for (int i = 0; i < 20; i++) {
        byte[] target = key(random.nextInt(KEYS));
        switch (ours.isValid() ? random.nextInt(12) : random.nextInt(4)) {
          case 0 -> {
            ours.seekToFirst();
            theirs.seekToFirst();
          }
          case 1 -> {
            ours.seekToLast();
            theirs.seekToLast();
          }
          case 2 -> {
            ours.seek(target);
            theirs.seek(target);
          }
          case 3 -> {
            ours.seekForPrev(target);
            theirs.seekForPrev(target);
          }
          case 4, 5, 6, 7 -> {
            ours.next();
            theirs.next();
          }
          default -> {
            ours.prev();
            theirs.prev();
          }
        }
        assertThat(ours.isValid() ? text(ours.key(), ours.value()) : null)
            .isEqualTo(theirs.isValid() ? text(theirs.key(), theirs.value()) : null);
      }
    }

    private static String text(byte[] key, byte[] value) {
      return HexFormat.of().formatHex(key) + "=" + HexFormat.of().formatHex(value);
    }

    /** Ascending, signed and unsigned differently, of several lengths. */
    private static byte[] key(int number) {
      byte[] key = new byte[1 + number % 3];
      Arrays.fill(key, (byte) 0xFF);
      key[0] = (byte) (5 * (number / 3));
      key[key.length - 1] = (byte) (5 * (number / 3));
      return key;
    }

    void closeStores() {
      snapshots.forEach(Snapshot::close);
      theirSnapshots.forEach(rocks::releaseSnapshot);
      snapshots.clear();
      theirSnapshots.clear();
      store.close();
      rocks.close();
    }

    @Override
    public void close() {
      closeStores();
      theirDisk.close();
    }
  }
}

package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CompactionStyle;
import io.ashlar.storage.lsm.Compression;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStats;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.OperationGenerator;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * Any history of operations reads the same as a sorted map, whatever the options, and whether the
 * store was closed or killed in between. The work in the background is done by the writers, so that
 * a history that fails does so again and can be reduced.
 */
@Tag("generated")
class LsmStoreModelTest {
  private static final int KEYS = 65;
  private static final int[] FIRST_BYTES = {0, 1, 'a', 0x7F, 0x80, 0xFE, 0xFF, 'b'};

  /** Bytes from right to left, without a head: what a careless user would write. */
  static final KeyComparator BACKWARDS =
      new KeyComparator() {
        @Override
        public String name() {
          return "backwards.v1";
        }

        @Override
        public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
          for (int i = 1; i <= Math.min(aLength, bLength); i++) {
            int difference =
                Byte.compareUnsigned(a[aOffset + aLength - i], b[bOffset + bLength - i]);
            if (difference != 0) {
              return difference;
            }
          }
          return Integer.compare(aLength, bLength);
        }
      };

  private record Setup(
      CompactionStyle style,
      CompressionCodec codec,
      KeyComparator order,
      int memTableBytes,
      int tableBytes,
      int blockBytes,
      int filterBits) {
    static Setup any(RandomGenerator random) {
      CompactionStyle[] styles = CompactionStyle.values();
      List<CompressionCodec> codecs = List.of(LZ4, Compression.none(), Compression.zstd(1));
      return new Setup(
          styles[random.nextInt(styles.length)],
          codecs.get(random.nextInt(codecs.size())),
          random.nextInt(3) == 0 ? BACKWARDS : BYTEWISE,
          4096 << random.nextInt(6),
          4096 << random.nextInt(9),
          64 << random.nextInt(7),
          random.nextInt(21));
    }

    LsmOptionsBuilder options() {
      return Buffered.options()
          .compactionStyle(style)
          .compression(codec)
          .comparator(order)
          .memTableBytes(memTableBytes)
          .tableBytes(tableBytes)
          .blockBytes(blockBytes)
          .filterBitsPerKey(filterBits)
          .baseLevelBytes(memTableBytes)
          .levelRatio(3)
          .memoryBytes(2 << 20)
          .compactionThreads(1 + blockBytes % 3)
          .mergeOperator(StoreModel.APPEND)
          .executor(Runnable::run);
    }
  }

  private static final List<Move> SEEKS =
      List.of(Move.SEEK_TO_FIRST, Move.SEEK_TO_LAST, Move.SEEK, Move.SEEK_FOR_PREV);

  private enum Move {
    @Weight(5)
    NEXT,
    @Weight(3)
    PREV,
    SEEK_TO_FIRST,
    SEEK_TO_LAST,
    SEEK,
    SEEK_FOR_PREV
  }

  private static final KeyComparator BYTEWISE = KeyComparator.bytewise();
  private static final CompressionCodec LZ4 = Compression.lz4();

  /** Chosen so that each thing that can be set is at its ends, and with each style once. */
  private static final List<Setup> CHOSEN =
      List.of(
          new Setup(CompactionStyle.LEVELED, LZ4, BYTEWISE, 4096, 4096, 256, 10),
          new Setup(CompactionStyle.LEVELED, LZ4, BYTEWISE, 16384, 4096, 4096, 10),
          new Setup(CompactionStyle.LEVELED, Compression.none(), BYTEWISE, 4096, 16384, 64, 0),
          new Setup(CompactionStyle.LEVELED, LZ4, BACKWARDS, 4096, 4096, 128, 10),
          new Setup(CompactionStyle.LEVELED, Compression.zstd(1), BYTEWISE, 8192, 8192, 512, 2),
          new Setup(CompactionStyle.SIZE_TIERED, LZ4, BYTEWISE, 4096, 4096, 256, 10),
          new Setup(CompactionStyle.SIZE_TIERED, LZ4, BACKWARDS, 4096, 1 << 20, 1024, 10),
          new Setup(CompactionStyle.SIZE_TIERED, Compression.none(), BYTEWISE, 8192, 4096, 64, 20),
          new Setup(CompactionStyle.LEVELED, LZ4, BYTEWISE, 250_000, 4096, 256, 10),
          new Setup(
              CompactionStyle.SIZE_TIERED, Compression.none(), BACKWARDS, 16384, 4096, 4096, 0));

  /** As many more, always the same, as a long run is to have. */
  private static List<Setup> setups(int count) {
    List<Setup> setups = new ArrayList<>(CHOSEN);
    SeededRandom random = SeededRandom.of(0);
    while (setups.size() < count) {
      setups.add(Setup.any(random));
    }
    return setups;
  }

  /** One step of a history. */
  private interface Step {
    void run(World world);
  }

  private record Put(int key, int value, int length) implements Step {
    @Override
    public void run(World world) {
      world.store.put(keyOf(key), valueOf(value, length));
      world.model.put(keyOf(key), valueOf(value, length), Long.MAX_VALUE);
    }
  }

  private record PutForAWhile(int key, int value, int millis) implements Step {
    @Override
    public void run(World world) {
      long until = world.now + millis;
      WriteBatch batch =
          new WriteBatch().put(keyOf(key), valueOf(value, 5), Instant.ofEpochMilli(until));
      world.store.write(batch);
      world.model.put(keyOf(key), valueOf(value, 5), until);
    }
  }

  private record Update(int key, int value) implements Step {
    @Override
    public void run(World world) {
      world.store.update(keyOf(key), old -> valueOf(value, 7));
      world.model.update(keyOf(key), valueOf(value, 7), world.now);
    }
  }

  private record Delete(int key) implements Step {
    @Override
    public void run(World world) {
      world.store.delete(keyOf(key));
      world.model.delete(keyOf(key));
    }
  }

  private record DeleteRange(int from, int to) implements Step {
    @Override
    public void run(World world) {
      world.store.deleteRange(keyOf(from), keyOf(to));
      world.model.deleteRange(keyOf(from), keyOf(to));
    }
  }

  private record Merge(int key, int operand) implements Step {
    @Override
    public void run(World world) {
      world.store.merge(keyOf(key), valueOf(operand, 2));
      world.model.merge(keyOf(key), valueOf(operand, 2));
    }
  }

  /** Many operands of one key, whose order shows in the result. */
  private record MergeChain(int key, int seed, int length) implements Step {
    @Override
    public void run(World world) {
      for (int i = 0; i < length; i++) {
        new Merge(key, seed + i).run(world);
      }
    }
  }

  /** Several changes, of the same keys too, in one batch; a large one bypasses the memtable. */
  private record Batch(int seed, int size, int length) implements Step {
    private enum BatchWrite {
      DELETE,
      MERGE,
      DELETE_RANGE,
      @Weight(2)
      PUT
    }

    @Override
    public void run(World world) {
      WriteBatch batch = new WriteBatch();
      SeededRandom random = SeededRandom.of(seed);
      for (int i = 0; i < size; i++) {
        byte[] key = keyOf(random.nextInt(KEYS));
        byte[] other = keyOf(random.nextInt(KEYS));
        byte[] value = valueOf(random.nextInt(), length);
        switch (Choices.sample(random, BatchWrite.class)) {
          case DELETE -> {
            batch.delete(key);
            world.model.delete(key);
          }
          case MERGE -> {
            batch.merge(key, value);
            world.model.merge(key, value);
          }
          case DELETE_RANGE -> {
            batch.deleteRange(key, other);
            world.model.deleteRange(key, other);
          }
          case PUT -> {
            batch.put(key, value);
            world.model.put(key, value, Long.MAX_VALUE);
          }
        }
      }
      world.store.write(batch);
    }
  }

  private record Get(int key) implements Step {
    @Override
    public void run(World world) {
      assertThat(world.store.get(keyOf(key))).isEqualTo(world.model.get(keyOf(key), world.now));
    }
  }

  /** Fails if the read of one view caches an entry that another view must not see. */
  private record GetInEveryView(int key, boolean isPresentFirst) implements Step {
    @Override
    public void run(World world) {
      if (isPresentFirst) {
        new Get(key).run(world);
      }
      for (int i = 0; i < world.snapshots.size(); i++) {
        assertThat(world.snapshots.get(i).get(keyOf(key)))
            .isEqualTo(world.seen.get(i).get(keyOf(key), world.now));
      }
      new Get(key).run(world);
    }
  }

  private record GetInOtherWays(int seed) implements Step {
    @Override
    public void run(World world) {
      SeededRandom random = SeededRandom.of(seed);
      int index = random.nextInt(world.snapshots.size() + 1);
      LsmView view = index == 0 ? world.store : world.snapshots.get(index - 1);
      StoreModel model = index == 0 ? world.model : world.seen.get(index - 1);
      List<byte[]> keys =
          random.ints(random.nextInt(1, 80), 0, KEYS).mapToObj(LsmStoreModelTest::keyOf).toList();
      assertThat(view.getAll(keys).toArray())
          .isEqualTo(keys.stream().map(key -> model.get(key, world.now)).toArray());
      byte[] expected = model.get(keys.get(0), world.now);
      byte[] target = new byte[expected == null ? 0 : expected.length];
      assertThat(view.get(keys.get(0), target) < 0 ? null : target).isEqualTo(expected);
      assertThat(view.<Integer>get(keys.get(0), ByteBuffer::remaining))
          .isEqualTo(expected == null ? null : (Integer) expected.length);
    }
  }

  /** Every key whose value differs from that in a snapshot makes a conditional write fail. */
  private record WriteIfUnchanged(int seed) implements Step {
    @Override
    public void run(World world) {
      byte[] key = keyOf(Math.floorMod(seed, KEYS));
      byte[] value = valueOf(seed, 9);
      if (!world.snapshots.isEmpty()) {
        int index = Math.floorMod(seed, world.snapshots.size());
        for (int i = 0; i < KEYS; i++) {
          if (!Arrays.equals(
              world.seen.get(index).get(keyOf(i), world.now),
              world.model.get(keyOf(i), world.now))) {
            List<byte[]> keys = new ArrayList<>(List.of(new byte[] {42}, new byte[] {43}));
            keys.add(i % 3, keyOf(i));
            assertThat(
                    world.store.writeIfUnchanged(
                        new WriteBatch().put(key, value), world.snapshots.get(index), keys))
                .as("key %s", i)
                .isFalse();
          }
        }
      }
      boolean isAbsent = world.model.get(key, world.now) == null;
      assertThat(world.store.putIfAbsent(key, value)).isEqualTo(isAbsent);
      if (isAbsent) {
        world.model.put(key, value, Long.MAX_VALUE);
      }
    }
  }

  private record FailingCallbacks(int key) implements Step {
    @Override
    public void run(World world) {
      RuntimeException failure = new IllegalStateException();
      assertThatThrownBy(() ->
              world.store.update(
                  keyOf(key),
                  old -> {
                    throw failure;
                  }))
          .isSameAs(failure);
      assertThat(
              catchThrowable(() ->
                  world.store.<Integer>get(
                      keyOf(key),
                      value -> {
                        throw failure;
                      })))
          .isSameAs(world.model.get(keyOf(key), world.now) == null ? null : failure);
      assertThat(world.store.stats().snapshots()).isEqualTo(world.snapshots.size());
    }
  }

  /** Deletes all keys from one on, or those that begin with it. */
  private record DeleteAll(int key, boolean isPrefix) implements Step {
    @Override
    public void run(World world) {
      byte[] from = keyOf(key);
      boolean byPrefix = isPrefix && world.setup.order.equals(BYTEWISE);
      if (byPrefix) {
        world.store.deletePrefix(from);
      } else {
        world.store.deleteRange(from, null);
      }
      IntStream.range(0, KEYS)
          .mapToObj(LsmStoreModelTest::keyOf)
          .filter(each ->
              byPrefix
                  ? each.length >= from.length
                      && Arrays.equals(each, 0, from.length, from, 0, from.length)
                  : world.comparator().compare(each, from) >= 0)
          .forEach(world.model::delete);
    }
  }

  /** An iterator keeps its content, whatever is flushed and compacted before it is read. */
  private record ReplaceIterator() implements Step {
    @Override
    public void run(World world) {
      world.finishIterator();
      world.kept = world.store.iterator();
      world.keptContent = world.model.copy();
    }
  }

  private record Walk(int seed) implements Step {
    @Override
    public void run(World world) {
      world.walk(world.store, world.model, SeededRandom.of(seed), 12);
    }
  }

  private record TakeSnapshot() implements Step {
    @Override
    public void run(World world) {
      world.snapshots.add(world.store.snapshot());
      world.seen.add(world.model.copy());
    }
  }

  private record ReadSnapshot(int seed, boolean close) implements Step {
    @Override
    public void run(World world) {
      if (world.snapshots.isEmpty()) {
        return;
      }
      SeededRandom random = SeededRandom.of(seed);
      int index = random.nextInt(world.snapshots.size());
      world.walk(world.snapshots.get(index), world.seen.get(index), random, 12);
      if (close) {
        Snapshot snapshot = world.snapshots.remove(index);
        snapshot.close();
        snapshot.close();
        world.seen.remove(index);
      }
    }
  }

  private record Flush() implements Step {
    @Override
    public void run(World world) {
      world.store.flush();
    }
  }

  private record Compact(int from, int to) implements Step {
    @Override
    public void run(World world) {
      if (world.comparator().compare(keyOf(from), keyOf(to)) <= 0) {
        world.store.compactRange(keyOf(from), keyOf(to));
      } else {
        world.store.compact();
      }
    }
  }

  private record Wait(int millis) implements Step {
    @Override
    public void run(World world) {
      world.now += millis;
    }
  }

  private record Reopen(boolean killed) implements Step {
    @Override
    public void run(World world) {
      world.reopen(killed);
    }
  }

  private static final OperationGenerator<Step> STEPS =
      OperationGenerator.<Step>builder()
          .with(40, r -> new Put(r.nextInt(KEYS), r.nextInt(1000), r.nextInt(120)))
          .with(2, r -> new Put(r.nextInt(KEYS), r.nextInt(1000), 1000 + r.nextInt(9000)))
          .with(6, r -> new PutForAWhile(r.nextInt(KEYS), r.nextInt(1000), 1 + r.nextInt(50)))
          .with(8, r -> new Update(r.nextInt(KEYS), r.nextInt(1000)))
          .with(12, r -> new Delete(r.nextInt(KEYS)))
          .with(3, r -> new DeleteRange(r.nextInt(KEYS), r.nextInt(KEYS)))
          .with(8, r -> new Merge(r.nextInt(KEYS), r.nextInt(1000)))
          .with(5, r -> new Batch(r.nextInt(), 1 + r.nextInt(20), r.nextInt(300)))
          .with(20, r -> new Get(r.nextInt(KEYS)))
          .with(10, r -> new GetInEveryView(r.nextInt(KEYS), r.nextBoolean()))
          .with(2, r -> new MergeChain(r.nextInt(KEYS), r.nextInt(1000), 1 + r.nextInt(150)))
          .with(8, r -> new Walk(r.nextInt()))
          .with(4, r -> new GetInOtherWays(r.nextInt()))
          .with(4, r -> new WriteIfUnchanged(r.nextInt()))
          .with(1, r -> new FailingCallbacks(r.nextInt(KEYS)))
          .with(1, r -> new DeleteAll(r.nextInt(KEYS), r.nextBoolean()))
          .with(2, r -> new ReplaceIterator())
          .with(3, r -> new TakeSnapshot())
          .with(4, r -> new ReadSnapshot(r.nextInt(), r.nextInt(3) == 0))
          .with(4, r -> new Flush())
          .with(1, r -> new Compact(r.nextInt(KEYS), r.nextInt(KEYS)))
          .with(4, r -> new Wait(r.nextInt(40)))
          .with(1, r -> new Reopen(false))
          .with(1, r -> new Reopen(true))
          .build();

  @Seeds(value = 12, longTier = 6, quick = 1)
  void readsLikeASortedMap(SeededRandom random) {
    check(random, CHOSEN);
  }

  @Tag("soak")
  @Seeds(2000)
  void readsLikeASortedMapWhateverTheOptions(SeededRandom random) {
    check(random, setups(30));
  }

  private static void check(SeededRandom random, List<Setup> setups) {
    long seed = random.nextLong();
    setups.parallelStream()
        .forEach(setup -> STEPS.check(SeededRandom.of(seed), 300, steps -> run(setup, steps)));
  }

  private static void run(Setup setup, List<Step> steps) {
    try (World world = new World(setup)) {
      for (Step step : steps) {
        step.run(world);
      }
      world.walk(world.store, world.model, SeededRandom.of(1), 200);
      world.reopen(true);
      world.walk(world.store, world.model, SeededRandom.of(2), 200);
      world.store.verify();
    }
  }

  /** A store and what it should hold. */
  private static final class World implements AutoCloseable {
    private final Setup setup;
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<StoreModel> seen = new ArrayList<>();
    private final StoreModel model;
    private CrashFileSystem disk = CrashFileSystem.create();
    private LsmStore store;
    private long now = 1;
    private LsmIterator kept;
    private StoreModel keptContent;

    World(Setup setup) {
      this.setup = setup;
      model = new StoreModel(setup.order);
      store = open();
    }

    private LsmStore open() {
      LsmOptions options =
          setup
              .options()
              .clock(() -> Instant.ofEpochMilli(now))
              .random(SeededRandom.of(disk.operationCount()))
              .build();
      return LsmStore.open(disk.getPath("/db"), options);
    }

    Comparator<byte[]> comparator() {
      return StoreModel.comparator(setup.order);
    }

    void finishIterator() {
      if (kept == null) {
        return;
      }
      kept.seekToFirst();
      for (Map.Entry<byte[], byte[]> entry : keptContent.at(now).entrySet()) {
        compare(kept, entry);
        assertThat(kept.expiresAt()).isEqualTo(keptContent.expiresAt(entry.getKey()));
        kept.next();
      }
      compare(kept, null);
      kept.close();
      kept.close();
      kept = null;
    }

    /** Once no reader needs them, obsolete tables are gone. */
    private void verifyFiles() {
      try (Stream<Path> files = Files.list(disk.getPath("/db"))) {
        assertThat(files.filter(file -> file.toString().endsWith(".sst")))
            .hasSize(store.stats().levels().stream().mapToInt(LsmStats.Level::tables).sum());
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void reopen(boolean killed) {
      finishIterator();
      verifyFiles();
      snapshots.clear();
      seen.clear();
      if (killed) {
        CrashFileSystem after = disk.crash(CrashPolicy.PROCESS_KILL, SeededRandom.of(now));
        store.close();
        disk = after;
      } else {
        store.close();
      }
      store = open();
    }

    /** Moves about at random, and compares each place. */
    void walk(LsmView view, StoreModel expected, RandomGenerator random, int moves) {
      UnaryOperator<TreeMap<byte[], byte[]>> bounded = UnaryOperator.identity();
      ReadOptions options = ReadOptions.ofDefaults();
      if (random.nextInt(3) == 0) {
        byte[] from = keyOf(random.nextInt(KEYS));
        byte[] to = keyOf(random.nextInt(KEYS));
        options = options.from(from).to(to);
        bounded =
            all ->
                comparator().compare(from, to) < 0
                    ? new TreeMap<>(all.subMap(from, to))
                    : new TreeMap<>(comparator());
      }
      try (LsmIterator iterator = view.iterator(options)) {
        TreeMap<byte[], byte[]> map = bounded.apply(expected.at(now));
        long seekTime = now;
        Map.Entry<byte[], byte[]> at = null;
        for (int i = 0; i < moves; i++) {
          if (random.nextInt(8) == 0) {
            now += random.nextInt(20); // Steps keep the time of the last seek.
          }
          byte[] target = keyOf(random.nextInt(KEYS));
          Move move =
              at == null
                  ? SEEKS.get(random.nextInt(SEEKS.size()))
                  : Choices.sample(random, Move.class);
          if (SEEKS.contains(move) && seekTime != now) {
            seekTime = now;
            map = bounded.apply(expected.at(now));
          }
          switch (move) {
            case SEEK_TO_FIRST -> {
              iterator.seekToFirst();
              at = map.firstEntry();
            }
            case SEEK_TO_LAST -> {
              iterator.seekToLast();
              at = map.lastEntry();
            }
            case SEEK -> {
              iterator.seek(target);
              at = map.ceilingEntry(target);
            }
            case SEEK_FOR_PREV -> {
              iterator.seekForPrev(target);
              at = map.floorEntry(target);
            }
            case NEXT -> {
              iterator.next();
              at = map.higherEntry(at.getKey());
            }
            case PREV -> {
              iterator.prev();
              at = map.lowerEntry(at.getKey());
            }
          }
          compare(iterator, at);
          if (at != null) {
            assertThat(iterator.expiresAt()).isEqualTo(expected.expiresAt(at.getKey()));
          }
        }
      }
    }

    private static void compare(
        LsmIterator iterator, Map.@Nullable Entry<byte[], byte[]> expected) {
      boolean isThere =
          expected == null
              ? !iterator.isValid()
              : iterator.isValid()
                  && Arrays.equals(iterator.key(), expected.getKey())
                  && Arrays.equals(iterator.value(), expected.getValue());
      if (!isThere) { // Told only then: the texts cost more than the scan.
        String found = iterator.isValid() ? text(iterator.key(), iterator.value()) : "nowhere";
        String wanted = expected == null ? "nowhere" : text(expected.getKey(), expected.getValue());
        assertThat(found).isEqualTo(wanted);
      }
    }

    private static String text(byte[] key, byte[] value) {
      HexFormat hex = HexFormat.of();
      return hex.formatHex(key) + "=" + hex.formatHex(value);
    }

    @Override
    public void close() {
      store.close();
    }
  }

  /** Keys that begin alike, sort by their first bit, or are empty. */
  private static byte[] keyOf(int index) {
    if (index == KEYS - 1) {
      return new byte[0];
    }
    byte[] key = new byte[1 + index / 8];
    Arrays.fill(key, (byte) (index / 8 % 2 == 0 ? 0xFF : 7));
    key[0] = (byte) FIRST_BYTES[index % 8];
    return key;
  }

  private static byte[] valueOf(int seed, int length) {
    byte[] value = new byte[length];
    SeededRandom.of(seed).nextBytes(value);
    Arrays.fill(value, 0, length / 2, (byte) seed);
    return value;
  }
}

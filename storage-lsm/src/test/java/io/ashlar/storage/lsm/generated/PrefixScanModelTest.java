package io.ashlar.storage.lsm.generated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CompactionStyle;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

/**
 * A scan of one prefix returns that prefix's part of a sorted map, whichever rules and filters the
 * tables were written with. Other scans lose nothing through what a prefix scan has recorded.
 *
 * <p>A key is a name and a number of two bytes. The names are prefixes of each other, and the bytes
 * of the numbers are close to their letters, so the keys of different names lie between each other.
 */
@Tag("generated")
class PrefixScanModelTest {
  private static final List<String> NAMES = List.of("", "a", "aa", "ab", "aab", "b", "ba", "c");
  private static final int NUMBERS = 400;

  /** Fails on some keys, and claims too long a prefix for others. */
  private static final PrefixExtractor CARELESS =
      new PrefixExtractor() {
        @Override
        public String name() {
          return "careless.v1";
        }

        @Override
        public int prefixLength(byte[] key, int offset, int length) {
          if (key[offset + length - 1] % 7 == 0) {
            throw new IllegalArgumentException("a multiple of seven");
          }
          return key[offset + length - 1] % 5 == 0 ? length + 1 : length / 2;
        }
      };

  private static final List<PrefixExtractor> RULES =
      List.of(
          PrefixExtractor.withoutSuffix(2),
          PrefixExtractor.withoutSuffix(2),
          PrefixExtractor.withoutSuffix(2),
          PrefixExtractor.withoutSuffix(1),
          PrefixExtractor.fixedLength(1),
          PrefixExtractor.fixedLength(3),
          CARELESS);

  private enum Step {
    PUT(12),
    PUT_RUN(3),
    DELETE(3),
    DELETE_RUN(5),
    DELETE_RANGE(1),
    MERGE(3),
    FLUSH(6),
    COMPACT_RANGE(1),
    REPLACE_SNAPSHOT(2),
    REOPEN_WITH_ANOTHER_RULE(1),
    PREFIX_SCAN(16),
    FULL_SCAN(4),
    GET(3);

    private final int weight;

    Step(int weight) {
      this.weight = weight;
    }

    static Step sample(SeededRandom random) {
      int rest = random.nextInt(Arrays.stream(values()).mapToInt(step -> step.weight).sum());
      for (Step step : values()) {
        rest -= step.weight;
        if (rest < 0) {
          return step;
        }
      }
      throw new AssertionError();
    }
  }

  private final Path directory = CrashFileSystem.create().getPath("/db");
  private SeededRandom random;
  private KeyComparator order;
  private StoreModel model;
  private LsmStore store;
  private @Nullable PrefixExtractor rule;
  private Snapshot snapshot;
  private StoreModel snapshotModel;

  @Seeds(value = 500, longTier = 20, quick = 3)
  void aPrefixScanReadsLikeASortedMap(SeededRandom seeded) {
    random = seeded;
    order = random.nextInt(4) == 0 ? LsmStoreModelTest.BACKWARDS : KeyComparator.bytewise();
    model = new StoreModel(order);
    open();
    try {
      for (int i = 0; i < 250; i++) {
        run(Step.sample(random));
      }
      scanEverything(store, model);
    } finally {
      store.close();
    }
  }

  private void open() {
    LsmOptionsBuilder options =
        Buffered.options()
            .comparator(order)
            .mergeOperator(StoreModel.APPEND)
            .memoryBytes(2 << 20)
            .memTableBytes(4096 << random.nextInt(6))
            .tableBytes(4096 << random.nextInt(4))
            .blockBytes(64 << random.nextInt(7))
            .filterBitsPerKey(random.nextInt(8) == 0 ? 0 : 10)
            .compactionStyle(
                random.nextBoolean() ? CompactionStyle.LEVELED : CompactionStyle.SIZE_TIERED)
            .random(random.fork(random.nextInt()))
            .executor(Runnable::run);
    rule = random.nextInt(8) == 0 ? null : RULES.get(random.nextInt(RULES.size()));
    if (rule != null) {
      options.prefixExtractor(rule);
    }
    store = LsmStore.open(directory, options.build());
    takeSnapshot();
  }

  private void takeSnapshot() {
    snapshot = store.snapshot();
    snapshotModel = model.copy();
  }

  private void run(Step step) {
    byte[] key = anyKey();
    byte[] value = {(byte) random.nextInt()};
    boolean readsSnapshot = random.nextInt(4) == 0;
    LsmView view = readsSnapshot ? snapshot : store;
    StoreModel expected = readsSnapshot ? snapshotModel : model;
    switch (step) {
      case PUT -> write(List.of(key), value);
      case PUT_RUN -> write(anyRun(), value);
      case DELETE -> write(List.of(key), null);
      case DELETE_RUN -> write(anyRun(), null);
      case DELETE_RANGE -> {
        byte[] end = anyKey();
        store.deleteRange(key, end);
        model.deleteRange(key, end);
      }
      case MERGE -> {
        store.merge(key, value);
        model.merge(key, value);
      }
      case FLUSH -> store.flush();
      case COMPACT_RANGE -> store.compactRange(key, anyKey());
      case REPLACE_SNAPSHOT -> {
        snapshot.close();
        takeSnapshot();
      }
      case REOPEN_WITH_ANOTHER_RULE -> {
        store.close();
        open();
      }
      case PREFIX_SCAN -> scanPrefixOf(key, view, expected);
      case FULL_SCAN -> scanEverything(view, expected);
      case GET -> assertThat(view.get(key)).isEqualTo(expected.get(key, 0));
    }
  }

  /** Writes one batch, which deletes the keys if the value is null. */
  private void write(List<byte[]> keys, byte @Nullable [] value) {
    WriteBatch batch = new WriteBatch();
    for (byte[] key : keys) {
      if (value == null) {
        batch.delete(key);
        model.delete(key);
      } else {
        batch.put(key, value);
        model.put(key, value, Long.MAX_VALUE);
      }
    }
    store.write(batch);
  }

  private void scanEverything(LsmView view, StoreModel expected) {
    compare(view, ReadOptions.ofDefaults(), expected.at(0));
  }

  private void scanPrefixOf(byte[] key, LsmView view, StoreModel expected) {
    byte[] prefix = prefixOf(key);
    if (prefix == null) {
      return;
    }
    ReadOptions options =
        ReadOptions.ofDefaults().exactPrefix(prefix).fillCache(random.nextBoolean());
    TreeMap<byte[], byte[]> entries = expected.at(0);
    entries.keySet().removeIf(each -> !Arrays.equals(prefixOf(each), prefix));
    if (random.nextInt(3) == 0) {
      options = options.from(key);
      entries.headMap(key).clear();
    }
    if (random.nextInt(3) == 0) {
      byte[] end = Arrays.copyOf(key, key.length);
      end[end.length - 1 - random.nextInt(2)] += (byte) random.nextInt(3);
      options = options.to(end);
      entries.tailMap(end).clear();
    }
    compare(view, options, entries);
  }

  private byte @Nullable [] prefixOf(byte[] key) {
    try {
      int length = rule == null ? -1 : rule.prefixLength(key, 0, key.length);
      return length < 0 || length > key.length ? null : Arrays.copyOf(key, length);
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  /** Scans everything in one direction, and then seeks and turns at random. */
  private void compare(LsmView view, ReadOptions options, TreeMap<byte[], byte[]> expected) {
    try (LsmIterator iterator = view.iterator(options)) {
      boolean forwards = random.nextBoolean();
      Runnable seekToStart = forwards ? iterator::seekToFirst : iterator::seekToLast;
      Runnable advance = forwards ? iterator::next : iterator::prev;
      seekToStart.run();
      for (Map.Entry<byte[], byte[]> entry :
          (forwards ? expected : expected.descendingMap()).entrySet()) {
        assertAt(iterator, entry, options);
        advance.run();
      }
      assertAt(iterator, null, options);

      byte[] target = anyKey();
      iterator.seek(target);
      assertAt(iterator, expected.ceilingEntry(target), options);
      if (iterator.isValid()) {
        iterator.prev();
        assertAt(iterator, expected.lowerEntry(target), options);
      }
      iterator.seekForPrev(target);
      assertAt(iterator, expected.floorEntry(target), options);
      if (iterator.isValid()) {
        iterator.next();
        assertAt(iterator, expected.higherEntry(target), options);
      }
    }
  }

  private static void assertAt(
      LsmIterator iterator, Map.@Nullable Entry<byte[], byte[]> expected, ReadOptions options) {
    byte[][] found = iterator.isValid() ? new byte[][] {iterator.key(), iterator.value()} : null;
    byte[][] wanted =
        expected == null ? null : new byte[][] {expected.getKey(), expected.getValue()};
    if (!Arrays.deepEquals(found, wanted)) {
      throw new AssertionError(
          options
              + " found "
              + Arrays.deepToString(found)
              + " instead of "
              + Arrays.deepToString(wanted));
    }
  }

  private byte[] anyKey() {
    return key(anyName(), random.nextInt(NUMBERS));
  }

  /** Returns consecutive keys of one name, often so many that iterators record their deletion. */
  private List<byte[]> anyRun() {
    String name = anyName();
    int from = random.nextBoolean() ? 0 : random.nextInt(NUMBERS);
    int to = random.nextBoolean() ? NUMBERS : from + random.nextInt(NUMBERS - from);
    return IntStream.range(from, to).mapToObj(number -> key(name, number)).toList();
  }

  private String anyName() {
    return NAMES.get(random.nextInt(NAMES.size()));
  }

  private static byte[] key(String name, int number) {
    byte[] key = Arrays.copyOf(name.getBytes(UTF_8), name.length() + 2);
    key[name.length()] = (byte) ('a' - 1 + number / 100);
    key[name.length() + 1] = (byte) (number % 100);
    return key;
  }
}

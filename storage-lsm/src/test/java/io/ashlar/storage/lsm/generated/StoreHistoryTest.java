package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CompactionStyle;
import io.ashlar.storage.lsm.Compression;
import io.ashlar.storage.lsm.Internals;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmOptions;
import io.ashlar.storage.lsm.LsmOptionsBuilder;
import io.ashlar.storage.lsm.LsmStats;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.MemoryBudget;
import io.ashlar.storage.lsm.RangeEstimate;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.StallPolicy;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.WriteStallException;
import io.ashlar.storage.lsm.background.MemTableQuota;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.recovery.FaultHistoryContract;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Random histories of a store, with batches that are larger than its memtable. */
@Tag("generated")
class StoreHistoryTest extends FaultHistoryContract<LsmStore, NavigableMap<String, String>> {
  private static final int KEYS = 100;
  private static final StorageCodec<String> TEXT = StorageCodec.strings();

  private final KeyComparator descending =
      new KeyComparator() {
        @Override
        public String name() {
          return "descending.v1";
        }

        @Override
        public int compare(byte[] a, int aOffset, int aLength, byte[] b, int bOffset, int bLength) {
          if (!isCompactingOnRequest) {
            mayRunOutOfMemory();
          }
          return Arrays.compareUnsigned(
              b, bOffset, bOffset + bLength, a, aOffset, aOffset + aLength);
        }
      };

  /** Snapshots of the current run, with the content that each must keep. */
  private final List<Map.Entry<Snapshot, NavigableMap<String, String>>> snapshots =
      new ArrayList<>();

  private final AtomicLong ticker = new AtomicLong();

  /** Each reading is usually a minute later, so failed background work is retried at once. */
  private Duration tick = Duration.ofMinutes(1);

  private final HeldExecutor executor = new HeldExecutor();
  private LsmOptionsBuilder options;
  private MemoryBudget budget;
  private Durability durability;
  private boolean isDescending;

  private boolean isCompactingOnRequest;

  private int losses;
  private long nowMillis;
  private int lastValue;

  StoreHistoryTest() {
    operation("small batch", 14, store -> writeBatch(store, 1 + random().nextInt(8)));
    operation("batch larger than the memtable", 3, store -> writeBatch(store, 80));
    operation("writes while no flush runs", 2, this::writeUntilStalled);
    operation("estimate", 1, this::estimate);
    operation("other stores use up the budget", 3, this::exhaustBudget);
    includeWindows();
    require(MAPPED_MEMORY, "stall", "flush that the budget requests");
    for (FileLoss.Kind kind : FileLoss.Kind.values()) {
      require("loss of " + kind);
    }
    operation("single write", 8, this::writeOne);
    operation("conditional write", 3, this::writeIfUnchanged);
    operation(
        "sync",
        1,
        store ->
            write(
                state(),
                Survives.POWER_LOSS,
                () -> store.write(new WriteBatch(), WriteOptions.sync())));
    operation(
        "flush",
        3,
        store -> {
          store.flush();
          acknowledge(Survives.POWER_LOSS);
        });
    operation(
        "compactRange",
        1,
        store -> compact(() -> store.compactRange(bytes(isDescending ? "6" : "2"), bytes("4"))));
    operation("put that expires", 2, this::putAndExpire);

    operation("compact", 1, store -> compact(store::compact));
    operation("verify", 1, LsmStore::verify);
    operation("backup", 1, store -> copy(store::backup));
    operation("get", 2, store -> verify(store, state()));
    operation("open a snapshot", 1, store -> snapshots.add(Map.entry(store.snapshot(), state())));
    operation(
        "read a snapshot",
        2,
        store -> {
          assertThat(store.stats().snapshots()).isEqualTo(snapshots.size());
          if (!snapshots.isEmpty()) {
            Map.Entry<Snapshot, NavigableMap<String, String>> old =
                snapshots.remove(random().nextInt(snapshots.size()));
            try (Snapshot snapshot = old.getKey()) {
              verify(snapshot, old.getValue());
            }
          }
        });
  }

  private static byte[] bytes(String text) {
    return TEXT.encode(text);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? null : TEXT.decode(bytes);
  }

  private String key() {
    return Integer.toString(random().nextInt(KEYS));
  }

  private String value() {
    return ++lastValue + "v".repeat(random().nextInt(lastValue % 40 == 0 ? 5_000 : 200));
  }

  private static Survives guarantee(Durability durability) {
    return switch (durability) {
      case SYNC -> Survives.POWER_LOSS;
      case OS_BUFFERED -> Survives.KILL;
      case NONE -> Survives.CLOSE;
    };
  }

  private void writeBatch(LsmStore store, int size) {
    Durability chosen =
        random().nextBoolean() ? durability : Durability.values()[random().nextInt(3)];
    writeBatch(store, size, WriteOptions.ofDefaults().with(chosen));
  }

  /** The store reads from all its memtables and segments, and a rejected write has no effect. */
  private void writeUntilStalled(LsmStore store) {
    store.write(new WriteBatch(), Buffered.WRITES); // Flushes the writes that are not logged.
    executor.hold();
    try {
      for (int left = random().nextInt(24); left > 0; left--) {
        WriteOptions logged = random().nextInt(4) == 0 ? WriteOptions.sync() : Buffered.WRITES;
        writeBatch(
            store,
            random().nextInt(8) == 0 ? 40 : 4 + random().nextInt(16),
            logged.with(StallPolicy.failFast()));
      }
    } catch (WriteStallException e) {
      count("stall");
      verify(store, state());
    } catch (StorageException e) {
      // The held executor cannot retry a flush that has failed in an earlier step.
      if (!e.getMessage().startsWith("cannot flush now")) {
        throw e;
      }
      verify(store, state());
    } finally {
      executor.release();
    }
  }

  /**
   * With an executor, only the next write retries a plan that has run out of memory, and none can
   * come.
   */
  private void compact(Runnable request) {
    isCompactingOnRequest = true;
    try {
      request.run();
    } finally {
      isCompactingOnRequest = false;
    }
  }

  private void estimate(LsmStore store) {
    byte[] first = bytes(isDescending ? "~" : "");
    byte[] middle = bytes(key());
    LsmStats stats = store.stats();
    RangeEstimate all = store.estimate(first, null);
    long inTables = stats.levels().stream().mapToLong(LsmStats.Level::entries).sum();
    assertThat(all.entries()).isGreaterThanOrEqualTo(Math.max(inTables, state().size()));
    assertThat(all.bytes())
        .isBetween(stats.tableBytes(), stats.tableBytes() + stats.memTableBytes());
    // Each part of each memtable is rounded.
    assertThat(store.estimate(first, middle).bytes() + store.estimate(middle, null).bytes())
        .isBetween(all.bytes() - stats.memTables(), all.bytes() + stats.memTables());
  }

  /** For a moment, two stuck stores use up the budget, which flushes this store's memtable. */
  private void exhaustBudget(LsmStore store) {
    if (budget == null) {
      return;
    }
    long flushedBefore = store.stats().tableBytesWritten();
    Supplier<MemTableQuota.Usage> stuck = () -> new MemTableQuota.Usage(budget.bytes(), 0, false);
    MemTableQuota quota = Internals.quotaOf(budget);
    // A full disk lasts until this step ends, so without its pause the flush would be retried
    // forever.
    Duration usualTick = tick;
    tick = Duration.ofMillis(1);
    try (MemTableQuota.Account one = quota.new Account(stuck, () -> {});
        MemTableQuota.Account other = quota.new Account(stuck, () -> {})) {
      one.open();
      other.open();
    } finally {
      tick = usualTick;
    }
    if (store.stats().tableBytesWritten() > flushedBefore) {
      count("flush that the budget requests");
    }
  }

  private enum BatchWrite {
    DELETE_RANGE,
    @Weight(7)
    DELETE,
    @Weight(6)
    MERGE,
    @Weight(26)
    PUT
  }

  private void writeBatch(LsmStore store, int size, WriteOptions writing) {
    NavigableMap<String, String> next = new TreeMap<>(state());
    WriteBatch batch = new WriteBatch();
    for (int i = 0; i < size; i++) {
      String key = key();
      String value = value();
      BatchWrite kind = Choices.sample(random(), BatchWrite.class);
      if (kind == BatchWrite.DELETE_RANGE && isDescending) {
        batch.deleteRange(bytes(key + "5"), bytes(key));
        next.subMap(key, false, key + "5", true).clear();
      } else if (kind == BatchWrite.DELETE_RANGE) {
        batch.deleteRange(bytes(key), bytes(key + "5"));
        next.subMap(key, key + "5").clear();
      } else if (kind == BatchWrite.DELETE) {
        batch.delete(bytes(key));
        next.remove(key);
      } else if (kind == BatchWrite.MERGE) {
        batch.merge(bytes(key), bytes(value));
        next.merge(key, value, String::concat);
      } else {
        batch.put(bytes(key), bytes(value));
        next.put(key, value);
      }
    }

    write(next, guarantee(writing.durability()), () -> store.write(batch, writing));
  }

  private enum SingleWrite {
    DELETE,
    DELETE_PREFIX,
    MERGE,
    UPDATE,
    PUT_WITH_EXPIRY,
    PUT_IF_ABSENT,
    PUT
  }

  private void writeOne(LsmStore store) {
    NavigableMap<String, String> next = new TreeMap<>(state());
    String key = key();
    String value = value();
    Runnable action;
    switch (Choices.sample(random(), SingleWrite.class)) {
      case DELETE -> {
        next.remove(key);
        action = () -> store.delete(bytes(key));
      }
      case DELETE_PREFIX -> {
        if (isDescending) {
          return; // Prefixes need the bytewise order.
        }
        next.keySet().removeIf(each -> each.startsWith(key));
        action = () -> store.deletePrefix(bytes(key));
      }
      case MERGE -> {
        next.merge(key, value, String::concat);
        action = () -> store.merge(bytes(key), bytes(value));
      }
      case UPDATE -> {
        next.merge(key, value, String::concat);
        action =
            () -> store.update(bytes(key), old -> bytes(old == null ? value : text(old) + value));
      }
      case PUT_WITH_EXPIRY -> {
        next.put(key, value);
        action = () -> store.put(bytes(key), bytes(value), Duration.ofDays(1));
      }
      case PUT_IF_ABSENT -> {
        if (next.putIfAbsent(key, value) != null) {
          assertThat(store.putIfAbsent(bytes(key), bytes(value))).isFalse();
          return;
        }
        action = () -> assertThat(store.putIfAbsent(bytes(key), bytes(value))).isTrue();
      }
      case PUT -> {
        next.put(key, value);
        action = () -> store.put(bytes(key), bytes(value));
      }
      default -> throw new AssertionError("an unknown write");
    }
    write(next, guarantee(durability), action);
  }

  /** The value has expired before anything reads it, so it must hide the older values for good. */
  private void putAndExpire(LsmStore store) {
    NavigableMap<String, String> next = new TreeMap<>(state());
    String key = key();
    next.remove(key);
    try {
      write(
          next,
          guarantee(durability),
          () -> store.put(bytes(key), bytes(value()), Duration.ofMillis(1)));
    } finally {
      nowMillis += 2;
    }
  }

  /**
   * Uses the oldest open snapshot, so that flushes and compactions lie between it and the write.
   */
  private void writeIfUnchanged(LsmStore store) {
    String key = key();
    String value = value();
    WriteBatch batch = new WriteBatch().put(bytes(key), bytes(value));
    List<byte[]> keys = List.of(bytes(key));
    if (!snapshots.isEmpty()
        && !Objects.equals(snapshots.get(0).getValue().get(key), state().get(key))) {
      assertThat(store.writeIfUnchanged(batch, snapshots.get(0).getKey(), keys)).isFalse();
      return;
    }
    NavigableMap<String, String> next = new TreeMap<>(state());
    next.put(key, value);
    try (Snapshot now = store.snapshot()) {
      write(
          next,
          guarantee(durability),
          () -> assertThat(store.writeIfUnchanged(batch, now, keys)).isTrue());
    }
  }

  private void verify(LsmView view, NavigableMap<String, String> expected) {
    List<String> keys = IntStream.range(0, 20).mapToObj(i -> key()).toList();
    List<byte[]> values = view.getAll(keys.stream().map(StoreHistoryTest::bytes).toList());
    for (int i = 0; i < keys.size(); i++) {
      String value = expected.get(keys.get(i));
      assertThat(text(values.get(i))).isEqualTo(value);
      assertThat(text(view.get(bytes(keys.get(i))))).isEqualTo(value);
    }
    assertThat(scan(view)).isEqualTo(expected);
    List<Map.Entry<String, String>> backward = new ArrayList<>();
    try (LsmIterator iterator = view.iterator()) {
      for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
        backward.add(Map.entry(text(iterator.key()), text(iterator.value())));
      }
    }
    assertThat(backward)
        .isEqualTo(List.copyOf((isDescending ? expected : expected.descendingMap()).entrySet()));
  }

  static NavigableMap<String, String> scan(LsmView view) {
    NavigableMap<String, String> content = new TreeMap<>();
    try (LsmIterator iterator = view.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        content.put(text(iterator.key()), text(iterator.value()));
      }
    }
    return content;
  }

  @Override
  protected int histories() {
    return Tier.select(2, 30, 2_000);
  }

  @Override
  protected NavigableMap<String, String> begin() {
    isDescending = option("comparator", List.of(false, true));

    return new TreeMap<>();
  }

  @Override
  protected void configure() {
    snapshots.clear();
    durability = option("durability", List.of(Durability.values()));
    options =
        LsmOptions.builder()
            .writeOptions(
                WriteOptions.ofDefaults()
                    .with(durability)
                    .with(
                        option(
                            "onStall",
                            List.of(StallPolicy.block(), StallPolicy.maxWait(Duration.ofDays(1))))))
            .comparator(isDescending ? descending : KeyComparator.bytewise())
            .compactionStyle(option("compactionStyle", List.of(CompactionStyle.values())))
            .compression(
                option(
                    "compression",
                    List.of(Compression.none(), Compression.lz4(), Compression.zstd(1))))
            .memTableBytes(option("memTableBytes", List.of(4_096, 32_768)))
            .tableBytes(option("tableBytes", List.of(4_096, 1 << 20)))
            .blockBytes(option("blockBytes", List.of(256, 4_096)))
            .filterBitsPerKey(option("filterBitsPerKey", List.of(0, 10)))
            .baseLevelBytes(option("baseLevelBytes", List.of(4_096, 65_536)))
            .levelRatio(option("levelRatio", List.of(3, 10)))
            .reserveBytes(option("reserveBytes", List.of(0, 8_192)))
            .maxOpenTables(option("maxOpenTables", List.of(16, 1_000)))
            .compactionThreads(option("compactionThreads", List.of(1, 3)))
            .memoryBytes(option("memoryBytes", List.of(1 << 20, 2 << 20)))
            .compactionBytesPerSecond(
                option("compactionBytesPerSecond", List.of(1L << 30, Long.MAX_VALUE)))
            .mergeOperator(StoreModel.APPEND)
            .executor(executor)
            .clock(() -> Instant.ofEpochMilli(nowMillis))
            .ticker(() -> ticker.addAndGet(tick.toNanos()))
            .random(SeededRandom.of(random().nextLong()));
    budget =
        option("memory is shared", List.of(false, true)) ? MemoryBudget.ofBytes(1 << 20) : null;
    if (budget != null) {
      // The stores of the crash images share it too, and have tables with the same numbers.
      options.memory(budget);
    }
  }

  @Override
  protected LsmStore open(Path directory) {
    return LsmStore.open(directory, options.readOnly(false).build());
  }

  @Override
  protected NavigableMap<String, String> read(LsmStore store) {
    return scan(store);
  }

  /** A read-only store and a repaired copy must agree with the recovered store. */
  @Override
  protected NavigableMap<String, String> inspect(Path directory) {
    NavigableMap<String, String> readOnly = null;
    if (Files.exists(directory.resolve("CURRENT")) && random().nextInt(6) == 0) {
      try (LsmStore store = LsmStore.open(directory, options.readOnly(true).build())) {
        readOnly = scan(store);
      }
      assertThat(((CrashFileSystem) directory.getFileSystem()).operationCount(OperationKind.WRITE))
          .isZero();
    }
    NavigableMap<String, String> content;
    try (LsmStore store = open(directory)) {
      content = scan(store);
      assertThat(readOnly).isIn(null, content);
    }
    if (random().nextInt(8) == 0) {
      FileLoss.Kind kind = FileLoss.Kind.values()[losses++ % FileLoss.Kind.values().length];
      if (new FileLoss(options, random(), kind).run(afterKill(directory), executor)) {
        count("loss of " + kind);
      }
    }
    if (random().nextInt(30) == 0) {
      Path copy = directory.resolveSibling("repaired");
      LsmStore.repair(directory, copy, options.build());
      try (LsmStore store = open(copy)) {
        assertThat(scan(store)).isEqualTo(content);
      }
    }
    return content;
  }

  private Path afterKill(Path directory) {
    CrashFileSystem disk = (CrashFileSystem) directory.getFileSystem();
    return disk.crash(CrashPolicy.PROCESS_KILL, random()).getPath(directory.toString());
  }

  @Override
  protected boolean isWritable(LsmStore store) {
    return store.stats().isWritable();
  }

  @Override
  protected boolean isFatal(FileOperation failed, boolean isDiskFull) {
    return failed.path().contains("MANIFEST")
        || failed.path().contains("CURRENT")
        || (!isDiskFull && failed.kind() == OperationKind.WRITE && failed.path().endsWith(".log"));
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }
}

package io.ashlar.storage.lsm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.state.FilterMemory;
import io.ashlar.storage.lsm.state.OpenTable;
import io.ashlar.storage.lsm.state.ReadState;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.files.FileFault;
import io.ashlar.testkit.files.FileOperation;
import io.ashlar.testkit.files.OperationKind;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Situations after which a store must go on as before, and open again. */
@Tag("ci")
class EverydayTroubleTest {
  private static final int OPENINGS =
      Integer.getInteger("ashlar.lsm.openings", Tier.select(200, 300, 10_000));
  private static final byte[] VALUE = {1};

  private final CrashFileSystem disk = CrashFileSystem.create();
  private final Path directory = disk.getPath("/db");
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private long nanos;

  private LsmOptionsBuilder options() {
    return LsmOptions.builder()
        .memoryBytes(1 << 20)
        .clock(() -> now)
        .ticker(() -> nanos)
        .random(SeededRandom.of(disk.operationCount()))
        .executor(Runnable::run);
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static byte[] noise(int seed, int length) {
    byte[] bytes = new byte[length];
    SeededRandom.of(seed).nextBytes(bytes);
    return bytes;
  }

  private static int tables(LsmStore store) {
    return store.stats().levels().stream().mapToInt(LsmStats.Level::tables).sum();
  }

  // Every event leaves something small behind

  /** Red when small tables are moved down, as larger ones are: there are as many as openings. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void reopeningForEachWriteCreatesFewTables(boolean ascending) {
    SeededRandom random = SeededRandom.of(1);
    Set<Integer> keys = new HashSet<>();
    int mostTables = 0;
    for (int i = 0; i < OPENINGS; i++) {
      int key = ascending ? i : random.nextInt(1 << 30);
      keys.add(key);
      try (LsmStore store = LsmStore.open(directory, options().build())) {
        store.put(key(key), VALUE);
        mostTables = Math.max(mostTables, tables(store));
      }
    }

    System.out.println(OPENINGS + " openings: " + mostTables + " tables at most");
    assertThat(mostTables).isLessThan(20);
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      assertThat(keys).allSatisfy(key -> assertThat(store.get(key(key))).isEqualTo(VALUE));
    }
  }

  /** Red when closing does not wait for small merges: none of them would ever begin. */
  @Test
  void aStoreThatIsAlwaysClosedImmediatelyHasFewTables() {
    LsmOptions options = LsmOptions.builder().memoryBytes(1 << 20).build();
    for (int i = 0; i < 100; i++) {
      try (LsmStore store = LsmStore.open(directory, options)) {
        store.put(key(i), VALUE);
      }
    }

    try (LsmStore store = LsmStore.open(directory, options)) {
      assertThat(tables(store)).isLessThan(20);
    }
  }

  /** Red when only a flush releases old log segments: there are as many as openings. */
  @Test
  void openingsWithoutWritesLeaveFewFiles() throws IOException {
    LsmOptions options = options().build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(key(1), VALUE);
    }
    List<CrashFileSystem> images = new ArrayList<>();
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.DELETE) {
        images.add(disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(1)));
      }
    });

    for (int i = 0; i < 30; i++) {
      LsmStore.open(directory, options).close();
    }

    try (Stream<Path> files = Files.list(directory)) {
      assertThat(files).hasSizeLessThan(12);
    }
    for (CrashFileSystem image : images) {
      try (LsmStore store = LsmStore.open(image.getPath("/db"), options().build())) {
        assertThat(store.get(key(1))).as("after a power loss").isEqualTo(VALUE);
      }
    }
  }

  /** Red when four tables of one entry each are merged with all tables between their keys. */
  @Test
  void singleEntriesDoNotRewriteTheStore() {
    SeededRandom random = SeededRandom.of(1);
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      for (int i = 0; i < 20_000; i++) {
        store.put(key(random.nextInt()), noise(i, 50));
      }
      store.compact();
      long before = store.stats().tableBytesWritten();

      for (int i = 0; i < 100; i++) {
        store.put(key(random.nextInt()), VALUE);
        store.flush();
      }

      assertThat(store.stats().tableBytesWritten() - before)
          .isLessThan(store.stats().tableBytes() / 4);
      assertThat(tables(store)).isLessThan(60);
    }
  }

  /** Guards against this pitfall: a store with many tables needs a file descriptor for each. */
  @Test
  void readsMoreTablesThanItMayKeepOpen() {
    LsmOptions options = options().memTableBytes(4096).maxOpenTables(16).build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      for (int i = 0; i < 3_000; i++) {
        store.put(key(i), noise(i, 100));
      }
      store.compact();
      assertThat(tables(store)).isGreaterThan(50);
    }

    try (LsmStore store = LsmStore.open(directory, options)) {
      for (int i = 0; i < 3_000; i++) {
        assertThat(store.get(key(i))).isEqualTo(noise(i, 100));
      }
    }
  }

  // A transient error

  /**
   * No file can be opened for a while, which begins at each file that is opened. Red when the
   * second descriptor for an fsync is opened only by the fsync.
   */
  @Test
  void writesResumeAfterRunningOutOfFileDescriptors() {
    int rejected = 0;
    int begin = 0;
    boolean reached = true;
    for (; reached; begin++) {
      Path store = disk.getPath("/" + begin);
      Shortage shortage = new Shortage(begin, begin + 3);
      rejected += writeDuring(shortage, store);
      reached = shortage.opened >= begin;
    }

    System.out.println(begin + " shortages of descriptors, " + rejected + " writes rejected");
    assertThat(begin).isGreaterThan(20);
  }

  private int writeDuring(Shortage shortage, Path path) {
    LsmOptions options = options().memTableBytes(4096).build();
    Set<Integer> written = new HashSet<>();
    int rejected = 0;
    try (LsmStore store = LsmStore.open(path, options)) {
      disk.inject(FileFault.tooManyOpenFiles(), shortage::strikes);
      for (int i = 0; i < 200; i++) {
        nanos += Duration.ofSeconds(1).toNanos();
        try {
          WriteBatch batch = new WriteBatch().put(key(i), new byte[100]);
          store.write(batch, i % 20 == 0 ? WriteOptions.sync() : WriteOptions.ofDefaults());
          written.add(i);
        } catch (StorageException e) {
          rejected++;
        }
      }
      disk.clearFaults();
      nanos += Duration.ofMinutes(2).toNanos();

      store.write(new WriteBatch().put(key(1000), VALUE), WriteOptions.sync());
      store.compact();

      assertThat(store.stats().isWritable()).isTrue();
      assertThat(store.stats().corruption()).isEmpty();
      assertThat(written).allSatisfy(i -> assertThat(store.get(key(i))).hasSize(100));
    }
    return rejected;
  }

  /** Counts the files that are opened, and rejects some of them. */
  private static final class Shortage {
    private static final Set<OperationKind> OPENING =
        EnumSet.of(OperationKind.OPEN, OperationKind.CREATE, OperationKind.LIST);

    private final int from;
    private final int to;
    private int opened;

    Shortage(int from, int to) {
      this.from = from;
      this.to = to;
    }

    boolean strikes(FileOperation operation) {
      if (!OPENING.contains(operation.kind())) {
        return false;
      }
      opened++;
      return opened > from && opened <= to;
    }
  }

  /** Red when each error of a compaction but those of files makes the store read-only. */
  @Test
  void aCompactionThatRanOutOfMemoryIsRetried() {
    boolean[] isShort = {false};
    SeededRandom ids = SeededRandom.of(1);
    LsmOptions options =
        options()
            .random(() -> { // Called for each new table.
              if (isShort[0]) {
                throw new OutOfMemoryError("Java heap space");
              }
              return ids.nextLong();
            })
            .build();
    try (LsmStore store = LsmStore.open(directory, options)) {
      store.put(key(1), VALUE);
      store.flush();
      isShort[0] = true;

      assertThatThrownBy(store::compact)
          .isInstanceOf(StorageException.class)
          .hasMessage("cannot compact: needs more memory");

      isShort[0] = false;
      store.put(key(2), VALUE);
      store.compact();
      assertThat(store.get(key(1))).isEqualTo(VALUE);
    }
  }

  /** At each read of a table in turn. Red when a filter that cannot be loaded ends all writing. */
  @Test
  void writesResumeAfterRunningOutOfMemory() {
    int[] readsLeft = {0};
    disk.onOperation(operation -> {
      if (operation.kind() == OperationKind.READ && --readsLeft[0] == 0) {
        throw new OutOfMemoryError("Java heap space");
      }
    });
    int reads = 0;
    for (boolean reached = true; reached; reads++) {
      try (LsmStore store = LsmStore.open(disk.getPath("/" + reads), options().build())) {
        readsLeft[0] = reads + 1;
        for (int i = 0; i < 3; i++) {
          store.put(key(i), VALUE);
          attempt(store::flush);
        }
        attempt(store::compact);
        reached = readsLeft[0] <= 0;
        readsLeft[0] = 0;

        store.put(key(3), VALUE);
        store.compact();

        assertThat(store.stats().isWritable()).isTrue();
        for (int i = 0; i < 4; i++) {
          assertThat(store.get(key(i))).isEqualTo(VALUE);
        }
      }
    }
    assertThat(reads).isGreaterThan(10);
  }

  private static void attempt(Runnable work) {
    try {
      work.run();
    } catch (StorageException e) {
      assertThat(e).hasRootCauseInstanceOf(OutOfMemoryError.class);
    }
  }

  // A write that cannot be applied

  /** Red when memory is allocated after the batch is in the log. */
  @Test
  void aValueThatDoesNotFitIntoTheHeapLeavesNoTrace(@TempDir Path real) {
    try (ChildJvm child =
        ChildJvm.builder(LargeValues.class)
            .jvmArguments("-Xmx96m", "-XX:+UseSerialGC")
            .arguments(real.toString())
            .start()) {
      assertThat(child.awaitExit()).isZero();
      assertThat(child.acknowledged()).containsExactly("rejected", "rejected");
    }
  }

  /** Puts a value that fits into the heap only twice, as a large batch and as a small one. */
  static final class LargeValues {
    private static final int BYTES = 30 << 20;

    private LargeValues() {}

    public static void main(String[] arguments) {
      for (int memTableBytes : new int[] {1 << 20, 2 * BYTES + (1 << 20)}) {
        LsmOptions options =
            LsmOptions.builder().memoryBytes(1 << 30).memTableBytes(memTableBytes).build();
        Path directory = Path.of(arguments[0], "of" + memTableBytes);
        try (LsmStore store = LsmStore.open(directory, options)) {
          try {
            store.put(key(1), new byte[BYTES]);
          } catch (OutOfMemoryError e) {
            System.out.println("rejected");
          }
          store.put(key(2), VALUE);
        }
        try (LsmStore store = LsmStore.open(directory, options)) {
          if (store.get(key(1)) != null || store.get(key(2)) == null) {
            System.exit(1);
          }
        }
      }
    }
  }

  /** Red when a write needs less memory than its flush, which then fails in every later run. */
  @Test
  void aValueThatCannotBeFlushedIsRejected(@TempDir Path real) {
    try (ChildJvm child =
        ChildJvm.builder(GrowingValues.class)
            .jvmArguments("-Xmx64m", "-XX:+UseG1GC")
            .arguments(real.toString())
            .start()) {
      assertThat(child.awaitExit()).isZero();
      assertThat(child.acknowledged()).containsExactly("flushed", "rejected");
    }
  }

  /** Puts a value that fits into the heap eight times, and one that fits only three times. */
  static final class GrowingValues {
    private GrowingValues() {}

    public static void main(String[] arguments) {
      try (LsmStore store = LsmStore.open(Path.of(arguments[0]))) {
        for (int bytes : new int[] {7 << 20, 16 << 20}) {
          try {
            store.put(key(bytes), noise(1, bytes));
            store.flush();
            System.out.println("flushed");
          } catch (OutOfMemoryError e) {
            System.out.println("rejected");
          }
        }
      }
    }
  }

  // A bound that holds for large data, too

  /** Red when all filters are in memory: the cache has nothing then. */
  @Test
  void filtersAndIndexesStayWithinMemoryBytes() {
    LsmOptions options = options().compression(Compression.none()).build();
    int keys = 600_000;
    try (LsmStore store = LsmStore.open(directory, options)) {
      WriteBatch batch = new WriteBatch();
      for (int i = 0; i < keys; i++) {
        batch.put(key(i), VALUE);
        if (batch.count() == 500) {
          store.write(batch);
          batch.clear();
        }
      }
      store.flush();

      LsmStats stats = store.stats();
      assertThat(stats.indexBytes()).isBetween(200_000L, 600_000L);
      assertThat(stats.cacheCapacityBytes()).isGreaterThan(150_000);
      for (int i = 0; i < keys; i += 997) {
        assertThat(store.get(key(i))).isEqualTo(VALUE);
      }
    }
  }

  /** Red when the tables of the last level are served first. */
  @Test
  void theUpperLevelsKeepTheirFilters() {
    Engine engine = new Engine(directory, options().memTableBytes(4096).build());
    for (int i = 0; i < 2_000; i++) {
      engine.writeSide().write(new WriteBatch().put(key(i), VALUE), WriteOptions.ofDefaults());
    }
    engine.writeSide().compact(null);
    engine.writeSide().write(new WriteBatch().put(key(1), VALUE), WriteOptions.ofDefaults());
    engine.writeSide().flush();
    ReadState state = engine.tree.enter();
    List<OpenTable> tables = state.tables.all();
    MemoryBudget budget = MemoryBudget.ofBytes(1 << 20);
    MemoryBudget.Share own = budget.take(4096);
    MemoryBudget.Share other = budget.take(4096);
    long indexes = tables.stream().mapToLong(table -> table.reader.indexBytes()).sum();

    other.divide(own.cacheCapacityBytes() - indexes - 1000, 0);
    new FilterMemory(own::filterBytes).fit(tables);

    assertThat(tables.get(0)).isSameAs(state.tables.level(0)[0]);
    assertThat(tables.get(0).filter.memoryBytes()).isPositive();
    assertThat(tables.get(tables.size() - 1).filter.memoryBytes()).isZero();
    state.leave();
    engine.close();
  }

  // One wrong reading of the clock

  /** Red when the store keeps the latest time that it has seen. */
  @Test
  void expiryRecoversAfterAClockThatWasAheadIsCorrected() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      now = start.plus(Duration.ofDays(365));
      store.put(key(1), VALUE, Duration.ofHours(1));
      assertThat(store.get(key(1))).isEqualTo(VALUE);
      now = start;

      store.put(key(2), VALUE, Duration.ofHours(1));

      assertThat(store.get(key(2))).as("not expired immediately").isEqualTo(VALUE);
      now = start.plus(Duration.ofHours(1));
      assertThat(store.get(key(2))).as("expired in time").isNull();
    }
  }

  /** Red when an iterator remembers a range without values, whatever the time is. */
  @Test
  void iteratorsSeePrematurelyExpiredValuesAfterAClockCorrection() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.delete(key(0));
      for (int i = 1; i < 300; i++) {
        store.put(key(i), VALUE, Duration.ofHours(1));
      }
      now = start.plus(Duration.ofDays(365));
      assertThat(entries(store)).isZero();

      now = start;

      assertThat(entries(store)).isEqualTo(299);
      now = start.plus(Duration.ofHours(1));
      assertThat(entries(store)).as("expired in time").isZero();
    }
  }

  /** Red when the range ends at the last key that an iterator shows. */
  @Test
  void unboundedRangeDeletionIncludesPrematurelyExpiredValues() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE);
      store.put(key(3), VALUE, Duration.ofHours(1));
      store.flush();
      store.put(key(2), VALUE, Duration.ofHours(1));
      now = start.plus(Duration.ofDays(365));

      store.deleteRange(key(0), null);

      now = start;
      assertThat(entries(store)).isZero();
    }
  }

  private static int entries(LsmStore store) {
    int entries = 0;
    try (LsmIterator iterator = store.iterator()) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        entries++;
      }
    }
    return entries;
  }

  /** Advances both clocks. The store looks for work before and after that. */
  private void pass(Duration time, LsmStore store) {
    store.flush();
    now = now.plus(time);
    nanos += time.toNanos();
    store.flush();
  }

  /** Red when compactions drop what has expired by a clock that has only just jumped ahead. */
  @Test
  void aClockThatIsAheadForAMomentDropsNothing() {
    Instant start = now;
    try (LsmStore store = LsmStore.open(directory, options().build())) {
      store.put(key(1), VALUE, Duration.ofHours(1));
      now = start.plus(Duration.ofDays(365));
      store.compact();
      now = start;
      assertThat(store.get(key(1))).isEqualTo(VALUE);

      now = start.plus(Duration.ofDays(365));
      store.compact();
      nanos += Duration.ofMinutes(10).toNanos();
      store.compact();
      assertThat(store.stats().tableBytes()).as("the clock is right after all").isZero();
    }
  }
}

package io.ashlar.storage.lsm.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.Buffered;
import io.ashlar.storage.lsm.CompactionStyle;
import io.ashlar.storage.lsm.LsmIterator;
import io.ashlar.storage.lsm.LsmStore;
import io.ashlar.storage.lsm.LsmView;
import io.ashlar.storage.lsm.ReadOptions;
import io.ashlar.storage.lsm.Snapshot;
import io.ashlar.storage.lsm.StallPolicy;
import io.ashlar.storage.lsm.WriteBatch;
import io.ashlar.storage.lsm.WriteOptions;
import io.ashlar.storage.lsm.WriteStallException;
import io.ashlar.storage.lsm.memtable.MemTable;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Weight;
import io.ashlar.testkit.recovery.ConcurrentWritesContract;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;

/**
 * Batches, merges and conditional writes race with each other, and with flushes and compactions.
 */
@Tag("generated")
class ConcurrentStoreTest extends ConcurrentWritesContract<LsmStore> {
  /** Each write appends the number of its writer, so the value shows the order of the batches. */
  private static final byte[] TOTAL = {'t'};

  private static final StorageCodec<Integer> NUMBERS = StorageCodec.ints();

  private static final List<StallPolicy> STALL_POLICIES =
      List.of(
          StallPolicy.block(), StallPolicy.failFast(), StallPolicy.maxWait(Duration.ofMillis(1)));

  /** The results of the atomic updates of the current store, which must all differ. */
  private final Set<Integer> tickets = ConcurrentHashMap.newKeySet();

  /** Is appended to {@link #TOTAL} by the writes that bypass the log. */
  private static final byte UNLOGGED = -1;

  /** Every value of {@link #TOTAL} in this round, also after a crash, must agree with this one. */
  private final AtomicReference<byte[]> longestTotal = new AtomicReference<>();

  /** The stores in which writers are to be held at their next insertion into a memtable. */
  private final Map<Thread, LsmStore> writersToHold = new ConcurrentHashMap<>();

  private Path directory;
  private KeyComparator order;
  private boolean hasUnloggedWrites;

  ConcurrentStoreTest() {
    require("stall", "conflict", "write that bypasses the log", "writer held for a flush");
  }

  @Override
  protected void begin() {
    longestTotal.set(new byte[0]);
    writersToHold.clear();
    order = null;
  }

  @Override
  protected int rounds() {
    return Tier.select(2, 12, 1_000);
  }

  @Override
  protected LsmStore open(Path directory, SeededRandom random) {
    tickets.clear();
    this.directory = directory;
    if (order == null) {
      order =
          random.nextBoolean()
              ? new Jitter(200, this::holdWriterForAFlush)
              : KeyComparator.bytewise();
      hasUnloggedWrites = random.nextInt(3) == 0;
    }
    return LsmStore.open(
        directory,
        Buffered.options()
            .memoryBytes(1 << 20)
            .memTableBytes(4_096L << random.nextInt(3))
            .tableBytes(4_096)
            .baseLevelBytes(4_096)
            .maxOpenTables(16)
            .comparator(order)
            .compactionBytesPerSecond(random.nextBoolean() ? 4 << 20 : Long.MAX_VALUE)
            .reserveBytes(0)
            .compactionStyle(CompactionStyle.values()[random.nextInt(2)])
            .compactionThreads(1 + random.nextInt(3))
            .mergeOperator(StoreModel.APPEND)
            .build());
  }

  private static byte[] counter(int writer) {
    return new byte[] {'c', (byte) writer};
  }

  private static byte[] row(int writer, int count) {
    return new byte[] {'r', (byte) count, (byte) writer};
  }

  private static int length(byte[] value) {
    return value == null ? 0 : value.length;
  }

  @Override
  protected void write(LsmStore store, int writer, int count, boolean isSynced) {
    byte[] filler = new byte[count % 25 == 0 ? 5_000 : 150];
    SeededRandom.of(count).nextBytes(filler);
    if (writer == 0 && count % 30 == 10) {
      writersToHold.put(Thread.currentThread(), store);
    }
    if (count % 3 == 0) {
      int ticket =
          NUMBERS.decode(
              store.update(
                  NUMBERS.encode(0),
                  last -> NUMBERS.encode(last == null ? 1 : NUMBERS.decode(last) + 1)));
      assertThat(tickets.add(ticket)).as("ticket %s is new", ticket).isTrue();
    }
    while (true) {
      WriteBatch batch =
          new WriteBatch().put(counter(writer), new byte[count]).put(row(writer, count), filler);
      if (isSynced || writer < 2) {
        WriteOptions options = isSynced ? WriteOptions.sync() : Buffered.WRITES;
        batch.merge(TOTAL, new byte[] {(byte) writer});
        try {
          store.write(batch, options.with(STALL_POLICIES.get(count % STALL_POLICIES.size())));
        } catch (WriteStallException e) {
          count("stall");
          store.write(batch, options); // TOTAL would show it if the rejected batch had any effect.
        }
        return;
      }
      try (Snapshot before = store.snapshot()) {
        batch.put(
            TOTAL, StoreModel.APPEND.merge(TOTAL, before.get(TOTAL), new byte[] {(byte) writer}));
        if (store.writeIfUnchanged(batch, before, List.of(TOTAL))) {
          return;
        }
        count("conflict");
      }
    }
  }

  /**
   * Holds a writer whose batch is in the log but not yet in the memtable, and flushes meanwhile. A
   * correct flush waits for that writer, so the hold has a time limit.
   */
  private void holdWriterForAFlush() {
    LsmStore store = writersToHold.get(Thread.currentThread());
    if (store != null && StackWalker.getInstance().walk(ConcurrentStoreTest::isInserting)) {
      writersToHold.remove(Thread.currentThread());
      count("writer held for a flush");
      CompletableFuture.runAsync(store::flush, task -> new Thread(task).start())
          .exceptionally(closedOrFailed -> null)
          .completeOnTimeout(null, 80, TimeUnit.MILLISECONDS)
          .join();
    }
  }

  private static boolean isInserting(Stream<StackWalker.StackFrame> stack) {
    return stack.anyMatch(frame ->
        frame.getClassName().equals(MemTable.class.getName())
            && frame.getMethodName().equals("add"));
  }

  @Override
  protected int[] read(LsmStore store) {
    int[] counts = IntStream.range(0, WRITERS).map(i -> length(store.get(counter(i)))).toArray();
    List<byte[]> values =
        store.getAll(List.of(counter(0), counter(1), counter(2), counter(3), TOTAL));
    assertThat(values.stream().limit(WRITERS).mapToInt(ConcurrentStoreTest::length).sum())
        .isEqualTo(loggedWrites(values.get(WRITERS)));
    try (Snapshot snapshot = store.snapshot()) {
      int total = loggedWrites(snapshot.get(TOTAL));
      assertThat(total).isGreaterThanOrEqualTo(IntStream.of(counts).sum());
      assertThat(countRows(store)).isGreaterThanOrEqualTo(total);
      assertThat(countRows(snapshot)).isEqualTo(total);
      assertThat(loggedWrites(snapshot.get(TOTAL))).isEqualTo(total);
    }
    return counts;
  }

  private int loggedWrites(byte[] total) {
    if (total == null) {
      return 0;
    }
    byte[] longest = longestTotal.accumulateAndGet(total, (a, b) -> a.length >= b.length ? a : b);
    assertThat(Arrays.equals(total, 0, total.length, longest, 0, total.length))
        .as("the store has a prefix of the batches")
        .isTrue();
    return (int) IntStream.range(0, total.length).filter(i -> total[i] != UNLOGGED).count();
  }

  private static int countRows(LsmView view) {
    int rows = 0;
    try (LsmIterator iterator =
        view.iterator(ReadOptions.ofDefaults().from(new byte[] {'r'}).to(new byte[] {'s'}))) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        rows++;
      }
    }
    return rows;
  }

  private enum Activity {
    COMPACT,
    FLUSH,
    VERIFY,
    BACK_UP,
    @Weight(8)
    UNLOGGED_WRITE,
    @Weight(8)
    READ
  }

  @Override
  protected void maintain(LsmStore store, SeededRandom random) {
    switch (Choices.sample(random, Activity.class)) {
      case COMPACT -> store.compact();
      case FLUSH -> store.flush();
      case VERIFY -> store.verify();
      case BACK_UP -> {
        Path copy = directory.resolveSibling("copy" + random.nextLong());
        store.backup(copy);
        try (LsmStore opened =
            LsmStore.open(
                copy,
                Buffered.options()
                    .memoryBytes(1 << 20)
                    .mergeOperator(StoreModel.APPEND)
                    .comparator(order)
                    .readOnly(true)
                    .build())) {
          read(opened);
        }
      }
      case UNLOGGED_WRITE -> {
        if (hasUnloggedWrites) {
          store.write(
              new WriteBatch().merge(TOTAL, new byte[] {UNLOGGED}),
              WriteOptions.ofDefaults().with(Durability.NONE));
          count("write that bypasses the log");
        }
        read(store);
      }
      case READ -> read(store);
    }
  }

  @Override
  protected boolean reportsFault(RuntimeException failure) {
    return failure instanceof StorageException && !(failure instanceof CorruptionException);
  }
}

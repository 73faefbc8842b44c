package io.ashlar.storage.lsm;

import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.lsm.background.DiskReserve;
import io.ashlar.storage.lsm.compression.Codecs;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import io.ashlar.storage.lsm.spi.PrefixExtractor;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link LsmOptions}. Not thread-safe. A setter throws an {@link IllegalArgumentException}
 * if its argument is out of range.
 */
public final class LsmOptionsBuilder {
  private static final Duration MAX_TIMEOUT = Duration.ofDays(1);

  @Nullable String name;
  KeyComparator comparator = KeyComparator.bytewise();
  @Nullable MergeOperator mergeOperator;
  PrefixRule prefixRule = PrefixRule.NONE;
  CompressionCodec compression = Compression.lz4();
  long memoryBytes = Math.clamp(Runtime.getRuntime().maxMemory() / 4, 4 << 20, 512 << 20);
  @Nullable MemoryBudget memory;

  /** 0 if it is not set. {@link LsmOptions} then derives it from the memory limit. */
  long memTableBytes;

  /** 0 if it is not set. It then defaults to the size of a memtable. */
  long tableBytes;

  int blockBytes = 4096;
  int filterBitsPerKey = 10;
  CompactionStyle compactionStyle = CompactionStyle.LEVELED;

  /** 0 if it is not set: see {@link LsmOptions#baseLevelBytes}. */
  long baseLevelBytes;

  int levelRatio = 10;
  long reserveBytes = DiskReserve.AUTOMATIC;
  int maxOpenTables = 1000;

  /** 0 if it is not set. It then depends on the processors and the compaction style. */
  int compactionThreads;

  long compactionBytesPerSecond = Long.MAX_VALUE;
  WriteOptions writeOptions = WriteOptions.ofDefaults();
  RecoveryMode recoveryMode = RecoveryMode.POINT_IN_TIME;
  boolean createIfMissing = true;
  boolean readOnly;
  Duration closeTimeout = Duration.ofSeconds(30);
  @Nullable Executor executor;
  InstantSource clock = InstantSource.system();
  LongSupplier ticker = System::nanoTime;
  RandomGenerator random = new SecureRandom();

  LsmOptionsBuilder() {}

  /**
   * Sets the name of the store in metrics.
   *
   * @param name default: the name of the store's directory
   * @return this builder
   */
  public LsmOptionsBuilder name(String name) {
    this.name = Objects.requireNonNull(name, "name");
    return this;
  }

  /**
   * Sets the comparator, which defines the order of keys. Its name is stored, and the store can
   * only be opened with a comparator of that name.
   *
   * @param comparator default: unsigned bytes from left to right
   * @return this builder
   * @throws IllegalArgumentException if the comparator's name is null or empty
   */
  public LsmOptionsBuilder comparator(KeyComparator comparator) {
    this.comparator = Objects.requireNonNull(comparator, "comparator");
    requireName("comparator", comparator.name());
    return this;
  }

  /**
   * Sets the operator that folds the operands of {@link LsmStore#merge}. Its name is stored, and
   * from then on the store can only be opened with an operator of that name.
   *
   * @param operator by default there is none, and {@code merge} is not supported
   * @return this builder
   * @throws IllegalArgumentException if the operator's name is null or empty
   */
  public LsmOptionsBuilder mergeOperator(MergeOperator operator) {
    mergeOperator = Objects.requireNonNull(operator, "operator");
    requireName("mergeOperator", operator.name());
    return this;
  }

  /**
   * Sets the extractor that finds the prefix of each key, for scans with {@link
   * ReadOptions#exactPrefix}. The Bloom filters then hold each distinct prefix in addition to the
   * whole keys, which lookups still use.
   *
   * <p>The extractor can be changed or removed whenever the store is opened. Scans then search the
   * older tables without a filter, until compactions have rewritten them.
   *
   * @param extractor by default there is none. For typed views, use {@link
   *     TypedStore#firstKeyComponent}
   * @return this builder
   * @throws IllegalArgumentException if the extractor's name is null or empty
   */
  public LsmOptionsBuilder prefixExtractor(PrefixExtractor extractor) {
    requireName("prefixExtractor", Objects.requireNonNull(extractor, "extractor").name());
    prefixRule = PrefixRule.of(extractor);
    return this;
  }

  /**
   * Sets the compression of new tables.
   *
   * @param codec a codec from {@link Compression}, or a custom one, which must then be set each
   *     time the store is opened. Default: {@link Compression#lz4}
   * @return this builder
   * @throws IllegalArgumentException if the id of a custom codec is not from 64 to 127
   */
  public LsmOptionsBuilder compression(CompressionCodec codec) {
    compression = Objects.requireNonNull(codec, "codec");
    if (!Codecs.isBuiltIn(codec)) {
      check("id of the codec", codec.id(), 64, 127);
    }
    return this;
  }

  /**
   * Sets the memory limit for memtables, filters, indexes, open iterators and cached blocks
   * together. The cache receives the memory that the others do not need. {@link MemoryBudget} lists
   * what is not counted. The limit applies to each store opened with these options. To share memory
   * between stores, use {@link #memory}.
   *
   * @param bytes at least 1 MiB. Default: a quarter of the heap, at most 512 MiB
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public LsmOptionsBuilder memoryBytes(long bytes) {
    memoryBytes = check("memoryBytes", bytes, MemoryBudget.MIN_BYTES, Long.MAX_VALUE);
    memory = null;
    return this;
  }

  /**
   * Sets a memory budget that several stores share. It replaces {@link #memoryBytes}.
   *
   * <p>Any number of stores can be open in one budget. They also share its background threads.
   *
   * @param budget the budget, which is passed to the options of all these stores
   * @return this builder
   */
  public LsmOptionsBuilder memory(MemoryBudget budget) {
    memory = Objects.requireNonNull(budget, "budget");
    return this;
  }

  /**
   * Sets the size at which a memtable is flushed to a table. Larger memtables produce fewer, larger
   * tables, but lengthen recovery. A shared {@link #memory} that runs short flushes them earlier.
   *
   * @param bytes from 4 KiB to 1 GiB, at most an eighth of {@link #memoryBytes}. Default: a
   *     sixteenth of it, or of a shared {@link #memory}, at most 64 MiB
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public LsmOptionsBuilder memTableBytes(long bytes) {
    memTableBytes = check("memTableBytes", bytes, 4 << 10, 1 << 30);
    return this;
  }

  /**
   * Sets the minimum size at which a compaction begins a new table. Beyond 64 tables of this size,
   * tables grow with the store.
   *
   * @param bytes at least 4 KiB. Default: {@link #memTableBytes}
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public LsmOptionsBuilder tableBytes(long bytes) {
    tableBytes = check("tableBytes", bytes, 4 << 10, Long.MAX_VALUE);
    return this;
  }

  /**
   * Sets the size of a table's blocks, the unit of reading, compression and caching.
   *
   * @param bytes from 64 bytes to 16 MiB, before compression. Default: 4096
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public LsmOptionsBuilder blockBytes(int bytes) {
    blockBytes = (int) check("blockBytes", bytes, 64, 16 << 20);
    return this;
  }

  /**
   * Sets the size of the Bloom filters, which let a lookup skip tables that do not contain its key.
   *
   * @param bits the number of bits per key in the last level, from 0 (no filters) to 64. Default:
   *     10, with a false positive rate of 1%. The small levels above use 1.5 times as many
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public LsmOptionsBuilder filterBitsPerKey(int bits) {
    filterBitsPerKey = (int) check("filterBitsPerKey", bits, 0, 64);
    return this;
  }

  /**
   * Sets the compaction style.
   *
   * @param style default: {@link CompactionStyle#LEVELED}
   * @return this builder
   */
  public LsmOptionsBuilder compactionStyle(CompactionStyle style) {
    compactionStyle = Objects.requireNonNull(style, "style");
    return this;
  }

  /**
   * Sets the minimum target size of the base level, which is the first level in use below level 0.
   * The target never exceeds a third of the size of the next level. A higher value reduces write
   * amplification, but lets more obsolete data accumulate in that level until the store is idle.
   *
   * @param bytes on disk, at least 4 KiB. Default: the size of ten flushes, after compression
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public LsmOptionsBuilder baseLevelBytes(long bytes) {
    baseLevelBytes = check("baseLevelBytes", bytes, 4 << 10, Long.MAX_VALUE);
    return this;
  }

  /**
   * Sets the size ratio between each level and the one above it.
   *
   * @param ratio from 2 to 100. Default: 10
   * @return this builder
   * @throws IllegalArgumentException if the ratio is out of range
   */
  public LsmOptionsBuilder levelRatio(int ratio) {
    levelRatio = (int) check("levelRatio", ratio, 2, 100);
    return this;
  }

  /**
   * Sets how much disk space the store keeps for deletions. When the disk fills up, the store
   * rejects other writes while this space is still available, so that data can still be deleted,
   * and {@link LsmStore#compact} or {@link LsmStore#compactRange} can free its space.
   *
   * @param bytes the size of a reserve that is always held, or 0 for none. By default, the store
   *     holds a reserve only while the disk has less than about 2 GiB free. That reserve is 4 MiB
   *     plus the size of the data, counted up to 16 times {@link #memTableBytes}, or up to eight
   *     tables if that is more
   * @return this builder
   * @throws IllegalArgumentException if the size is out of range
   */
  public LsmOptionsBuilder reserveBytes(long bytes) {
    reserveBytes = check("reserveBytes", bytes, 0, Long.MAX_VALUE);
    return this;
  }

  /**
   * Sets how many table files the store keeps open at the same time. Each needs a file descriptor.
   * The others are opened again when they are read, which takes a few microseconds. In addition the
   * store needs about twenty descriptors for other files.
   *
   * @param tables at least 16. Default: 1000
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public LsmOptionsBuilder maxOpenTables(int tables) {
    maxOpenTables = (int) check("maxOpenTables", tables, 16, Integer.MAX_VALUE);
    return this;
  }

  /**
   * Sets the maximum number of concurrent compactions. Compactions run concurrently only on
   * different tables.
   *
   * @param threads from 1 to 64. Default: half of the processors, at most 4, and at least 2 for
   *     styles other than {@link CompactionStyle#LEVELED}: with only one thread, new tables would
   *     pile up while the whole store is merged
   * @return this builder
   * @throws IllegalArgumentException if the number is out of range
   */
  public LsmOptionsBuilder compactionThreads(int threads) {
    compactionThreads = (int) check("compactionThreads", threads, 1, 64);
    return this;
  }

  /**
   * Limits the write rate of compactions, to leave disk bandwidth for other work. If the limit is
   * lower than compactions need, they fall behind and writers are throttled.
   *
   * <p>A compaction keeps its thread while it waits. In a shared {@link #memory}, a low rate
   * therefore also delays the compactions, and eventually the writes, of the other stores.
   *
   * @param bytes per second, at least 64 KiB. By default there is no limit
   * @return this builder
   * @throws IllegalArgumentException if the rate is out of range
   */
  public LsmOptionsBuilder compactionBytesPerSecond(long bytes) {
    compactionBytesPerSecond = check("compactionBytesPerSecond", bytes, 64 << 10, Long.MAX_VALUE);
    return this;
  }

  /**
   * Sets the options for writes that do not specify their own.
   *
   * @param options default: {@link WriteOptions#ofDefaults}
   * @return this builder
   */
  public LsmOptionsBuilder writeOptions(WriteOptions options) {
    writeOptions = Objects.requireNonNull(options, "options");
    return this;
  }

  /**
   * Sets how opening the store handles a corrupted log.
   *
   * @param mode default: {@link RecoveryMode#POINT_IN_TIME}
   * @return this builder
   */
  public LsmOptionsBuilder recoveryMode(RecoveryMode mode) {
    recoveryMode = Objects.requireNonNull(mode, "mode");
    return this;
  }

  /**
   * Sets whether to create the store if it does not exist.
   *
   * @param create default: true
   * @return this builder
   */
  public LsmOptionsBuilder createIfMissing(boolean create) {
    createIfMissing = create;
    return this;
  }

  /**
   * Sets whether to open the store read-only. A read-only store changes no file and takes no lock,
   * so no other store may write to the directory meanwhile. To read a store that is in use, open a
   * backup or a copy.
   *
   * @param readOnly default: false
   * @return this builder
   */
  public LsmOptionsBuilder readOnly(boolean readOnly) {
    this.readOnly = readOnly;
    return this;
  }

  /**
   * Sets how long {@link LsmStore#close} waits for flushes and compactions in progress, in each of
   * its steps.
   *
   * @param timeout from zero to one day. Default: 30 s
   * @return this builder
   * @throws IllegalArgumentException if the timeout is out of range
   */
  public LsmOptionsBuilder closeTimeout(Duration timeout) {
    if (timeout.isNegative() || timeout.compareTo(MAX_TIMEOUT) > 0) {
      throw new IllegalArgumentException(
          "closeTimeout=" + timeout + ", must be from 0 to " + MAX_TIMEOUT);
    }
    closeTimeout = timeout;
    return this;
  }

  /**
   * Sets the executor that runs flushes and compactions. At any time, the store has submitted at
   * most one flush task and {@link #compactionThreads} compaction tasks. Each task runs until there
   * is no more work. The store never shuts the executor down. The executor must not reject tasks
   * before the store is closed.
   *
   * <p>With an executor, the store does nothing while it is idle. It then reclaims no space, and
   * retries a failed flush or compaction only after the next write.
   *
   * <p>{@code Runnable::run} runs flushes and compactions on the writing thread. Use it where no
   * other thread can run meanwhile, as on a node of a simulation.
   *
   * @param executor by default the store uses the threads of its {@link MemoryBudget}
   * @return this builder
   */
  public LsmOptionsBuilder executor(Executor executor) {
    this.executor = Objects.requireNonNull(executor, "executor");
    return this;
  }

  /**
   * Sets the clock that determines when values expire. The store trusts the time that it reads when
   * it is opened. If the clock is ahead then, values are dropped before they expire, from the first
   * write on or after ten minutes. If it jumps ahead by more than a minute later on, compactions
   * wait ten minutes before they drop what has expired in that jump.
   *
   * @param clock default: the system clock. If it is set back by up to a minute while the store is
   *     open, the store treats it as standing still
   * @return this builder
   */
  public LsmOptionsBuilder clock(InstantSource clock) {
    this.clock = Objects.requireNonNull(clock, "clock");
    return this;
  }

  /**
   * Sets the clock that measures durations.
   *
   * @param ticker monotonic nanoseconds. Default: {@link System#nanoTime}
   * @return this builder
   */
  public LsmOptionsBuilder ticker(LongSupplier ticker) {
    this.ticker = Objects.requireNonNull(ticker, "ticker");
    return this;
  }

  /**
   * Sets the source of the unique ids of table files.
   *
   * @param random must not produce the same numbers for two stores whose files could be mixed up.
   *     Default: {@link SecureRandom}
   * @return this builder
   */
  public LsmOptionsBuilder random(RandomGenerator random) {
    this.random = Objects.requireNonNull(random, "random");
    return this;
  }

  /**
   * Checks that there is a name. It is stored, and without one the store could not be opened again.
   */
  private static void requireName(String what, @Nullable String name) {
    if (name == null || name.isEmpty()) {
      throw new IllegalArgumentException(what + " has no name()");
    }
  }

  private static long check(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          name
              + "="
              + value
              + ", must be "
              + (max == Long.MAX_VALUE ? ">= " + min : "from " + min + " to " + max));
    }
    return value;
  }

  /**
   * Builds the options.
   *
   * @return the options
   * @throws IllegalArgumentException if a memtable would exceed an eighth of the memory
   */
  public LsmOptions build() {
    return new LsmOptions(this);
  }
}

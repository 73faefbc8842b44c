package io.ashlar.storage.lsm;

import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.lsm.entry.PrefixRule;
import io.ashlar.storage.lsm.spi.CompressionCodec;
import io.ashlar.storage.lsm.spi.KeyComparator;
import io.ashlar.storage.lsm.spi.MergeOperator;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The options for opening a store. Immutable. By default, writes survive the end of the process,
 * and the store uses a quarter of the heap, at most 512 MiB.
 *
 * <pre>{@code
 * LsmOptions.builder().memoryBytes(64 << 20).writeOptions(WriteOptions.sync()).build()
 * }</pre>
 */
public final class LsmOptions {
  /** The maximum number of memtables: the active one, and those that wait to be flushed. */
  static final int MEMTABLES = 4;

  /** The store's name in metrics, or null if the name of its directory is used instead. */
  final @Nullable String name;

  final KeyComparator comparator;
  final @Nullable MergeOperator mergeOperator;
  final PrefixRule prefixRule;
  final CompressionCodec compression;

  /** The budget shared with other stores, or null if the store creates a budget of its own. */
  final @Nullable MemoryBudget memory;

  final long memoryBytes;
  final long memTableBytes;
  final long tableBytes;
  final int blockBytes;
  final int filterBitsPerKey;
  final CompactionStyle compactionStyle;

  /**
   * The minimum target size of the first level in use below level 0. If it is 0, the store derives
   * the size itself, as ten times the size of a flushed memtable on disk.
   */
  final long baseLevelBytes;

  final int levelRatio;

  /**
   * The disk space kept for deletions on a full disk. 0 means no reserve. With {@link
   * io.ashlar.storage.lsm.background.DiskReserve#AUTOMATIC}, the store chooses the size.
   */
  final long reserveBytes;

  final int maxOpenTables;
  final int compactionThreads;
  final long compactionBytesPerSecond;
  final WriteOptions writeOptions;
  final RecoveryMode recoveryMode;
  final boolean createIfMissing;
  final boolean readOnly;
  final Duration closeTimeout;

  /** Runs flushes and compactions. If it is null, the threads of the memory budget run them. */
  final @Nullable Executor executor;

  final InstantSource clock;
  final LongSupplier ticker;
  final RandomGenerator random;

  LsmOptions(LsmOptionsBuilder builder) {
    name = builder.name;
    comparator = GuardedComparator.of(builder.comparator);
    mergeOperator = builder.mergeOperator;
    prefixRule = builder.prefixRule;
    compression = builder.compression;
    memory = builder.memory;
    memoryBytes = memory == null ? builder.memoryBytes : memory.bytes();
    memTableBytes = orElse(builder.memTableBytes, Math.clamp(memoryBytes / 16, 64 << 10, 64 << 20));
    tableBytes = orElse(builder.tableBytes, memTableBytes);
    blockBytes = builder.blockBytes;
    filterBitsPerKey = builder.filterBitsPerKey;
    compactionStyle = builder.compactionStyle;
    baseLevelBytes = builder.baseLevelBytes;
    levelRatio = builder.levelRatio;
    reserveBytes = builder.reserveBytes;
    maxOpenTables = builder.maxOpenTables;
    compactionThreads =
        (int) orElse(builder.compactionThreads, compactionThreadsFor(builder.compactionStyle));
    compactionBytesPerSecond = builder.compactionBytesPerSecond;
    writeOptions = builder.writeOptions;
    recoveryMode = builder.recoveryMode;
    createIfMissing = builder.createIfMissing;
    readOnly = builder.readOnly;
    closeTimeout = builder.closeTimeout;
    executor = builder.executor;
    clock = builder.clock;
    ticker = builder.ticker;
    random = builder.random;
    // Memtables may use half of the memory, and all of the store's memtables must fit into it.
    if (2 * MEMTABLES * memTableBytes > memoryBytes) {
      throw new IllegalArgumentException(
          "memTableBytes="
              + memTableBytes
              + ", must be at most an eighth of memoryBytes="
              + memoryBytes);
    }
  }

  /**
   * Returns the default number of compaction threads: half of the processors, at most 4. Leveled
   * compaction merges a few tables at a time, so one thread can be enough. Size-tiered compaction
   * gets at least two, because it merges whole sorted runs. With only one thread, new tables would
   * pile up during such a long merge until writers are throttled heavily.
   */
  private static long compactionThreadsFor(CompactionStyle style) {
    int minThreads = style == CompactionStyle.LEVELED ? 1 : 2;
    return Math.clamp(Runtime.getRuntime().availableProcessors() / 2, minThreads, 4);
  }

  /** Returns the configured value, or the default if the builder's field is still 0 (not set). */
  private static long orElse(long configured, long defaultValue) {
    return configured == 0 ? defaultValue : configured;
  }

  /** {@return the default options} */
  public static LsmOptions ofDefaults() {
    return builder().build();
  }

  /**
   * Creates a builder.
   *
   * @return a builder with the defaults
   */
  public static LsmOptionsBuilder builder() {
    return new LsmOptionsBuilder();
  }

  /** Returns a summary of the main options, for logs and error reports. */
  @Override
  public String toString() {
    return "LsmOptions[memoryBytes="
        + memoryBytes
        + ", memTableBytes="
        + memTableBytes
        + ", tableBytes="
        + tableBytes
        + ", blockBytes="
        + blockBytes
        + ", filterBitsPerKey="
        + filterBitsPerKey
        + ", compression="
        + compression
        + ", compactionStyle="
        + compactionStyle
        + ", compactionThreads="
        + compactionThreads
        + ", comparator="
        + comparator.name()
        + ", mergeOperator="
        + (mergeOperator == null ? "none" : mergeOperator.name())
        + ", prefixExtractor="
        + (prefixRule.extractor() == null ? "none" : prefixRule.name())
        + ", writeOptions="
        + writeOptions
        + ", recoveryMode="
        + recoveryMode
        + ", readOnly="
        + readOnly
        + "]";
  }
}

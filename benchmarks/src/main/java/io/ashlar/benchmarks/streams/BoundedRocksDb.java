package io.ashlar.benchmarks.streams;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.streams.state.RocksDBConfigSetter;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/**
 * Limits the memory of all RocksDB stores in the way that Kafka's documentation recommends: they
 * share one cache, which is also charged for their memtables, indexes and filters.
 */
public final class BoundedRocksDb implements RocksDBConfigSetter {
  /** The setting with the number of stores that share the memory. */
  static final String STORES_CONFIG = "benchmark.stores";

  private static final long BYTES = RetentionBenchmark.MEMORY_BYTES;

  /** It has a single shard, so that the index of a large table fits. */
  private static final LRUCache CACHE = new LRUCache(BYTES, 0, false, 0.5);

  private static final WriteBufferManager MEMTABLES = new WriteBufferManager(BYTES * 3 / 4, CACHE);

  @Override
  public void setConfig(String store, Options options, Map<String, Object> configuration) {
    BlockBasedTableConfig tables = (BlockBasedTableConfig) options.tableFormatConfig();
    tables.setBlockCache(CACHE);
    tables.setCacheIndexAndFilterBlocks(true);
    tables.setCacheIndexAndFilterBlocksWithHighPriority(true);
    options.setTableFormatConfig(tables);
    options.setWriteBufferManager(MEMTABLES);
    // Each store has three live segments, whose memtables must all fit. Otherwise RocksDB flushes
    // after every few writes.
    int stores = (int) Objects.requireNonNull(configuration.get(STORES_CONFIG));
    options.setWriteBufferSize(BYTES / 4 / stores);
  }

  @Override
  public void close(String store, Options options) {}
}

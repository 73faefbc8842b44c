package io.ashlar.storage.lsm.state;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.lsm.table.BloomFilter;
import io.ashlar.storage.lsm.table.ReadBuffer;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which tables have their Bloom filters in memory. If there is not enough memory for all,
 * the upper levels come first: their filters are small, and each saves as many searches as one of
 * the last level. Thread-safe.
 */
public final class FilterMemory {
  private static final Logger LOG = LoggerFactory.getLogger(FilterMemory.class);

  private final LongUnaryOperator memory;

  /** Held while filters are loaded and dropped. */
  private final ReentrantLock fitting = new ReentrantLock();

  @GuardedBy("fitting")
  private boolean hasWarned;

  /**
   * Creates the memory for the filters of a store.
   *
   * @param memory returns how much they may take, given the size of the indexes of all tables.
   *     Negative if even the indexes have too little
   */
  public FilterMemory(LongUnaryOperator memory) {
    this.memory = memory;
  }

  /** Loads the filters for which there is memory, and drops the others. */
  public void fit(List<OpenTable> fromTopToBottom) {
    fitting.lock();
    try {
      long indexes = fromTopToBottom.stream().mapToLong(table -> table.reader.indexBytes()).sum();
      long left = memory.applyAsLong(indexes);
      if (left < 0 && !hasWarned) {
        hasWarned = true;
        LOG.warn("the indexes of tables take {} bytes, which is more than memoryBytes", indexes);
      }
      for (OpenTable table : fromTopToBottom) {
        left -= table.reader.filterBytes();
        if (left < 0) {
          table.filter = BloomFilter.NONE;
        } else if (table.filter == BloomFilter.NONE && table.reader.filterBytes() > 0) {
          load(table);
        }
      }
    } finally {
      fitting.unlock();
    }
  }

  private void load(OpenTable table) {
    try {
      table.filter = table.reader.readFilter(new ReadBuffer(bytes -> {}));
    } catch (StorageException | OutOfMemoryError e) {
      LOG.debug("a filter cannot be read, so lookups bypass it", e);
    }
  }
}

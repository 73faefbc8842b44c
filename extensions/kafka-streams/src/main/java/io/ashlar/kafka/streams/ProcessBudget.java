package io.ashlar.kafka.streams;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.storage.lsm.MemoryBudget;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The one memory budget of this process. Kafka creates store suppliers by reflection, once for each
 * store, so there is no object of the application that could own it. It lasts while any store is
 * open. Thread-safe.
 */
final class ProcessBudget {
  private static final long MIN_BYTES = 1 << 20;

  /** Null while no store is open. */
  @GuardedBy("ProcessBudget.class")
  private static @Nullable MemoryBudget budget;

  @GuardedBy("ProcessBudget.class")
  private static int users;

  private ProcessBudget() {}

  /** Returns the budget for a store, which must call {@link #release} when it is closed. */
  static synchronized MemoryBudget acquire(Map<String, Object> configuration) {
    String name = LsmStoreSuppliers.MEMORY_BYTES_CONFIG;
    Object setting = configuration.get(name);
    long bytes =
        setting == null
            ? Runtime.getRuntime().maxMemory() / 4
            : (Long) ConfigDef.parseType(name, setting.toString(), ConfigDef.Type.LONG);
    if (bytes < MIN_BYTES) {
      throw new ConfigException(name, bytes, "must be at least " + MIN_BYTES);
    }
    MemoryBudget current = budget == null ? MemoryBudget.ofBytes(bytes) : budget;
    if (setting != null && bytes != current.bytes()) {
      throw new ConfigException(
          name,
          bytes,
          "other stores of this process already share "
              + current.bytes()
              + " bytes; give all its applications the same size");
    }
    budget = current;
    users++;
    return current;
  }

  static synchronized void release() {
    if (--users == 0) {
      budget = null;
    }
  }
}

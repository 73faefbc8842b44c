package io.ashlar.storage.lsm.state;

import io.ashlar.storage.lsm.cache.ObjectPool;
import io.ashlar.storage.lsm.table.TableBuffers;

/**
 * The spare buffers of flushes and compactions. All stores of a budget share them, so their number
 * depends on the threads and not on the stores. Thread-safe.
 */
public final class WorkBuffers {
  final ObjectPool<TableBuffers> writing = new ObjectPool<>();
  final ObjectPool<ReadBuffers> reading = new ObjectPool<>();
}

package io.ashlar.cache.load;

import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.concurrent.Blocking;
import io.ashlar.cache.table.Entry;
import java.util.concurrent.Semaphore;

/**
 * The writers that wait while remapping functions own one key. It exists as long as one of them
 * waits.
 *
 * <p>Only the writer at the head waits for the owner itself. The others wait for that place, so the
 * end of a function wakes one writer, however many there are.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
final class WriterQueue<K, V> {
  /** The node of this queue in {@link Claims}. */
  final Entry<K, WriterQueue<K, V>> node;

  /**
   * The key's latest owner, which may have ended. Written under the cache's lock, and read by
   * {@link WaitsForGraph}.
   */
  volatile Claim<K, V> owner;

  /** The number of writers, including the head. Guarded by the cache's lock. */
  int size;

  private final Semaphore head = new Semaphore(1, /* fair= */ true);

  WriterQueue(K heldKey, Claim<K, V> owner) {
    this.node = new Entry<>(heldKey, owner.hash, this);
    this.owner = owner;
  }

  /**
   * Waits for the place at the head, and keeps an interrupt for later. Called without the cache's
   * lock.
   *
   * @throws RecursiveLoadException if that would deadlock
   */
  void enterHead() {
    WaitsForGraph.addEdge(() -> owner);
    try {
      Blocking.acquireUninterruptibly(head);
    } finally {
      WaitsForGraph.removeEdge();
    }
  }

  void leaveHead() {
    head.release();
  }
}

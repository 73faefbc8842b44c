package io.ashlar.kv.memory;

import java.util.concurrent.atomic.AtomicLong;

/**
 * One limit in bytes for calls, queued messages and buckets in memory. Thread-safe.
 *
 * <p>Buckets may fill it up to a {@link Watermark}. Calls always get an eighth, so that a full node
 * can still read and delete.
 */
public final class MemoryBudget {
  private static final long MIN_QUEUE_BYTES = 1 << 20;
  private static final long MAX_QUEUE_BYTES = 1 << 25;

  private final long limit;
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong queued = new AtomicLong();

  /** Written by the event loop alone. */
  private final AtomicLong stored = new AtomicLong();

  public MemoryBudget(long limit) {
    this.limit = limit;
  }

  public long limit() {
    return limit;
  }

  /** Returns the bytes that buckets in memory occupy. */
  public long stored() {
    return stored.get();
  }

  public long used() {
    return calls.get() + queued.get() + stored.get();
  }

  /**
   * Reserves {@code bytes} more for a call that already holds {@code held} bytes. Calls may use
   * half of the free memory, because their values are also copied into messages. A call may exceed
   * the budget if no other call holds any memory.
   */
  public boolean tryReserve(long held, long bytes) {
    long before = calls.getAndAdd(bytes);
    if (before > held && before + bytes > maxCallBytes()) {
      release(bytes);
      return false;
    }
    return true;
  }

  private long maxCallBytes() {
    return Math.max(limit / 8, limit - queued.get() - stored.get()) / 2;
  }

  /** Returns whether calls have used less than three quarters of the memory that they may use. */
  public boolean hasHeadroom() {
    return calls.get() < maxCallBytes() / 4 * 3;
  }

  public void release(long bytes) {
    calls.getAndAdd(-bytes);
  }

  /** Counts messages that wait for a peer or for the disk; negative when they have left. */
  public void addQueued(long bytes) {
    queued.getAndAdd(bytes);
  }

  /** Returns whether so much is queued that no large response should be added. */
  public boolean hasLongQueues() {
    return queued.get() > limit / 2;
  }

  /**
   * Returns the maximum size of the queue for one peer or for the disk. It drops to the minimum
   * once all queues together hold more than a quarter of the budget.
   */
  public long maxQueueBytes() {
    long queueBytes = queued.get() > limit / 4 ? 0 : limit / 16;
    return Math.max(MIN_QUEUE_BYTES, Math.min(MAX_QUEUE_BYTES, queueBytes));
  }

  /** Counts the memory of buckets; negative when it is freed. */
  public void addStored(long bytes) {
    stored.setRelease(stored.getPlain() + bytes);
  }

  /**
   * Returns whether buckets in memory may grow by {@code bytes} without exceeding the watermark.
   */
  public boolean fits(long bytes, Watermark watermark) {
    return stored.get() + bytes <= limit / 16 * watermark.sixteenths;
  }

  @Override
  public String toString() {
    return "%,d of %,d bytes (buckets %,d, calls %,d, queues %,d)"
        .formatted(used(), limit, stored.get(), calls.get(), queued.get());
  }
}

package io.ashlar.loadbalancer.proxy.transport;

import io.netty.channel.EventLoop;
import java.util.function.LongSupplier;

/** An event loop with its buffers and its clock. Confined to that loop. */
public final class LoopResources {
  /** The interval at which timeouts are checked. */
  public static final long CHECK_MILLIS = 250;

  private final EventLoop eventLoop;
  private final LongSupplier ticker;
  private final MemoryBudget.Share memory;
  private final LoopBuffers buffers;
  private long coarseNanos;

  public LoopResources(EventLoop eventLoop, LongSupplier ticker, MemoryBudget budget) {
    this.eventLoop = eventLoop;
    this.ticker = ticker;
    this.memory = budget.newShare();
    this.buffers = new LoopBuffers(memory);
    this.coarseNanos = ticker.getAsLong();
  }

  public EventLoop eventLoop() {
    return eventLoop;
  }

  public MemoryBudget.Share memory() {
    return memory;
  }

  public LoopBuffers buffers() {
    return buffers;
  }

  /** Returns the time of the last check, which is cheaper than reading the clock. */
  public long coarseNanos() {
    return coarseNanos;
  }

  /** Reads the clock at the start of a periodic check, and returns the new {@link #coarseNanos}. */
  public long tick() {
    coarseNanos = ticker.getAsLong();
    return coarseNanos;
  }
}

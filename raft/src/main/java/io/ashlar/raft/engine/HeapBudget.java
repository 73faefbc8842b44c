package io.ashlar.raft.engine;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * The part of the heap that the logs of all groups in a process share. Each group that holds more
 * than a few entries gets an equal share, so idle groups leave the whole budget to a busy one.
 *
 * <p>Thread-safe.
 */
public final class HeapBudget {
  private static final long PROCESS_BYTES = Runtime.getRuntime().maxMemory() / 4;

  /** A quarter of the heap, for all groups of this process. */
  static final HeapBudget PROCESS = new HeapBudget(PROCESS_BYTES);

  /** A group with fewer bytes counts as idle. */
  private static final long IDLE_BYTES = 64 << 10;

  private final long totalBytes;
  private final AtomicInteger busyGroups = new AtomicInteger();

  /** Creates a budget of this many bytes. */
  public HeapBudget(long totalBytes) {
    this.totalBytes = totalBytes;
  }

  /**
   * Returns the budget for a member in virtual time. A simulation must not depend on what else runs
   * in its JVM, and its crashed members never return their shares.
   */
  HeapBudget inSimulation() {
    return equals(PROCESS) ? new HeapBudget(PROCESS_BYTES) : this;
  }

  Share newShare() {
    return new Share();
  }

  /** The share of one group. Confined to its event loop. */
  final class Share {
    private boolean isBusy;

    /** Reports how many bytes the group holds. */
    void reportHeapUsage(long bytes) {
      if (isBusy != (bytes > IDLE_BYTES)) {
        isBusy = !isBusy;
        busyGroups.addAndGet(isBusy ? 1 : -1);
      }
    }

    /** Returns how many bytes the group may hold now. */
    long bytes() {
      int groupsIncludingThis = busyGroups.get() + (isBusy ? 0 : 1);
      return totalBytes / groupsIncludingThis;
    }
  }
}

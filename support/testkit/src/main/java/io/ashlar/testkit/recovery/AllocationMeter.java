package io.ashlar.testkit.recovery;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * The bytes that the current thread has allocated on the heap since the meter was started. The
 * count is zero on a JVM that does not track allocations. HotSpot tracks them.
 */
final class AllocationMeter {
  private final long start = allocated();

  private AllocationMeter() {}

  static AllocationMeter start() {
    return new AllocationMeter();
  }

  long bytes() {
    return allocated() - start;
  }

  private static long allocated() {
    return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
            && threads.isThreadAllocatedMemorySupported()
            && threads.isThreadAllocatedMemoryEnabled()
        ? threads.getCurrentThreadAllocatedBytes()
        : 0;
  }
}

package io.ashlar.storage.btree.map;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.NavigableMap;
import org.junit.jupiter.api.Test;

/** A lookup needs no memory but for the box of its key, which the caller creates. */
class AllocationTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int KEYS = 20_000;

  @Test
  void lookupsCreateNoObjects() {
    Long[] keys = new Long[KEYS];
    for (int i = 0; i < KEYS; i++) {
      keys[i] = (long) i;
    }
    NavigableMap<Long, Long> map = new BPlusTreeMap<>();
    for (Long key : keys) {
      map.put(key, key);
    }
    sum(map, keys);

    long before = THREADS.getCurrentThreadAllocatedBytes();
    long sum = sum(map, keys);
    long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;

    assertThat(sum).isEqualTo((long) KEYS * (KEYS - 1) / 2);
    assertThat((double) allocated / KEYS).as(map.getClass().getName()).isLessThan(1);
  }

  private static long sum(NavigableMap<Long, Long> map, Long[] keys) {
    long sum = 0;
    for (Long key : keys) {
      sum += map.get(key);
    }
    return sum;
  }
}

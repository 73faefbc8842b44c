package io.ashlar.storage.lsm.state;

import java.util.concurrent.atomic.LongAdder;

/** Counts how effective the Bloom filters are. Each lookup counts locally first. Thread-safe. */
public final class FilterStats {
  private final LongAdder spared = new LongAdder();
  private final LongAdder readInVain = new LongAdder();

  /** Adds the counts of a lookup. */
  public void count(long moreSpared, long moreReadInVain) {
    if (moreSpared > 0) {
      spared.add(moreSpared);
    }
    if (moreReadInVain > 0) {
      readInVain.add(moreReadInVain);
    }
  }

  /** Returns how many tables lookups skipped because their filters excluded the key. */
  public long spared() {
    return spared.sum();
  }

  /** Returns how many tables lookups searched although they did not contain the key. */
  public long readInVain() {
    return readInVain.sum();
  }
}

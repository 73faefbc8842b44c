package io.ashlar.storage.lsm.state;

import java.util.concurrent.atomic.LongAdder;

/** Counts how effective the Bloom filters are. Each lookup counts locally first. Thread-safe. */
public final class FilterStats {
  private final LongAdder negatives = new LongAdder();
  private final LongAdder falsePositives = new LongAdder();

  /** Adds the counts of a lookup. */
  public void count(long addedNegatives, long addedFalsePositives) {
    if (addedNegatives > 0) {
      negatives.add(addedNegatives);
    }
    if (addedFalsePositives > 0) {
      falsePositives.add(addedFalsePositives);
    }
  }

  /** Returns how many tables lookups skipped because their filters excluded the key. */
  public long negatives() {
    return negatives.sum();
  }

  /** Returns how many tables lookups searched although they did not contain the key. */
  public long falsePositives() {
    return falsePositives.sum();
  }
}

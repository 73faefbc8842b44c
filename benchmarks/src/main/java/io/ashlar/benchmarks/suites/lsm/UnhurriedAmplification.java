package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;

/**
 * The same with writers that give compactions the time they need. So the result only depends on the
 * tree's style and is the same in each run.
 */
public final class UnhurriedAmplification extends Amplification {
  /** Slightly less than the capacity of a memtable, so that each portion becomes one table. */
  private static final int PORTION = 25_000;

  /** Creates a count. The child calls it by name. */
  public UnhurriedAmplification() {
    this(WRITES);
  }

  UnhurriedAmplification(int writes) {
    super(writes, PORTION, Settings.PLAIN, 0);
  }
}

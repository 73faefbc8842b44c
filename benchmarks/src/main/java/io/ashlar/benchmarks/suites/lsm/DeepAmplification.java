package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.benchmarks.suites.lsm.StoreSubject.Settings;

/**
 * The same as {@link UnhurriedAmplification} with smaller memtables, so that the tree consists of
 * six hundred of them, as in large stores. A tree of forty has hardly any levels above the last
 * one, and that is where styles differ.
 */
public final class DeepAmplification extends Amplification {
  /** Slightly less than the capacity of such a memtable. */
  private static final int PORTION = 1_500;

  /** Creates a count. The child calls it by name. */
  public DeepAmplification() {
    this(WRITES);
  }

  DeepAmplification(int writes) {
    super(writes, PORTION, Settings.DEEP, 0);
  }
}

package io.ashlar.storage.lsm;

import io.ashlar.storage.lsm.background.MemTableQuota;

/** Gives the generated tests access to package-private state. */
public final class Internals {
  private Internals() {}

  public static MemTableQuota quotaOf(MemoryBudget budget) {
    try (MemoryBudget.Share share = budget.take(0)) {
      return share.quota();
    }
  }
}

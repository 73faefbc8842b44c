package io.ashlar.benchmarks.suites.lsm;

import io.ashlar.storage.lsm.CompactionStyle;

/** Our store with lazy leveling: only the last level is kept as one sorted run. */
public final class AshlarLazyStore extends AshlarStore {
  /** Creates an adapter whose store is not open yet. */
  public AshlarLazyStore() {
    super(CompactionStyle.LAZY_LEVELING);
  }
}

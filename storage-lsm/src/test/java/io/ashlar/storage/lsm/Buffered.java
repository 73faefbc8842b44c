package io.ashlar.storage.lsm;

import io.ashlar.storage.log.Durability;

/** Options for tests that write a lot, or that need writes which are not yet on the disk. */
public final class Buffered {
  public static final WriteOptions WRITES = WriteOptions.ofDefaults().with(Durability.OS_BUFFERED);

  private Buffered() {}

  public static LsmOptionsBuilder options() {
    return LsmOptions.builder().writeOptions(WRITES);
  }
}

package io.ashlar.kv.memory;

/**
 * How much of a {@link MemoryBudget} or a disk each kind of cell may fill. Each kind gets more than
 * the one before, so that a replica can always copy what a peer with the same budget has accepted.
 */
public enum Watermark {
  /** A value that no replica has yet. */
  NEW_VALUE(12),

  /** A tombstone from a coordinator, or a value that exists elsewhere or has passed a probe. */
  ADMITTED(14),

  /** A cell that anti-entropy pulls. */
  PULLED(15),

  /**
   * A tombstone in a shard that cannot hold all values of the other replicas. Deleting values is
   * how such a shard recovers. On disk, also a value that a read must write back although the disks
   * are full.
   */
  RECOVERY(16);

  /** The part of the memory budget that this kind of cell may fill, in sixteenths. */
  final int sixteenths;

  Watermark(int sixteenths) {
    this.sixteenths = sixteenths;
  }
}

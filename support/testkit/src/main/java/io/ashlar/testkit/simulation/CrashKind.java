package io.ashlar.testkit.simulation;

/** How a node goes down. */
public enum CrashKind {
  /**
   * The process dies while the machine keeps running. Written bytes survive, and peers see their
   * connections reset.
   */
  PROCESS_KILL,
  /** The machine loses power: unsynced bytes may be lost, and peers' connections stay half-open. */
  POWER_LOSS,
  /** The machine loses power and its disk: the node comes back empty. */
  DISK_LOSS
}

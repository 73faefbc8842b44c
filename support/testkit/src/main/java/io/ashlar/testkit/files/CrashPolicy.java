package io.ashlar.testkit.files;

/**
 * Determines which unsynced changes survive a crash.
 *
 * <p>Synced state survives every policy. Changes to a file's content or size are unsynced until
 * {@code force} succeeds on any channel of that file. Creations, renames and deletions are unsynced
 * until {@code force} succeeds on their directory. If a directory change is lost, so are the later
 * changes that depend on it. For example, if the creation of a file is lost, so is its rename.
 *
 * <p>{@link #LOSE_UNSYNCED}, {@link #GROWTH_LOST} and {@link #ENTRIES_LOST} draw no random numbers.
 */
public enum CrashPolicy {
  /** Power loss: all unsynced data are lost. Every program must survive at least this. */
  LOSE_UNSYNCED,

  /**
   * Power loss: each unsynced write, truncation or directory change survives with probability 1/2.
   */
  RANDOM_SUBSET,

  /**
   * Power loss: the changes reached the disk in the order they were made, up to a random point; the
   * write at that point is cut at a sector boundary.
   */
  PREFIX,

  /**
   * Power loss: each aligned 512-byte sector of each unsynced write survives with probability 1/2.
   * A single sector is never torn: it has the content that it had at some moment since the last
   * {@code force}, except for bytes that a failed {@code force} has dropped.
   */
  TORN_SECTORS,

  /**
   * Power loss: a random run of consecutive changes is lost, while all later changes reach the
   * disk. This detects a missing {@code force} between writing a record and writing a reference to
   * it.
   */
  REORDERED,

  /**
   * Power loss: all writes survive, but each file falls back to the size it had at its last {@code
   * force(true)} if it has grown since, even if {@code force(false)} was called after.
   */
  GROWTH_LOST,

  /** Power loss: all written bytes survive, but all unsynced directory changes are lost. */
  ENTRIES_LOST,

  /**
   * The process is killed, but the machine keeps running. All written data stays readable but
   * unsynced, so a later power loss can still destroy it. Locks are released and open files are
   * closed. If a listener takes the image during a write, any prefix of that write may have been
   * applied.
   */
  PROCESS_KILL
}

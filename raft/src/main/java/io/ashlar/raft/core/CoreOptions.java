package io.ashlar.raft.core;

/**
 * The settings of a core. All members of a cluster should use the same ones.
 *
 * <p>The defaults assume ticks of 10 milliseconds. The paper's timing requirement (section 5.6) is
 * that message latency is much shorter than the election timeout, which in turn is much shorter
 * than the time between failures.
 *
 * @param self the id of this member, positive
 * @param minElectionTicks the minimum election timeout: how long a member waits for a leader before
 *     it campaigns
 * @param maxElectionTicks the maximum election timeout; each member picks a random timeout in this
 *     range (paper, section 5.2)
 * @param heartbeatTicks the time between two heartbeats of a leader
 * @param maxDiskTicks the longest time that a leader waits for its own disk before it steps down
 * @param maxBatchBytes the maximum total size of the entries in one message; a single larger entry
 *     is still sent
 * @param maxInflightEntries how many entries may be in flight to one follower
 * @param maxInflightBytes how many bytes may be in flight to one follower
 * @param maxUncommittedBytes how many bytes of proposals a leader accepts before the state machine
 *     has applied them
 */
public record CoreOptions(
    int self,
    int minElectionTicks,
    int maxElectionTicks,
    int heartbeatTicks,
    int maxDiskTicks,
    int maxBatchBytes,
    int maxInflightEntries,
    long maxInflightBytes,
    long maxUncommittedBytes) {
  /** Checks the settings. */
  public CoreOptions {
    requireAtLeast(1, "self", self);
    requireAtLeast(1, "heartbeatTicks", heartbeatTicks);
    requireAtLeast(heartbeatTicks + 1, "minElectionTicks", minElectionTicks);
    requireAtLeast(minElectionTicks + 1, "maxElectionTicks", maxElectionTicks);
    requireAtLeast(1, "maxDiskTicks", maxDiskTicks);
    requireAtLeast(1, "maxBatchBytes", maxBatchBytes);
    requireAtLeast(1, "maxInflightEntries", maxInflightEntries);
    requireAtLeast(1, "maxInflightBytes", maxInflightBytes);
    requireAtLeast(1, "maxUncommittedBytes", maxUncommittedBytes);
  }

  /**
   * {@return the default settings: elections after 15 to 30 ticks, a heartbeat every 5 ticks, a
   * disk that may hang for 100 ticks, batches of 64 KiB, 16,384 entries and 4 MiB in flight, and 64
   * MiB of proposals that are not applied}
   *
   * @param self the id of this member, positive
   */
  public static CoreOptions of(int self) {
    return new CoreOptions(
        self,
        /* minElectionTicks= */ 15,
        /* maxElectionTicks= */ 30,
        /* heartbeatTicks= */ 5,
        /* maxDiskTicks= */ 100,
        /* maxBatchBytes= */ 1 << 16,
        /* maxInflightEntries= */ 1 << 14,
        /* maxInflightBytes= */ 1 << 22,
        /* maxUncommittedBytes= */ 1 << 26);
  }

  /**
   * {@return a copy with the given minimum election timeout}
   *
   * @param ticks between the heartbeat interval and the maximum timeout
   */
  public CoreOptions withMinElectionTicks(int ticks) {
    return new CoreOptions(
        self,
        ticks,
        maxElectionTicks,
        heartbeatTicks,
        maxDiskTicks,
        maxBatchBytes,
        maxInflightEntries,
        maxInflightBytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given maximum election timeout}
   *
   * @param ticks above the minimum timeout
   */
  public CoreOptions withMaxElectionTicks(int ticks) {
    return new CoreOptions(
        self,
        minElectionTicks,
        ticks,
        heartbeatTicks,
        maxDiskTicks,
        maxBatchBytes,
        maxInflightEntries,
        maxInflightBytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given heartbeat interval}
   *
   * @param ticks at least 1, and below the minimum election timeout
   */
  public CoreOptions withHeartbeatTicks(int ticks) {
    return new CoreOptions(
        self,
        minElectionTicks,
        maxElectionTicks,
        ticks,
        maxDiskTicks,
        maxBatchBytes,
        maxInflightEntries,
        maxInflightBytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given limit on the size of the entries in one request}
   *
   * @param bytes at least 1
   */
  public CoreOptions withMaxBatchBytes(int bytes) {
    return new CoreOptions(
        self,
        minElectionTicks,
        maxElectionTicks,
        heartbeatTicks,
        maxDiskTicks,
        bytes,
        maxInflightEntries,
        maxInflightBytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given limit on the entries in flight to one follower}
   *
   * @param entries at least 1
   */
  public CoreOptions withMaxInflightEntries(int entries) {
    return new CoreOptions(
        self,
        minElectionTicks,
        maxElectionTicks,
        heartbeatTicks,
        maxDiskTicks,
        maxBatchBytes,
        entries,
        maxInflightBytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given limit on the bytes in flight to one follower}
   *
   * @param bytes at least 1
   */
  public CoreOptions withMaxInflightBytes(long bytes) {
    return new CoreOptions(
        self,
        minElectionTicks,
        maxElectionTicks,
        heartbeatTicks,
        maxDiskTicks,
        maxBatchBytes,
        maxInflightEntries,
        bytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given disk timeout}
   *
   * @param ticks the longest time that a leader waits for its own disk; at least 1
   */
  public CoreOptions withMaxDiskTicks(int ticks) {
    return new CoreOptions(
        self,
        minElectionTicks,
        maxElectionTicks,
        heartbeatTicks,
        ticks,
        maxBatchBytes,
        maxInflightEntries,
        maxInflightBytes,
        maxUncommittedBytes);
  }

  /**
   * {@return a copy with the given limit on unapplied proposals}
   *
   * @param bytes how many bytes a leader accepts before the state machine has applied them
   */
  public CoreOptions withMaxUncommittedBytes(long bytes) {
    return new CoreOptions(
        self,
        minElectionTicks,
        maxElectionTicks,
        heartbeatTicks,
        maxDiskTicks,
        maxBatchBytes,
        maxInflightEntries,
        maxInflightBytes,
        bytes);
  }

  private static void requireAtLeast(long min, String name, long value) {
    if (value < min) {
      throw new IllegalArgumentException(name + "=" + value + ", must be >= " + min);
    }
  }
}

package io.ashlar.benchmarks.raft;

import java.util.Arrays;

/**
 * The effect of a group's commands. Each command also increments a counter, so that a lost command
 * is detected.
 */
enum Workload {
  /** Commands of 256 bytes, which have no further effect. */
  COUNTER,

  /**
   * Puts of 1 KB that cannot be compressed, under a million random keys, into an LSM store. A
   * command is the key and then the value. The Raft log makes the puts durable, so the store writes
   * no log.
   */
  STORE;

  static final int COUNTER_COMMAND_BYTES = 256;
  static final int KEYS = 1_000_000;
  static final int KEY_BYTES = Long.BYTES;
  static final int VALUE_BYTES = 1_024;
  static final int SNAPSHOT_SECONDS = 20;

  static byte[] keyOf(byte[] put) {
    return Arrays.copyOf(put, KEY_BYTES);
  }

  static byte[] valueOf(byte[] put) {
    return Arrays.copyOfRange(put, KEY_BYTES, put.length);
  }
}

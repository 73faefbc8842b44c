package io.ashlar.kv.protocol;

/** Why a replica does not do what a coordinator asks for. */
public enum Rejection {
  /** The buckets of this name are not defined alike. */
  OTHER_BUCKET(0, "defines the bucket differently"),
  /** The replica has not copied yet what it has lost. */
  COPYING(1, "is copying data that it has missed"),
  /** The replica's disk cannot take more writes now. */
  OVERLOADED(2, "cannot write to its disk now"),
  /** The version is from the future, by the replica's clock. */
  CLOCK_SKEW(3, "rejects a timestamp from the future: check the clocks"),
  /** The replica does not hold this key, or the message is malformed. */
  MISPLACED(4, "does not hold this key"),
  /** The replica's disk returns errors. */
  CORRUPT(5, "has a disk that returns errors");

  /** The place among the constants, which is part of the protocol. */
  public final int code;

  public final String text;

  Rejection(int code, String text) {
    this.code = code;
    this.text = text;
  }
}

package io.ashlar.kv.topology;

/** How a bucket orders the writes of a key. The order of the constants is part of the format. */
public enum Model {
  LINEARIZABLE,
  LAST_WRITE_WINS,
  SIBLINGS,
  CONDITIONAL;

  /** Returns whether tags are logical counters, and calls need majorities. */
  public boolean isLinearizable() {
    return this == LINEARIZABLE || this == CONDITIONAL;
  }
}

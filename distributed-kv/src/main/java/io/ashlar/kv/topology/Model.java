package io.ashlar.kv.topology;

/** How a bucket orders the writes of a key. The order of the constants is part of the format. */
public enum Model {
  LINEARIZABLE,
  LAST_WRITE_WINS,
  SIBLINGS
}

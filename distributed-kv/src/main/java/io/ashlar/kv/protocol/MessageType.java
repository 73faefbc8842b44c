package io.ashlar.kv.protocol;

/** The meaning of a {@link Message}. The order of the constants is part of the format. */
public enum MessageType {
  /** The successful response to any request. */
  OK,

  /**
   * The response to a {@link #FETCH} that has a digest, and perhaps a header, instead of the cell.
   */
  DIGEST,

  /** The request had no effect, unless the {@link Rejection} says so. */
  REJECTED,

  /** Asks for the greatest counter of a shard. */
  PROBE,

  /** Asks for the cell of a key. */
  FETCH,

  /** Merges a cell into a replica. */
  STORE,

  /** Asks a replica to create a sibling. */
  WRITE,

  /** Asks for the cells of a shard after a key. */
  SCAN,

  /** Asks for the number of values in a shard. */
  COUNT,

  /** Asks for the summaries of a bucket's shards. */
  COMPARE,

  /** Asks for the leaves below the branches that differ. */
  TREE,

  /** Asks for the entries of some leaves that the sender lacks. */
  DIFF,

  /** Asks for the cells of some keys that a {@link #DIFF} has offered. */
  WANT,

  HEARTBEAT,
  TOPOLOGY,

  /** Asks for a change of the topology. */
  REQUEST,

  /** Asks a replica to promise a ballot, and for its cell. */
  PREPARE,

  /** Asks a node to carry out a {@link Swap}. It goes to the coordinator's lane. */
  PROPOSE,

  /** Announces that a node is about to close, so that no further write begins there. */
  STOP,

  /** Acknowledges a {@link #STOP}: none of the sender's writes depends on that node any more. */
  STOP_ACK;

  /** Returns whether this is a response. */
  public boolean isResponse() {
    return compareTo(REJECTED) <= 0;
  }

  /** Returns whether this is a request of a coordinator to a replica. */
  public boolean isCall() {
    return (!isResponse() && compareTo(COUNT) <= 0) || this == PREPARE;
  }
}

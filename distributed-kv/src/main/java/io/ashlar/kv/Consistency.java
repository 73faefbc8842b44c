package io.ashlar.kv;

/** The consistency model of a {@link Bucket}. It cannot be changed after the bucket is created. */
public enum Consistency {
  /**
   * Each call takes effect at one moment between its start and its end, regardless of clock skew. A
   * read sees every write that has succeeded, and no later read sees an older value. A write takes
   * two round trips to a majority, and a read usually one.
   */
  LINEARIZABLE,

  /**
   * The write with the greatest timestamp wins, and replicas are eventually consistent. A write
   * takes one round trip, and any quorums can be used. A write can lose to an earlier one from a
   * node whose clock is ahead, and a read can return an older value than the read before it.
   */
  LAST_WRITE_WINS
}

package io.ashlar.messaging;

/**
 * The payload of a record without a value, which deletes its key from a compacted topic. Send it
 * and register a handler for it like any other payload type.
 */
@MessageType("ashlar.tombstone")
public enum Tombstone {
  /** The only value. */
  INSTANCE
}

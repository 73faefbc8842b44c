package io.ashlar.examples.redis;

import java.util.function.Consumer;

/** The value of a key. Like all data of the server, it is confined to the event loop. */
abstract sealed class Value permits DynamicString, Hash, SortedSet {
  /** The estimated size of the objects around an entry: headers, links and array slots. */
  static final int ENTRY_BYTES = 96;

  /** The number of bytes that this value currently contributes to the keyspace's memory usage. */
  long countedBytes;

  /** Returns the estimated size in memory, in constant time. */
  abstract long bytes();

  /** Returns whether this is a collection without elements, which Redis deletes. */
  abstract boolean isEmptyCollection();

  /** Returns the reply to {@code TYPE}. */
  abstract String type();

  /** Returns the reply to {@code OBJECT ENCODING}. */
  abstract String encoding();

  /** Passes commands that create this value to a consumer, for a snapshot. */
  abstract void rewrite(byte[] key, Consumer<byte[][]> commands);
}

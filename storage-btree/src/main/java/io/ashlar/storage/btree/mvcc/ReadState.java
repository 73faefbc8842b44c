package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.PageTree;
import io.ashlar.storage.log.codec.CodecUse;
import org.jspecify.annotations.Nullable;

/**
 * The read operations that snapshots and transactions share. All keys are stored keys, which
 * include the tree name.
 */
public sealed interface ReadState permits SnapshotState, TransactionState {
  /** Returns a copy of the value of a key, or null. */
  byte @Nullable [] get(byte[] key);

  /** Returns whether a key exists, without reading its value. */
  boolean contains(byte[] key);

  /** Counts the entries of a range. */
  long count(KeyRange range);

  /** Returns a cursor without a position. */
  EntryCursor cursor(KeyRange range);

  /** Returns the committed entries. Reads from them are not validated. */
  PageTree committed();

  /** Returns the number of the version that this reader sees. */
  long version();

  /** Throws an exception if other codecs have written the entries of a tree. */
  void requireReadable(CodecUse codecs);

  /** Throws an exception if this reader or its store is closed. */
  void requireOpen();

  /** Releases the version. Idempotent. */
  void close();
}

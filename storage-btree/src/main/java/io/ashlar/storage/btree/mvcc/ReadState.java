package io.ashlar.storage.btree.mvcc;

import io.ashlar.storage.btree.cow.EntryCursor;
import io.ashlar.storage.btree.cow.KeyRange;
import io.ashlar.storage.btree.cow.PageTree;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reads of a snapshot or a transaction, in stored keys. */
public sealed interface ReadState permits SnapshotState, TransactionState {
  /** Returns a copy of the value of a key, or null. */
  byte @Nullable [] get(byte[] key);

  /** Counts the entries of a range. */
  long count(KeyRange range);

  /** Returns a cursor without a position. */
  EntryCursor cursor(KeyRange range);

  /** Returns the committed entries. Reads from them are not validated. */
  PageTree committed();

  /** Runs reads on one version. */
  <R extends @Nullable Object> R statement(Supplier<R> reads);

  /** Returns the number of the version that the last read has seen. */
  long version();

  /** Throws an exception if this reader or its store is closed. */
  void requireOpen();

  /** Releases the versions. Idempotent. */
  void close();
}

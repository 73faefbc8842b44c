package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.mvcc.TransactionState;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageException;

/**
 * A group of reads and writes, on any number of trees, that commits atomically. Pass it to {@link
 * Tree#in} for each of them. A transaction sees its own writes, and others see them after its
 * commit. It takes no locks. A transaction is not thread-safe, but it can be handed from one thread
 * to another.
 *
 * <p>Once a write has been rejected as too large, the transaction cannot commit.
 */
public final class Transaction extends ReadView {
  final TransactionState transaction;
  private Durability durability;

  Transaction(BTreeStore store, TransactionState transaction, Durability durability) {
    super(store, transaction);
    this.transaction = transaction;
    this.durability = durability;
  }

  /**
   * Overrides the store's durability for this commit.
   *
   * @param durability see {@link BTreeOptionsBuilder#durability}
   */
  public void setDurability(Durability durability) {
    this.durability = requireNonNull(durability, "durability");
  }

  /**
   * Commits and ends a transaction from {@link BTreeStore#begin}. A transaction without writes
   * never conflicts.
   *
   * @return the version that this commit created, or the snapshot's version if the transaction
   *     wrote nothing
   * @throws ConflictException if the validation fails
   * @throws IllegalArgumentException if another transaction has meanwhile given one of its trees
   *     the first entry, with other codecs
   * @throws StorageException if the commit cannot be written. After a failed fsync, or a crash
   *     right after a failed write, the commit may nevertheless be recovered when the store is
   *     opened again
   * @throws IllegalStateException if the transaction has ended, or if this method is called inside
   *     {@link BTreeStore#useTransaction} or {@link BTreeStore#inTransaction}
   */
  public long commit() {
    store.requireOutsideFunction();
    return finish();
  }

  long finish() {
    return transaction.commit(durability);
  }
}

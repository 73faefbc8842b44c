package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.mvcc.TransactionState;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;

/**
 * Reads and writes over several trees that commit atomically. A transaction sees its own writes,
 * and others see them after its commit. It takes no locks. Not thread-safe, but not bound to a
 * thread.
 *
 * <p>After a write was rejected as too large, the transaction cannot commit.
 */
public final class Transaction extends ReadView {
  private final TransactionState transaction;
  private final Runnable beforeCommit;
  private Durability durability;

  Transaction(TransactionState transaction, Durability durability, Runnable beforeCommit) {
    super(transaction);
    this.transaction = transaction;
    this.durability = durability;
    this.beforeCommit = beforeCommit;
  }

  @Override
  public Tree<byte[], byte[]> tree(String name) {
    return tree(name, TreeReader.BYTES, TreeReader.BYTES);
  }

  @Override
  public <K, V> Tree<K, V> tree(String name, StorageCodec<K> keys, StorageCodec<V> values) {
    return new Tree<>(transaction, name, keys, values);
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
   * Commits and ends a transaction from {@link BTreeStore#begin}. One without writes never fails.
   *
   * @return the version with the writes, or the version that was read if there are none
   * @throws ConflictException if the validation fails
   * @throws StorageException if the commit cannot be written. After a failed fsync, or a crash
   *     right after a failed write, it may still be there when the store is opened again
   * @throws IllegalStateException if the transaction has ended, or inside {@link BTreeStore#update}
   */
  public long commit() {
    beforeCommit.run();
    return finish();
  }

  long finish() {
    return transaction.commit(durability);
  }
}

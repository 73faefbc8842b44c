package io.ashlar.storage.btree;

import static java.util.Objects.requireNonNull;

import io.ashlar.storage.btree.mvcc.TransactionState;
import io.ashlar.storage.log.Durability;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.codec.KeyCodecCheck;

/**
 * A group of reads and writes, on any number of trees, that commits atomically. A transaction sees
 * its own writes, and others see them after its commit. It takes no locks. A transaction is not
 * thread-safe, but it can be handed from one thread to another.
 *
 * <p>Once a write has been rejected as too large, the transaction cannot commit.
 */
public final class Transaction extends ReadView {
  private final TransactionState transaction;
  private final Runnable beforeCommit;
  private Durability durability;

  Transaction(
      TransactionState transaction,
      KeyCodecCheck keyCodecs,
      Durability durability,
      Runnable beforeCommit) {
    super(transaction, keyCodecs);
    this.transaction = transaction;
    this.durability = durability;
    this.beforeCommit = beforeCommit;
  }

  @Override
  public Tree<byte[], byte[]> tree(String name) {
    return new Tree<>(transaction, name, TreeReader.BYTES, TreeReader.BYTES);
  }

  @Override
  public <K, V> Tree<K, V> tree(String name, StorageCodec<K> keys, StorageCodec<V> values) {
    Tree<K, V> tree = new Tree<>(transaction, name, keys, values);
    keyCodecs.require(name, keys, tree::firstCommittedKey);
    return tree;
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
   * @throws StorageException if the commit cannot be written. After a failed fsync, or a crash
   *     right after a failed write, the commit may nevertheless be recovered when the store is
   *     opened again
   * @throws IllegalStateException if the transaction has ended, or if this method is called inside
   *     {@link BTreeStore#useTransaction} or {@link BTreeStore#inTransaction}
   */
  public long commit() {
    beforeCommit.run();
    return finish();
  }

  long finish() {
    return transaction.commit(durability);
  }
}

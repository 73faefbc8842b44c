package io.ashlar.storage.btree;

import io.ashlar.storage.btree.mvcc.Engine;
import io.ashlar.storage.btree.mvcc.Repair;
import io.ashlar.storage.btree.mvcc.SnapshotState;
import io.ashlar.storage.btree.mvcc.StoreFiles;
import io.ashlar.storage.btree.mvcc.TransactionState;
import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.StorageCodec;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.codec.KeyCodecCheck;
import io.ashlar.storage.log.file.StoreKind;
import io.ashlar.storage.log.file.StoreRestore;
import io.ashlar.storage.log.file.UnfinishedCopy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * An embedded, ordered key-value store with serializable transactions: a copy-on-write B+tree with
 * a write-ahead log. Thread-safe. One process at a time can open a directory.
 *
 * <pre>{@code
 * try (BTreeStore store = BTreeStore.open(directory)) {
 *   Tree<String, Long> balances = store.tree("balances", strings(), longs());
 *   balances.put("Ann", 100L); // a transaction of its own
 *   store.useTransaction(tx -> {
 *     balances.in(tx).update("Ann", old -> old - 30);
 *     balances.in(tx).put("Bob", 30L);
 *   });
 * }
 * }</pre>
 *
 * <p>Readers take no locks. Writers run concurrently, and are validated when they commit. A commit
 * is visible only when it is as durable as requested. Interrupts do not affect the store, and the
 * thread's interrupt status is preserved. I/O errors are thrown as a {@link StorageException}, and
 * corruption as a {@link CorruptionException}. A closed store throws an {@link
 * IllegalStateException}.
 */
public final class BTreeStore implements AutoCloseable {
  /** The number of conflicts after which a transaction's function runs exclusively. */
  private static final int OPTIMISTIC_ATTEMPTS = 3;

  private final Path directory;
  private final Engine engine;
  private final KeyCodecCheck keyCodecs = new KeyCodecCheck();
  private final Queue<Runnable> closeActions = new ConcurrentLinkedQueue<>();

  /**
   * Bound while a thread runs the function of a transaction. Each store has its own, because a
   * function may use another store.
   */
  private final ScopedValue<Transaction> running = ScopedValue.newInstance();

  private BTreeStore(Path directory, BTreeOptions options) {
    this.directory = directory;
    engine = Engine.open(directory, options);
  }

  /**
   * Opens or creates a store with the default options.
   *
   * @param directory the store's own directory
   * @return the store
   */
  public static BTreeStore open(Path directory) {
    return open(directory, BTreeOptions.ofDefaults());
  }

  /**
   * Opens or creates a store. This reads the meta pages and the space map, and replays the log
   * since the last checkpoint.
   *
   * @param directory the store's own directory
   * @param options the options, which can differ from those of earlier runs
   * @return the store
   * @throws CorruptionException if files are corrupt, missing, or from different stores
   * @throws StorageException if the store is already open, or a file cannot be read or written
   */
  public static BTreeStore open(Path directory, BTreeOptions options) {
    UnfinishedCopy.reject(directory);
    return new BTreeStore(directory, options);
  }

  /**
   * Replaces a closed store with a {@linkplain #backup backup}, which is not changed. The backup is
   * verified first. The copy needs as much free space as the backup takes.
   *
   * <p>A restore deletes only files with the names that a store uses, and only if a valid header
   * shows that the directory holds a store. Otherwise it rejects a directory with such names, so
   * empty the directory of a store that has lost all of its headers, or everything except its log.
   *
   * <p>After a failure or a power loss, the directory holds either the old store or the new one,
   * even if it is a mount point or a link. If the restore was interrupted, the next store that
   * opens the directory for writing completes or undoes it.
   *
   * @param backup a directory that {@link #backup} has written, and that no store has open. A
   *     process can run one restore of it at a time
   * @param directory the store's directory, which is created if necessary
   * @throws IllegalArgumentException if the directory lies within the backup
   * @throws StorageException if the backup is missing, unfinished, corrupt or of another kind of
   *     store, or if the directory is in use, holds another kind of store or has files that must
   *     not be deleted. All of these leave its files as they were. Also if a file cannot be copied
   */
  public static void restore(Path backup, Path directory) {
    StoreRestore.run(
        backup, directory, StoreKind.BTREE, () -> verifyBackup(backup), StoreFiles::hasValidHeader);
  }

  private static void verifyBackup(Path backup) {
    try (BTreeStore store = open(backup, BTreeOptions.builder().readOnly(true).build())) {
      store.verify();
    }
  }

  /**
   * Copies all readable entries of a corrupt store to a new store, without changing the original.
   * Use this only if there is no backup: the copy can lack parts of transactions.
   *
   * @param corrupt the directory of a store that is not open
   * @param target a directory without a store, which is created if necessary. If this method fails,
   *     delete it
   * @return a description of each loss, with its keys. Empty if the copy is complete
   * @throws CorruptionException if the data file is missing, or both of its meta pages are corrupt
   */
  public static List<String> repair(Path corrupt, Path target) {
    UnfinishedCopy.reject(corrupt);
    List<String> losses = new ArrayList<>();
    UnfinishedCopy.write(target, StoreKind.BTREE, () -> losses.addAll(Repair.run(corrupt, target)));
    return losses;
  }

  /**
   * Returns the handle of a named tree, which can be kept for as long as the store is open. This
   * method reads nothing, so it is cheap, and also works inside a transaction's function.
   *
   * <p>The handle's methods throw an {@link IllegalArgumentException} if {@linkplain StorageCodec
   * other codecs} have written the tree's entries. For raw keys or values, pass {@link
   * StorageCodec#bytes}.
   *
   * @param name 1 to 254 bytes in UTF-8. It counts towards the length of each key
   * @param keys converts keys. The unsigned order of its bytes is the order of the tree
   * @param values converts values
   * @param <K> the type of the keys
   * @param <V> the type of the values
   * @return the handle, which is thread-safe and need not be closed
   * @throws IllegalArgumentException if the name is empty or too long, or the key codec is {@link
   *     StorageCodec#recordValues}
   */
  public <K, V> Tree<K, V> tree(String name, StorageCodec<K> keys, StorageCodec<V> values) {
    engine.requireOpen();
    return new Tree<>(this, new KeySpace<>(name, keys, values, engine.notes), keyCodecs);
  }

  /**
   * Runs a serializable transaction, as {@link #inTransaction(Isolation, CheckedFunction)} does.
   *
   * @param transaction the body of the transaction, which <b>may run up to four times</b>
   * @param <X> the type of the function's checked exceptions
   * @throws X if the function throws it
   */
  public <X extends Exception> void useTransaction(CheckedConsumer<Transaction, X> transaction)
      throws X {
    useTransaction(Isolation.SERIALIZABLE, transaction);
  }

  /**
   * Runs a transaction, as {@link #inTransaction(Isolation, CheckedFunction)} does.
   *
   * @param isolation the isolation level
   * @param transaction the body of the transaction, which <b>may run up to four times</b>
   * @param <X> the type of the function's checked exceptions
   * @throws X if the function throws it
   */
  public <X extends Exception> void useTransaction(
      Isolation isolation, CheckedConsumer<Transaction, X> transaction) throws X {
    inTransaction(
        isolation,
        tx -> {
          transaction.accept(tx);
          return true;
        });
  }

  /**
   * Runs a serializable transaction, as {@link #inTransaction(Isolation, CheckedFunction)} does.
   *
   * @param transaction the body of the transaction, which <b>may run up to four times</b>
   * @param <R> the type of the result
   * @param <X> the type of the function's checked exceptions
   * @return the result of the attempt that committed
   * @throws X if the function throws it
   */
  public <R extends @Nullable Object, X extends Exception> R inTransaction(
      CheckedFunction<Transaction, R, X> transaction) throws X {
    return inTransaction(Isolation.SERIALIZABLE, transaction);
  }

  /**
   * Runs a function in a transaction, and commits it. If the function throws, the transaction is
   * rolled back, and the exception is rethrown as it is, even a checked one. The function reaches
   * each tree through {@link Tree#in}.
   *
   * <p><b>After a conflict the function runs again, so it must have no side effects outside the
   * transaction</b>, such as sending mail. After three conflicts it runs exclusively: other commits
   * wait for it, so it cannot conflict again. The function must therefore never wait for another
   * writer.
   *
   * @param isolation the isolation level
   * @param transaction the body of the transaction
   * @param <R> the type of the result
   * @param <X> the type of the function's checked exceptions
   * @return the result of the attempt that committed
   * @throws X if the function throws it
   * @throws IllegalStateException if this thread is already inside a transaction's function of this
   *     store
   * @throws StorageException as {@link Transaction#commit} does
   */
  public <R extends @Nullable Object, X extends Exception> R inTransaction(
      Isolation isolation, CheckedFunction<Transaction, R, X> transaction) throws X {
    requireOutsideFunction();
    for (int attempt = 0; attempt < OPTIMISTIC_ATTEMPTS; attempt++) {
      try (Transaction tx = begin(isolation)) {
        R result = run(transaction, tx);
        if (tryCommit(tx)) {
          return result;
        }
      }
    }
    engine.beginExclusive();
    try (Transaction tx = begin(isolation)) {
      R result = run(transaction, tx);
      tx.finish();
      return result;
    } finally {
      engine.endExclusive();
    }
  }

  /**
   * Commits a transaction, or returns false on a conflict. Only this conflict causes a retry: a
   * {@link ConflictException} that the function throws reaches the caller.
   */
  private static boolean tryCommit(Transaction tx) {
    try {
      tx.finish();
      return true;
    } catch (ConflictException e) {
      return false;
    }
  }

  private <R extends @Nullable Object, X extends Exception> R run(
      CheckedFunction<Transaction, R, X> function, Transaction tx) throws X {
    return ScopedValue.where(running, tx).call(() -> function.apply(tx));
  }

  /** Throws an exception unless this thread may use a tree without a transaction or snapshot. */
  void requireDirectAccess(String treeName) {
    engine.requireOpen();
    if (running.isBound()) {
      throw new IllegalStateException(
          "tree '%s' was called directly inside the function of useTransaction, inTransaction or update, so the call would not be part of that transaction; use in(tx), as in store.useTransaction(tx -> tree.in(tx).put(key, value))"
              .formatted(treeName));
    }
  }

  void requireOutsideFunction() {
    if (running.isBound()) {
      throw new IllegalStateException(
          "read, snapshot, commit and further transactions cannot be nested inside useTransaction or inTransaction; use the transaction that was passed in, which commits when the function returns");
    }
  }

  /**
   * Begins a transaction that the caller commits or closes. Conflicts are not retried.
   *
   * <p><b>The store does not check that you use {@link Tree#in} with this transaction.</b> A direct
   * call of a {@link Tree} is a transaction of its own, which commits even if this one rolls back.
   *
   * @param isolation the isolation level
   * @return the transaction, whose snapshot is taken now
   * @throws IllegalStateException if this thread is inside a transaction's function of this store
   */
  public Transaction begin(Isolation isolation) {
    requireOutsideFunction();
    return new Transaction(
        this, new TransactionState(engine, isolation), engine.options().durability());
  }

  /**
   * Runs a function once on a snapshot.
   *
   * <p><b>The store does not check that the function uses {@link Tree#at}.</b> A direct call of a
   * {@link Tree} is a transaction of its own, and sees the latest commit instead of the snapshot.
   *
   * @param reads the function to run. It must not return a {@link TreeReader}, its cursors or its
   *     entries, because the snapshot is closed when the function returns
   * @param <R> the type of the result
   * @param <X> the type of the function's checked exceptions
   * @return the function's result
   * @throws X if the function throws it
   * @throws IllegalStateException if this thread is inside a transaction's function of this store
   */
  public <R extends @Nullable Object, X extends Exception> R read(
      CheckedFunction<Snapshot, R, X> reads) throws X {
    try (Snapshot snapshot = snapshot()) {
      return reads.apply(snapshot);
    }
  }

  /**
   * {@return a snapshot with all acknowledged commits, which the caller closes}
   *
   * @throws IllegalStateException if this thread is inside a transaction's function of this store
   */
  public Snapshot snapshot() {
    // A transaction would not notice conflicts with what it has read through another snapshot.
    requireOutsideFunction();
    return new Snapshot(this, new SnapshotState(engine));
  }

  /**
   * Writes all commits to the data file, and frees the log. The store also does this automatically.
   * Afterwards, all commits survive a power loss.
   */
  public void checkpoint() {
    engine.checkpoint();
  }

  /**
   * Shrinks the data file, while reads and commits continue. It reads all leaves, and works on a
   * full disk. Pages that open snapshots reference cannot be freed, so close snapshots first.
   */
  public void compact() {
    engine.compact();
  }

  /**
   * Copies a consistent snapshot into a new, independent store, while reads and commits continue.
   * To restore it, open that directory, or pass it to {@link #restore}.
   *
   * @param target a directory without a store, which is created if necessary
   * @return the version that the backup contains
   * @throws StorageException if the backup fails. The directory then refuses to open, or holds the
   *     whole backup. If not even an empty file could be created in it, it holds no store, so
   *     restore with {@code createIfMissing(false)}
   */
  public long backup(Path target) {
    return engine.backup(target);
  }

  /**
   * Takes a checkpoint and reads all of it from the file, while reads and commits continue. It
   * verifies checksums, order and counts, and that each page is either reachable or free. A store
   * that was opened read-only verifies its last checkpoint instead.
   *
   * @return the numbers of entries and pages
   * @throws CorruptionException as soon as an inconsistency is found
   */
  public VerificationReport verify() {
    return engine.verify();
  }

  /** {@return the store's name, which is the value of the {@code name} tag in its metrics} */
  public String name() {
    return engine.options().name();
  }

  /** {@return the current statistics, also after closing} Waits while the data file is growing. */
  public BTreeStats stats() {
    return engine.stats();
  }

  void onClose(Runnable action) {
    closeActions.add(action);
  }

  /**
   * Takes a checkpoint, and closes the files. Open transactions are rolled back. Reads in progress
   * either complete or throw an {@link IllegalStateException}. If the checkpoint fails, the failure
   * is logged, and the store recovers from its write-ahead log when it is next opened. Idempotent.
   *
   * @throws StorageException if a commit has not ended within {@link BTreeOptionsBuilder#maxWait}.
   *     The store stays open
   */
  @Override
  public void close() {
    engine.close();
    for (Runnable action; (action = closeActions.poll()) != null; ) {
      action.run();
    }
  }

  @Override
  public String toString() {
    return "BTreeStore[" + name() + ", " + directory + "]";
  }
}

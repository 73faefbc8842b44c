package io.ashlar.raft.map;

import io.ashlar.network.Cluster;
import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftClient;
import io.ashlar.raft.RaftNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client of a {@link MapStateMachine}: keys with revisions, transactions, watches, leases and
 * locks.
 *
 * <p>All operations are linearizable, and a change takes effect exactly once even if it is retried.
 * Timeouts, exceptions and threading are the same as for a {@link RaftClient}.
 *
 * <p>A key or a lock name has at most 2,048 characters, and a value at most 990,000 bytes. Beyond
 * these limits and those of a {@link Transaction}, a call fails with an {@link
 * IllegalArgumentException}. A call that would grow the map beyond its quota fails with a {@link
 * QuotaExceededException}. Neither has any effect.
 *
 * <p>Thread-safe. Keys are strings, and values are copied. In tests, use a group of one member that
 * runs {@linkplain io.ashlar.raft.RaftNodeBuilder#inMemory in memory}.
 */
public interface ReplicatedMap extends AutoCloseable {
  /**
   * {@return a map that uses a client, inside or outside the group}
   *
   * @param client a client of a group that runs a {@link MapStateMachine}, for example {@link
   *     RaftNode#client}. The map does not close it
   */
  static ReplicatedMap of(RaftClient client) {
    return new MapClient(client, () -> {});
  }

  /**
   * {@return a map outside the group, with a client of its own}
   *
   * @param cluster as for {@link RaftClient#connect}
   * @throws IllegalArgumentException if the cluster describes a member instead of a client
   */
  static ReplicatedMap connect(Cluster cluster) {
    RaftClient client = RaftClient.connect(cluster);
    return new MapClient(client, client::close);
  }

  /**
   * Returns a value.
   *
   * @param key the key
   * @return the value, or null if there is none
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   * @throws NoLeaderException if no leader confirms the read in time
   */
  byte @Nullable [] get(String key);

  /**
   * Does the same as {@link #get} without waiting.
   *
   * @param key as for {@link #get}
   * @return a future of the result or the exception
   */
  CompletableFuture<byte @Nullable []> getAsync(String key);

  /**
   * Sets a value.
   *
   * @param key the key
   * @param value the new value
   * @return whether the key had a value before
   * @throws IllegalArgumentException if the key or the value is too long, or the key has half of a
   *     surrogate pair
   */
  boolean put(String key, byte[] value);

  /**
   * Does the same as {@link #put} without waiting.
   *
   * @param key as for {@link #put}
   * @param value as for {@link #put}
   * @return a future of the result or the exception
   */
  CompletableFuture<Boolean> putAsync(String key, byte[] value);

  /**
   * Removes a value.
   *
   * @param key the key
   * @return whether the key had a value
   * @throws IllegalArgumentException if the key is too long, or has half of a surrogate pair
   */
  boolean delete(String key);

  /**
   * Does the same as {@link #delete} without waiting.
   *
   * @param key as for {@link #delete}
   * @return a future of the result or the exception
   */
  CompletableFuture<Boolean> deleteAsync(String key);

  /**
   * Adds bytes to the end of a value, or sets it if there is none.
   *
   * @param key the key
   * @param value the bytes to add
   * @return whether the key had a value before
   * @throws IllegalArgumentException if the key or the value is too long, or the key has half of a
   *     surrogate pair
   */
  boolean append(String key, byte[] value);

  /**
   * Does the same as {@link #append} without waiting.
   *
   * @param key as for {@link #append}
   * @param value as for {@link #append}
   * @return a future of the result or the exception
   */
  CompletableFuture<Boolean> appendAsync(String key, byte[] value);

  /**
   * Replaces a value if it is the expected one.
   *
   * @param key the key
   * @param expected the current value, or null if there must be none
   * @param value the new value, or null to remove the key
   * @return whether the value was the expected one and was replaced
   * @throws IllegalArgumentException if the key or the value is too long, or the key has half of a
   *     surrogate pair
   */
  boolean compareAndSet(String key, byte @Nullable [] expected, byte @Nullable [] value);

  /**
   * Does the same as {@link #compareAndSet} without waiting.
   *
   * @param key as for {@link #compareAndSet}
   * @param expected as for {@link #compareAndSet}
   * @param value as for {@link #compareAndSet}
   * @return a future of the result or the exception
   */
  CompletableFuture<Boolean> compareAndSetAsync(
      String key, byte @Nullable [] expected, byte @Nullable [] value);

  /**
   * {@return a value with its revisions, or null if there is none}
   *
   * @param key the key
   * @throws IllegalArgumentException if the key has half of a surrogate pair
   */
  @Nullable KeyValue entry(String key);

  /**
   * Returns the entries with a prefix, as they were at one revision. A listing above 1 MB is read
   * in pages.
   *
   * @param prefix empty for all keys
   * @return the entries, and the revision after which to {@link #watch}
   * @throws IllegalArgumentException if the prefix has half of a surrogate pair
   * @throws RevisionExpiredException if about 16 MiB of changes happen between its first and its
   *     last page
   */
  Listing list(String prefix);

  /**
   * {@return a future of {@link #list}}
   *
   * @param prefix as for {@link #list}
   */
  CompletableFuture<Listing> listAsync(String prefix);

  /**
   * Applies a transaction.
   *
   * @param transaction the comparisons and the branches
   * @return which branch was applied, and what it has read
   * @throws IllegalArgumentException if the transaction, or one of its keys or values, exceeds its
   *     limit
   * @throws LeaseExpiredException if that branch uses a lease that has ended
   */
  TransactionResult transact(Transaction transaction);

  /**
   * {@return a future of {@link #transact}}
   *
   * @param transaction as for {@link #transact}
   */
  CompletableFuture<TransactionResult> transactAsync(Transaction transaction);

  /**
   * Sets a value that is deleted when a lease ends.
   *
   * @param key the key
   * @param value the new value
   * @param lease from {@link #lease}
   * @throws IllegalArgumentException if the key or the value is too long, or the key has half of a
   *     surrogate pair
   * @throws LeaseExpiredException if the lease has ended
   */
  default void put(String key, byte[] value, Lease lease) {
    transact(Transaction.when().then(Operation.put(key, value, lease)));
  }

  /**
   * {@return a new lease, which must be closed}
   *
   * @param timeToLive how long its keys survive after the client stops renewing it, from 1 second
   *     to 366 days
   * @throws IllegalArgumentException if the time to live is out of range
   */
  Lease lease(Duration timeToLive);

  /**
   * {@return a new watch, which must be closed}
   *
   * @param prefix empty for all keys
   * @param afterRevision the last revision that the caller knows, usually that of a {@link Listing}
   * @throws IllegalArgumentException if the revision is negative, or the prefix has half of a
   *     surrogate pair
   */
  Watch watch(String prefix, long afterRevision);

  /**
   * {@return a lock with a lease of ten seconds, which is not taken yet}
   *
   * @param name all clients with the same name share the lock
   * @throws IllegalArgumentException if the name has half of a surrogate pair
   */
  default FencedLock lock(String name) {
    return lock(name, Duration.ofSeconds(10));
  }

  /**
   * {@return a lock that is not taken yet} Locks with the same time to live share one lease, and up
   * to four leases are kept while no lock needs them.
   *
   * @param name all clients with the same name share the lock
   * @param timeToLive how long the lock stays held after its holder stops renewing the lease, from
   *     1 second to 366 days
   * @throws IllegalArgumentException if the time to live is out of range, or the name has half of a
   *     surrogate pair
   */
  FencedLock lock(String name, Duration timeToLive);

  /**
   * Sets how much memory the keys, values, leases and lock requests may use on each member. The
   * quota is replicated, so it applies to all clients and survives restarts. Default: 32 MiB. Each
   * entry counts about 200 bytes in addition to its key and value.
   *
   * @param bytes at most a quarter of the leader's maximum heap. A quota below the current size
   *     deletes nothing
   * @throws IllegalArgumentException if the quota is negative or too large
   */
  void setQuota(long bytes);

  /** {@return the leases of all clients, oldest first} The list ends after 10,000 leases. */
  List<LeaseStatus> leases();

  /**
   * Ends the lease of a client that is gone, which deletes its keys and releases its locks. A
   * client that is still running learns of this only at its next renewal, so until then only
   * fencing tokens protect its locks.
   *
   * @param id from {@link #leases}
   * @return whether the lease existed
   */
  boolean revokeLease(long id);

  /**
   * Ends the watches, leases and locks of this map. Close it before its node, or they remain until
   * they expire. Idempotent.
   */
  @Override
  void close();
}

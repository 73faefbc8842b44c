package io.ashlar.raft.map;

import io.ashlar.raft.NoLeaderException;
import io.ashlar.raft.RaftNode;
import io.ashlar.resilience.Deadline;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Uses the replicated map and the locks of a {@link MapStateMachine}, from any member.
 *
 * <p>All operations are linearizable: each takes effect at one moment between the call and the
 * result. A change takes effect at most once. While there is no leader, a call is retried until the
 * member's {@linkplain io.ashlar.raft.RaftNodeBuilder#timeout timeout} or the current {@link
 * Deadline}. Then it fails with a {@link NoLeaderException} if it had no effect, and otherwise with
 * an {@link UnknownOutcomeException}.
 *
 * <p>Futures are usually completed by the thread of the state machine. Further stages must not wait
 * there for another operation, which would need the same thread; use {@code thenCompose}, or {@code
 * thenApplyAsync} for work that takes long.
 *
 * <p>Thread-safe. A fake for tests needs only the blocking methods. Keys are strings, values are
 * bytes that must not be modified afterwards. Key and value have at most 8 MiB together.
 */
public interface ReplicatedMap extends AutoCloseable {
  /**
   * Creates a client. Every member needs one, because the leader's client measures the time after
   * which sessions expire.
   *
   * @param node a member
   * @param store the state machine of this member
   * @return a new client
   * @throws IllegalArgumentException if the member has another {@code MapStateMachine}
   */
  static ReplicatedMap of(RaftNode node, MapStateMachine store) {
    return new SessionMap(
        Objects.requireNonNull(node, "node"), Objects.requireNonNull(store, "store"));
  }

  /**
   * Returns a value.
   *
   * @param key the key
   * @return the value, or null if there is none
   * @throws NoLeaderException if no leader confirms the read in time
   */
  byte @Nullable [] get(String key);

  /**
   * Does the same as {@link #get} without waiting.
   *
   * @param key as for {@link #get}
   * @return a future of the result or the exception
   */
  default CompletableFuture<byte @Nullable []> getAsync(String key) {
    return CompletableFuture.supplyAsync(() -> get(key), Runnable::run);
  }

  /**
   * Sets a value.
   *
   * @param key the key
   * @param value the new value
   * @return whether the key had a value before
   */
  boolean put(String key, byte[] value);

  /**
   * Does the same as {@link #put} without waiting.
   *
   * @param key as for {@link #put}
   * @param value as for {@link #put}
   * @return a future of the result or the exception
   */
  default CompletableFuture<Boolean> putAsync(String key, byte[] value) {
    return CompletableFuture.supplyAsync(() -> put(key, value), Runnable::run);
  }

  /**
   * Removes a value.
   *
   * @param key the key
   * @return whether the key had a value
   */
  boolean delete(String key);

  /**
   * Does the same as {@link #delete} without waiting.
   *
   * @param key as for {@link #delete}
   * @return a future of the result or the exception
   */
  default CompletableFuture<Boolean> deleteAsync(String key) {
    return CompletableFuture.supplyAsync(() -> delete(key), Runnable::run);
  }

  /**
   * Adds bytes to the end of a value, or sets it if there is none.
   *
   * @param key the key
   * @param value the bytes to add
   * @return whether the key had a value before
   */
  boolean append(String key, byte[] value);

  /**
   * Does the same as {@link #append} without waiting.
   *
   * @param key as for {@link #append}
   * @param value as for {@link #append}
   * @return a future of the result or the exception
   */
  default CompletableFuture<Boolean> appendAsync(String key, byte[] value) {
    return CompletableFuture.supplyAsync(() -> append(key, value), Runnable::run);
  }

  /**
   * Replaces a value if it is the expected one.
   *
   * @param key the key
   * @param expected the present value, or null if there must be none
   * @param value the new value, or null to remove the key
   * @return whether the value was the expected one and was replaced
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
  default CompletableFuture<Boolean> compareAndSetAsync(
      String key, byte @Nullable [] expected, byte @Nullable [] value) {
    return CompletableFuture.supplyAsync(() -> compareAndSet(key, expected, value), Runnable::run);
  }

  /**
   * Returns a lock.
   *
   * @param name all clients with the same name share the lock
   * @return a new object for the lock, which is not taken yet
   */
  default FencedLock lock(String name) {
    throw new UnsupportedOperationException(getClass().getName() + " has no locks");
  }

  /**
   * Ends the sessions, which gives back all locks. Does not wait for that. Close the client before
   * its node, or the locks stay taken until the sessions expire. Idempotent.
   */
  @Override
  default void close() {}
}

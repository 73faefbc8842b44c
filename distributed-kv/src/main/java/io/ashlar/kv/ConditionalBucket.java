package io.ashlar.kv;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A bucket whose writes can depend on the current value of their key.
 *
 * <pre>{@code
 * boolean isMine = owners.putIfAbsent("ada", userId);
 * boolean isValid = codes.compareAndDelete(phone, code); // true for one caller only
 * long count = visits.update(page, old -> old == null ? 1 : old + 1);
 * }</pre>
 *
 * <p>Every call on a key is linearizable, and always uses a majority of the replicas. A write goes
 * to the key's first live replica, which decides it with two round trips to a majority, both of
 * which reach the storage. A read usually takes one round trip, as in other buckets.
 *
 * <p>Writes are therefore as slow as that first replica, and have unknown outcomes while its
 * round-trip time exceeds about a third of the timeout. That node also needs room for several
 * copies of a value in its {@linkplain KvStoreBuilder#memoryBytes memory budget}. Otherwise writes
 * of the key fail or have unknown outcomes, and so can reads through that node.
 *
 * <p>All writes fail in the same ways as {@link #put(Object, Object)}, and take effect at most
 * once. Neither contention nor a planned stop causes an {@link UnknownOutcomeException}. A fault or
 * an expired deadline can: the write may then have taken effect, or take effect later, but never
 * over a write that began after that exception, unless this store was closed first. For this
 * reason, a write in flight whose connection ends fails only after its whole timeout, or at the
 * caller's earlier {@code Deadline}. See that exception for abandoned writes and the assumption
 * about clocks.
 *
 * <p>Any write may have to wait for the turn of an {@link #update} that keeps losing, for at most
 * two fifths of the nodes' timeout. A write that runs out of time meanwhile fails with an {@link
 * OverloadedException}, and had no effect. Such updates go first, so a loop of {@code get} and
 * {@code compareAndSet} can starve beside them: use {@code update} for all writers of a busy key.
 *
 * <p>Two values match if they are equal, or if this release encodes them to the same bytes.
 *
 * <p>{@link #update} keeps an existing expiry. All other writes replace it, with their own time to
 * live or else with {@linkplain BucketOptions#withTimeToLive the bucket's}. An expired value counts
 * as absent. Processes can disagree near the moment of expiry, so a value with a time to live is
 * not a lock. Thread-safe.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public interface ConditionalBucket<K, V> extends Bucket<K, V> {
  /**
   * Sets the value of a key that has none.
   *
   * @param key the key
   * @param value the value
   * @return whether the value was written
   * @throws IllegalArgumentException if the key or the value cannot be stored
   */
  boolean putIfAbsent(K key, V value);

  /**
   * Sets the value of a key that has none, with a time to live of its own.
   *
   * @param key the key
   * @param value the value
   * @param timeToLive at least a millisecond
   * @return whether the value was written
   * @throws IllegalArgumentException if the time to live is too short, or the key or the value
   *     cannot be stored
   */
  boolean putIfAbsent(K key, V value, Duration timeToLive);

  /**
   * {@return a future of {@link #putIfAbsent(Object, Object)}}
   *
   * @param key the key
   * @param value the value
   */
  CompletableFuture<Boolean> putIfAbsentAsync(K key, V value);

  /**
   * {@return a future of {@link #putIfAbsent(Object, Object, Duration)}}
   *
   * @param key the key
   * @param value the value
   * @param timeToLive at least a millisecond
   */
  CompletableFuture<Boolean> putIfAbsentAsync(K key, V value, Duration timeToLive);

  /**
   * Replaces the value of a key if it is the expected one. Like {@code put}, this replaces the
   * expiry too, so the new value never expires unless the bucket has a time to live.
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none
   * @param value the new value
   * @return whether the value was replaced
   * @throws IllegalArgumentException if the key or a value cannot be stored
   */
  boolean compareAndSet(K key, V expected, V value);

  /**
   * Replaces the value of a key if it is the expected one, and starts a new time to live.
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none
   * @param value the new value
   * @param timeToLive at least a millisecond
   * @return whether the value was replaced
   * @throws IllegalArgumentException if the time to live is too short, or the key or the value
   *     cannot be stored
   */
  boolean compareAndSet(K key, V expected, V value, Duration timeToLive);

  /**
   * {@return a future of {@link #compareAndSet(Object, Object, Object)}}
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none
   * @param value the new value
   */
  CompletableFuture<Boolean> compareAndSetAsync(K key, V expected, V value);

  /**
   * {@return a future of {@link #compareAndSet(Object, Object, Object, Duration)}}
   *
   * @param key the key
   * @param expected the value that the key must have; use {@link #putIfAbsent} for none
   * @param value the new value
   * @param timeToLive at least a millisecond
   */
  CompletableFuture<Boolean> compareAndSetAsync(K key, V expected, V value, Duration timeToLive);

  /**
   * Deletes a key if it has the expected value.
   *
   * @param key the key
   * @param expected the value that the key must have
   * @return whether this call has deleted the key
   * @throws IllegalArgumentException if the key or a value cannot be stored
   */
  boolean compareAndDelete(K key, V expected);

  /**
   * {@return a future of {@link #compareAndDelete}}
   *
   * @param key the key
   * @param expected the value that the key must have
   */
  CompletableFuture<Boolean> compareAndDeleteAsync(K key, V expected);

  /**
   * Returns the value of a key, and atomically gives it a new time to live, as a session needs on
   * each request. A key that was deleted or has expired stays absent. The stored bytes do not
   * change, so this is also safe for a value that another release has written.
   *
   * <p>It costs a read and a conditional write. Concurrent renewals do not conflict, and the last
   * one sets the expiry. After an {@link UnknownOutcomeException}, the call can simply be repeated.
   *
   * @param key the key
   * @param timeToLive from now on; at least a millisecond. It may also shorten the value's life
   * @return the value, or null if there is none
   * @throws IllegalArgumentException if the key cannot be stored, or the time to live is too short
   * @throws KvException as {@link #compareAndSet(Object, Object, Object)} does
   */
  @Nullable V getAndRenew(K key, Duration timeToLive);

  /**
   * Replaces the value of a key atomically with the result of a function. If the current value has
   * an expiry, the new one keeps it. Otherwise the bucket's time to live applies.
   *
   * <p>The function runs in this process, and again whenever another write came first, so it should
   * have no side effects. At most one of its results is written. If it throws, the call has no
   * effect. Each attempt has its own timeout. A call that keeps losing to other writes for a whole
   * timeout fails with an {@link OverloadedException}, and had no effect.
   *
   * <p>After at most two losses, an update gets its turn: other writes of the key wait for its next
   * attempt, for at most two fifths of the nodes' {@linkplain KvStoreBuilder#timeout timeout}. A
   * function that takes more than a tenth of that timeout may still keep losing, and so may the
   * updates that share its write.
   *
   * <p><b>Concurrent updates of a key through this object share writes</b>, whether they block or
   * not, so share the object among your threads. Updates through other objects compete with them.
   * The outcome equals that of the same updates one after another: each caller gets its own
   * function's result or exception, once the shared write has succeeded.
   *
   * <p>The function must not call the store. Without concurrent updates, it runs on the calling
   * thread. Otherwise it may run on a thread that all keys share, so it should be quick.
   *
   * <p>A waiting update counts toward {@link KvStoreBuilder#maxCalls} and the memory budget. It has
   * no effect if its deadline passes before its write is sent, or if its thread is interrupted
   * while it waits for its turn. It fails with an {@link OverloadedException}, also without effect,
   * after waiting for a whole timeout. While other updates have more time left, it may fail in the
   * same way once its deadline or its timeout leaves less time than their recent shared writes
   * took. After a loss or in a backlog, a deadline must also leave time to run their functions once
   * more. Some updates also fail in this way once the key's waiting functions together need about
   * three quarters of the timeout, or one function needs more than half of it.
   *
   * @param key the key
   * @param function receives the value, or null if there is none, and returns the new value, or
   *     null to delete the key
   * @return the function's result
   * @throws IllegalArgumentException if the key or the value cannot be stored
   */
  @Nullable V update(K key, Function<? super @Nullable V, ? extends @Nullable V> function);

  /**
   * {@return a future of {@link #update}} The function runs on a thread of the store. If you cancel
   * the future while the update waits for its turn, the update has no effect.
   *
   * @param key the key
   * @param function receives the value, or null if there is none, and returns the new value, or
   *     null to delete the key
   */
  CompletableFuture<@Nullable V> updateAsync(
      K key, Function<? super @Nullable V, ? extends @Nullable V> function);
}

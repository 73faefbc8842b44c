package io.ashlar.cache.jcache;

import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Provides a lock per key. Only keys that are locked or waited for have one.
 *
 * <p>Striped locks would be simpler, but two keys in the same stripe would wait for each other's
 * store operations. Here a lock is created by the first thread that needs it and removed by the
 * last one that releases it. Its users are counted inside the map's atomic per-key operations, so
 * no thread can acquire a lock that is being removed.
 *
 * @param <K> type of the keys
 * @param <S> type of the state that the holder of a lock keeps in it
 */
final class KeyLocks<K, S> {
  private static final long RECHECK_MILLIS = 10;
  private static final long DEADLOCK_CHECK_MILLIS = 200;

  private static final int STRIPES = 64;

  /** The stamp of a key that is locked. No valid stamp is negative. */
  static final long LOCKED = -1;

  private final ConcurrentHashMap<K, KeyLock<S>> locks = new ConcurrentHashMap<>();

  /** How often a key of each stripe has been about to be locked. */
  private final AtomicLongArray stamps = new AtomicLongArray(STRIPES);

  /**
   * The lock of one key.
   *
   * @param <S> type of the state that its holder keeps in it
   */
  static final class KeyLock<S> extends ReentrantLock {
    private static final long serialVersionUID = 1L;

    /** Guarded by this lock. */
    transient @Nullable S state;

    /**
     * The number of threads that hold or wait for the lock. Changed only inside the map's {@code
     * compute}.
     */
    private int users;

    @Nullable Thread holder() {
      return getOwner();
    }
  }

  /**
   * Locks a key, waiting while another thread holds it. Reentrant.
   *
   * @param key the key
   * @return its lock
   * @throws IllegalStateException if waiting would deadlock
   */
  KeyLock<S> acquire(K key) {
    return Objects.requireNonNull(lock(key, any -> false, DEADLOCK_CHECK_MILLIS));
  }

  /**
   * Locks a key, unless a condition becomes true while another thread holds it. Like {@link
   * #acquire}, it is reentrant and not interruptible.
   *
   * @param key the key
   * @param shouldGiveUp tested before waiting, and then every 10 milliseconds; must not throw
   * @return its lock, or null if the key was not locked
   * @throws IllegalStateException if waiting would deadlock
   */
  @Nullable KeyLock<S> acquireUnless(K key, Predicate<K> shouldGiveUp) {
    return lock(key, shouldGiveUp, RECHECK_MILLIS);
  }

  private @Nullable KeyLock<S> lock(K key, Predicate<K> shouldGiveUp, long intervalMillis) {
    KeyLock<S> lock = addUser(key);
    boolean locked = false;
    try {
      locked = lock.tryLock() || await(lock, key, shouldGiveUp, intervalMillis);
      return locked ? lock : null;
    } finally {
      if (!locked) {
        removeUser(key);
      }
    }
  }

  private boolean await(KeyLock<S> lock, K key, Predicate<K> shouldGiveUp, long intervalMillis) {
    boolean interrupted = false;
    BlockedThread blocked =
        BlockedThread.begin(() -> shouldGiveUp.test(key) ? null : lock.holder());
    try {
      while (!shouldGiveUp.test(key)) {
        try {
          if (lock.tryLock(intervalMillis, TimeUnit.MILLISECONDS)) {
            return true;
          }
        } catch (InterruptedException e) {
          interrupted = true;
        }
        if (blocked.tryBreakDeadlock()) {
          throw new IllegalStateException(
              "Deadlock: the thread that has locked this key is waiting for this thread. Do not use other keys from an entry processor or a writer");
        }
      }
      return false;
    } finally {
      blocked.end();
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Locks several keys. It holds none of them while it waits, so it neither deadlocks with other
   * such calls nor delays the keys that are free.
   *
   * @param keys the keys, each of which must be released
   */
  void acquireAll(List<K> keys) {
    K busyKey = tryAll(keys);
    while (busyKey != null) {
      K awaited = busyKey;
      acquire(awaited);
      try {
        busyKey = tryAll(keys);
      } finally {
        release(awaited);
      }
    }
  }

  /** Locks all keys and returns null, or locks none and returns one that is busy. */
  private @Nullable K tryAll(List<K> keys) {
    int locked = 0;
    try {
      for (K key : keys) {
        if (!addUser(key).tryLock()) {
          removeUser(key);
          return key;
        }
        locked++;
      }
      return null;
    } finally {
      if (locked < keys.size()) {
        keys.subList(0, locked).forEach(this::release);
      }
    }
  }

  private KeyLock<S> addUser(K key) {
    KeyLock<S> lock =
        locks.compute(
            key,
            (k, present) -> {
              KeyLock<S> keyLock = present == null ? new KeyLock<>() : present;
              keyLock.users++;
              return keyLock;
            });
    // A reader that has missed the new lock has read its stamp before this.
    stamps.incrementAndGet(stripeOf(key));
    return lock;
  }

  private static int stripeOf(Object key) {
    int hash = key.hashCode();
    return (hash ^ hash >>> 16) & (STRIPES - 1);
  }

  /**
   * Begins an optimistic read, as {@link java.util.concurrent.locks.StampedLock} does.
   *
   * @param key the key
   * @return the stamp for {@link #validate}
   */
  long tryOptimisticRead(K key) {
    long stamp = stamps.get(stripeOf(key));
    return locks.containsKey(key) ? LOCKED : stamp;
  }

  /**
   * {@return whether no thread has held a key since a stamp was issued} It may also be false
   * because of another key.
   *
   * @param key the key
   * @param stamp from {@link #tryOptimisticRead}
   */
  boolean validate(K key, long stamp) {
    VarHandle.acquireFence();
    return stamps.get(stripeOf(key)) == stamp;
  }

  /**
   * Unlocks a key. Only for the thread that holds it.
   *
   * @param key the key
   */
  void release(K key) {
    Objects.requireNonNull(locks.get(key)).unlock();
    removeUser(key);
  }

  private void removeUser(K key) {
    locks.computeIfPresent(key, (k, lock) -> --lock.users == 0 ? null : lock);
  }

  /** {@return the number of keys that currently have a lock} */
  int size() {
    return locks.size();
  }
}

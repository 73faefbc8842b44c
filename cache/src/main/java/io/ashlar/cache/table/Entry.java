package io.ashlar.cache.table;

import io.ashlar.cache.expiry.Timed;
import io.ashlar.cache.tinylfu.ClockNode;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.jspecify.annotations.Nullable;

/**
 * A key with its value. It is both the node of a chain in the {@link HashTable} and the node of a
 * queue in the default policy, so an entry costs only one object. It takes 32 bytes with compressed
 * references: 12 for the header, 4 for hash and uses, 4 for the link of the queue, and 12 for key,
 * value and the link of the chain.
 *
 * <p>Only the holder of the cache's lock writes the value and the links; any thread may write the
 * uses. The value is published by a release write, so a thread that reads it sees the object fully
 * initialized. An entry without a value is removed permanently: it leaves the cache at the moment
 * its value becomes null, whatever still links to it.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public class Entry<K, V> extends ClockNode<Entry<K, V>> implements Timed {
  private static final VarHandle VALUE;

  static {
    try {
      VALUE = MethodHandles.lookup().findVarHandle(Entry.class, "value", Object.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /**
   * The key that the table compares with: the key itself, or a {@link WeakKey} in its place. Null
   * once the entry has left the table.
   */
  public @Nullable K key;

  /** The next entry in the chain; see {@link HashTable}. */
  @Nullable Entry<K, V> next;

  private @Nullable Object value;

  public Entry(K key, int hash, V value) {
    super(hash);
    this.key = key;
    this.value = value;
  }

  /**
   * Returns the key, or null if the entry has left the cache or its key was held weakly and has
   * been garbage-collected.
   */
  @SuppressWarnings("unchecked") // a WeakKey refers to a key of this type
  public final @Nullable K reachableKey() {
    K held = key; // read once, because another thread may be removing the entry
    return held instanceof WeakKey weak ? (K) weak.get() : held;
  }

  /**
   * Releases the key after the entry has left the table. Queues and timers may refer to the entry
   * for some time, and must not keep a large key in memory.
   */
  public final void releaseKey() {
    key = null;
  }

  /** Returns the value, or null if the entry was removed. */
  @SuppressWarnings("unchecked") // only values of this type are ever stored
  public final @Nullable V value() {
    return (V) VALUE.getAcquire(this);
  }

  public final void setValue(V newValue) {
    VALUE.setRelease(this, newValue);
  }

  /** Marks the entry as removed. */
  public final void markRemoved() {
    VALUE.setRelease(this, (Object) null);
  }

  @Override
  public final boolean isGone() {
    return value() == null;
  }

  /**
   * Returns the weight: 1 unless a subclass overrides it. An entry of weight 0 is never evicted.
   */
  @Override
  public int weight() {
    return 1;
  }

  /** Returns when the entry expires: never, unless a subclass overrides it. */
  @Override
  public long expiresAt() {
    return Long.MAX_VALUE;
  }

  /**
   * Returns when the entry expires regardless of its uses. Known only to {@link Capped} entries.
   */
  public long latestEnd() {
    return Long.MAX_VALUE;
  }

  /** Sets when the entry expires. Supported only by entries that expire. */
  public void expireAt(long nanos, boolean isOwnLifetime) {
    throw new UnsupportedOperationException();
  }

  /**
   * Sets the expiration time that uses cannot extend. It must not move to an earlier time. Does
   * nothing in entries without one.
   */
  public void capAt(long nanos) {}

  /** Returns when the value becomes stale. Known only to {@link Refreshed} entries. */
  public long refreshAt() {
    return Long.MAX_VALUE;
  }

  /** Sets when the value becomes stale. Does nothing in entries without such a time. */
  public void refreshAt(long nanos) {}

  /** Returns whether a write has chosen the entry's time to live, instead of the cache's rules. */
  public boolean hasOwnLifetime() {
    return false;
  }

  /**
   * Extends the entry's lifetime, unless another thread has changed it since {@code seen} was read.
   */
  public void prolong(long seen, long nanos) {
    throw new UnsupportedOperationException();
  }

  /** An entry that expires: 40 bytes. */
  public static class Expiring<K, V> extends Entry<K, V> {
    private static final VarHandle EXPIRES_AT;

    static {
      try {
        EXPIRES_AT = MethodHandles.lookup().findVarHandle(Expiring.class, "expiresAt", long.class);
      } catch (ReflectiveOperationException e) {
        throw new ExceptionInInitializerError(e);
      }
    }

    /**
     * Times are never negative, so their sign bit can mark an own lifetime at no cost in memory.
     */
    private static final long OWN_LIFETIME = Long.MIN_VALUE;

    /**
     * The time, and the bit {@link #OWN_LIFETIME}. Extended by the threads that read the entry, if
     * reads extend its lifetime.
     */
    private long expiresAt;

    public Expiring(K key, int hash, V value) {
      super(key, hash, value);
    }

    @Override
    public final long expiresAt() {
      return (long) EXPIRES_AT.getAcquire(this) & ~OWN_LIFETIME;
    }

    @Override
    public final boolean hasOwnLifetime() {
      return ((long) EXPIRES_AT.getAcquire(this) & OWN_LIFETIME) != 0;
    }

    @Override
    public final void expireAt(long nanos, boolean isOwnLifetime) {
      EXPIRES_AT.setRelease(this, isOwnLifetime ? nanos | OWN_LIFETIME : nanos);
    }

    @Override
    public void prolong(long seen, long nanos) {
      long mark = (long) EXPIRES_AT.getAcquire(this) & OWN_LIFETIME;
      EXPIRES_AT.compareAndSet(this, seen | mark, nanos | mark);
    }
  }

  /** An entry that expires, in a cache bounded by weight. */
  public static final class ExpiringWeighted<K, V> extends Expiring<K, V> {
    private final int weight;

    public ExpiringWeighted(K key, int hash, V value, int weight) {
      super(key, hash, value);
      this.weight = weight;
    }

    @Override
    public int weight() {
      return weight;
    }
  }

  /**
   * An entry whose lifetime is extended by uses, but not beyond its expire-after-write time: 48
   * bytes.
   */
  public static class Capped<K, V> extends Expiring<K, V> {
    private static final VarHandle LATEST_END;

    static {
      try {
        LATEST_END = MethodHandles.lookup().findVarHandle(Capped.class, "latestEnd", long.class);
      } catch (ReflectiveOperationException e) {
        throw new ExceptionInInitializerError(e);
      }
    }

    private long latestEnd = Long.MAX_VALUE;

    public Capped(K key, int hash, V value) {
      super(key, hash, value);
    }

    @Override
    public final long latestEnd() {
      return (long) LATEST_END.getOpaque(this);
    }

    @Override
    public final void capAt(long nanos) {
      LATEST_END.setOpaque(this, nanos);
    }
  }

  /** A capped entry in a cache bounded by weight. */
  public static class CappedWeighted<K, V> extends Capped<K, V> {
    private final int weight;

    public CappedWeighted(K key, int hash, V value, int weight) {
      super(key, hash, value);
      this.weight = weight;
    }

    @Override
    public final int weight() {
      return weight;
    }
  }

  /** An entry in a cache bounded by weight. */
  public static final class Weighted<K, V> extends Entry<K, V> {
    private final int weight;

    public Weighted(K key, int hash, V value, int weight) {
      super(key, hash, value);
      this.weight = weight;
    }

    @Override
    public int weight() {
      return weight;
    }
  }

  /** An entry that stores when its value becomes stale: 64 bytes. */
  public static class Refreshed<K, V> extends CappedWeighted<K, V> {
    private static final VarHandle REFRESH_AT;

    static {
      try {
        REFRESH_AT = MethodHandles.lookup().findVarHandle(Refreshed.class, "refreshAt", long.class);
      } catch (ReflectiveOperationException e) {
        throw new ExceptionInInitializerError(e);
      }
    }

    private long refreshAt = Long.MAX_VALUE;

    public Refreshed(K key, int hash, V value, int weight) {
      super(key, hash, value, weight);
    }

    @Override
    public final long refreshAt() {
      return (long) REFRESH_AT.getOpaque(this);
    }

    @Override
    public final void refreshAt(long nanos) {
      REFRESH_AT.setOpaque(this, nanos);
    }
  }

  /** An entry that an {@link io.ashlar.cache.policy.EvictionPolicy} identifies by number. */
  public static final class Numbered<K, V> extends Refreshed<K, V> {
    /** Owned by {@code PolicyOrder}. */
    public int id;

    public Numbered(K key, int hash, V value, int weight) {
      super(key, hash, value, weight);
    }
  }
}

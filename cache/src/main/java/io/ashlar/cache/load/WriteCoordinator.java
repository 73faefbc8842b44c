package io.ashlar.cache.load;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.cache.RecursiveLoadException;
import io.ashlar.cache.load.Claim.Kind;
import io.ashlar.cache.store.EntryReader;
import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.store.PreparedValue;
import io.ashlar.cache.table.Entry;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Makes the operations of a map atomic, although remapping functions run without the lock.
 *
 * <p>A function <em>owns</em> its key: other writers of the key wait for it, and its entry is
 * pinned. Nothing can take the old value away, so the function runs once, and takes effect when it
 * has returned. Readers get the old value until then.
 *
 * <p>A write that does not depend on user code, such as {@link #put}, needs no ownership. It waits
 * until the key has no owner, and then happens under the lock.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class WriteCoordinator<K, V> {
  private final EntryStore<K, V> store;
  private final EntryReader<K, V> reader;

  @GuardedBy("store.lock")
  private final Claims<K, V> claims;

  public WriteCoordinator(EntryStore<K, V> store, Claims<K, V> claims) {
    this.store = store;
    this.reader = store.reader();
    this.claims = claims;
  }

  /**
   * Returns the value of a key for a reader that could not decide without the lock, or null if the
   * key is absent.
   *
   * <p>If the value expires while a function owns it, neither answer would be right: the old value
   * must not be returned, and the function's result will show that the key was never absent. Only
   * then does a reader wait.
   *
   * @param read returns the value of a live entry; called with the lock held
   */
  public @Nullable V readUnderLock(K key, int hash, Read<K, V> read) {
    while (true) {
      store.removeIfExpired(key, hash);
      Claim<K, V> owner;
      long now = store.lockAt(reader.now());
      try {
        Entry<K, V> entry = store.findLive(key, hash, now);
        if (entry != null) {
          return read.valueOf(entry, now);
        }
        owner = store.contains(key, hash) ? claims.ownerOf(key, hash) : null;
        if (owner == null) {
          return null;
        }
        owner.expectWaiter();
      } finally {
        store.lock.unlock();
      }
      try {
        owner.awaitUninterruptibly();
      } catch (RecursiveLoadException e) {
        return null; // the function itself is reading, or is waiting for this thread
      }
    }
  }

  /** Reads the value of an entry, with or without counting a use. */
  @FunctionalInterface
  public interface Read<K, V> {
    @Nullable V valueOf(Entry<K, V> entry, long now);
  }

  /**
   * Sets or removes the value of a key.
   *
   * @param value the new value, or null to remove the key
   * @return the previous value, or null
   */
  public @Nullable V put(K key, @Nullable V value) {
    return put(key, value, value == null ? null : store.prepare(key, value));
  }

  /** Does the same with a value whose weight and lifetime are already determined. */
  public @Nullable V put(K key, @Nullable V value, @Nullable PreparedValue<V> prepared) {
    int hash = reader.hash(key);
    V before;
    long now = lockWhenFree(key, hash, Claims::ownerOf);
    try {
      claims.discardLoad(key, hash, value);
      before = store.write(key, hash, prepared, now);
    } finally {
      store.lock.unlock();
    }
    store.report();
    return before;
  }

  /** Sets the value of an absent key, or returns the value of a present one. */
  public @Nullable V putIfAbsent(K key, V value) {
    int hash = reader.hash(key);
    PreparedValue<V> prepared = store.prepare(key, value);
    long now = lockWhenFree(key, hash, Claims::ownerOf);
    try {
      Entry<K, V> entry = store.findLive(key, hash, now);
      if (entry != null) {
        return reader.use(entry, now);
      }
      claims.discardLoad(key, hash, value);
      store.write(key, hash, prepared, now);
    } finally {
      store.lock.unlock();
    }
    store.report();
    return null;
  }

  /**
   * Replaces or removes the value of a key if it is the very object that is expected.
   *
   * @param value the new value, or null to remove the key
   */
  @SuppressWarnings("ReferenceEquality") // equals is user code, which would need ownership
  public boolean tryReplace(K key, int hash, V expected, @Nullable V value) {
    PreparedValue<V> prepared = value == null ? null : store.prepare(key, value);
    boolean matches;
    long now = lockWhenFree(key, hash, Claims::ownerOf);
    try {
      store.tidy(now);
      Entry<K, V> entry = store.findLive(key, hash, now);
      matches = entry != null && entry.value() == expected;
      if (matches) {
        claims.discardLoad(key, hash, value);
        store.update(entry, key, hash, prepared, now);
      }
    } finally {
      store.lock.unlock();
    }
    store.report();
    return matches;
  }

  /** Runs a function while it owns a key, and returns its result. */
  public @Nullable V update(K key, Function<OwnedEntry<K, V>, @Nullable V> function) {
    return update(key, Claims::blockerOf, function);
  }

  /**
   * Runs a function while it owns a key that has a value. Returns null if the key is absent,
   * without waiting for an in-flight load.
   */
  public @Nullable V updateIfPresent(K key, BiFunction<OwnedEntry<K, V>, V, @Nullable V> function) {
    return update(
        key,
        Claims::ownerOf,
        entry -> entry.value() == null ? null : function.apply(entry, entry.value()));
  }

  private @Nullable V update(
      K key, ClaimLookup<K, V> blocker, Function<OwnedEntry<K, V>, @Nullable V> function) {
    int hash = reader.hash(key);
    store.removeIfExpired(key, hash);
    Claim<K, V> claim;
    Entry<K, V> entry;
    OwnedEntry<K, V> owned;
    long now = lockWhenFree(key, hash, blocker);
    try {
      if (claims.blockerOf(key, hash) != null) {
        return null; // updateIfPresent found a load in flight, so the key is absent
      }
      entry = store.findLive(key, hash, now);
      owned = new OwnedEntry<>(store, key, entry == null ? null : entry.value());
      claim = claims.add(Kind.UPDATE, key, hash);
      if (entry != null) {
        store.pin(entry);
      }
    } finally {
      store.lock.unlock();
    }
    try {
      try {
        return function.apply(owned);
      } finally {
        now = reader.now(); // a lifetime begins when the function returns
      }
    } finally {
      release(claim, entry, owned, now);
    }
  }

  /** Ends the ownership of a key, and stores what the function has set. */
  private void release(
      Claim<K, V> claim, @Nullable Entry<K, V> entry, OwnedEntry<K, V> owned, long time) {
    long now = store.lockAt(time);
    try {
      claim.end();
      claims.remove(claim);
      if (entry != null) {
        store.unpin(entry);
      }
      if (owned.isSet()) {
        PreparedValue<V> next = owned.newValue();
        claims.discardLoad(claim.key, claim.hash, next == null ? null : next.value());
        store.update(entry, claim.key, claim.hash, next, now);
      }
      store.tidy(now);
    } finally {
      store.lock.unlock();
      claim.completeFutures();
    }
    store.report();
  }

  /** Removes all keys at one instant and returns true, unless a function owns one of them. */
  public boolean tryClear() {
    long now = store.lockAt(reader.now());
    try {
      if (!claims.owners().isEmpty()) {
        return false;
      }
      claims.discardAllLoads();
      store.clear(now);
    } finally {
      store.lock.unlock();
    }
    store.report();
    return true;
  }

  /** Changes the maximum, and waits for the functions whose pinned entries exceed it. */
  public void setMaximum(long maximum) {
    List<Claim<K, V>> owners;
    long now = store.lockAt(reader.now());
    try {
      store.setMaximum(maximum, now);
      owners = store.weight() > maximum ? claims.owners() : List.of();
      owners.forEach(Claim::expectWaiter);
    } finally {
      store.lock.unlock();
    }
    store.report();
    owners.forEach(Claim::awaitUninterruptibly);
  }

  /** Acquires the lock at a moment when no claim blocks the key, and returns the time. */
  private long lockWhenFree(K key, int hash, ClaimLookup<K, V> blocker) {
    while (true) {
      Claim<K, V> other;
      WriterQueue<K, V> queue;
      boolean isFree = false;
      long now = store.lockAt(reader.now());
      try {
        other = blocker.find(claims, key, hash);
        if (other == null) {
          isFree = true;
          return now;
        }
        other.expectWaiter();
        queue = other.kind == Kind.UPDATE ? claims.joinQueue(other) : null;
      } finally {
        if (!isFree) {
          store.lock.unlock();
        }
      }
      if (queue == null) {
        other.awaitUninterruptibly();
      } else {
        awaitTurn(queue);
      }
    }
  }

  /** Waits behind the earlier writers of a key, and then for the key's owner at that time. */
  private void awaitTurn(WriterQueue<K, V> queue) {
    try {
      queue.enterHead();
      try {
        store.withLock(() -> queue.owner.expectWaiter()).awaitUninterruptibly();
      } finally {
        queue.leaveHead();
      }
    } finally {
      store.lock.lock();
      try {
        claims.leaveQueue(queue);
      } finally {
        store.lock.unlock();
      }
    }
  }

  /** Finds the claim that an operation has to wait for. */
  @FunctionalInterface
  private interface ClaimLookup<K, V> {
    @Nullable Claim<K, V> find(Claims<K, V> claims, K key, int hash);
  }
}

package io.ashlar.cache.load;

import io.ashlar.cache.RemovalCause;
import io.ashlar.cache.load.Claim.Kind;
import io.ashlar.cache.store.EntryStore;
import io.ashlar.cache.table.Entry;
import io.ashlar.cache.table.HashTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The registered claims of a cache. A key has at most one load or refresh, and at most one owner,
 * which is a remapping function. A key with a load has neither a value nor an owner.
 *
 * <p>Guarded by the store's lock.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class Claims<K, V> {
  private final EntryStore<K, V> store;
  private final HashTable<K, Claim<K, V>> loads;
  private final HashTable<K, Claim<K, V>> owners;
  private final HashTable<K, WriterQueue<K, V>> writerQueues;

  public Claims(EntryStore<K, V> store) {
    this.store = store;
    loads = new HashTable<>(store.lock, /* expected= */ 1);
    owners = new HashTable<>(store.lock, /* expected= */ 1);
    writerQueues = new HashTable<>(store.lock, /* expected= */ 1);
  }

  /** Returns the load or refresh of a key, or null. */
  @Nullable Claim<K, V> loadOf(K key, int hash) {
    return find(loads, key, hash);
  }

  /** Returns the claim of the remapping function that owns a key, or null. */
  @Nullable Claim<K, V> ownerOf(K key, int hash) {
    return find(owners, key, hash);
  }

  /**
   * Returns the claim that has to end before an absent key is loaded or a key is owned, or null.
   */
  @Nullable Claim<K, V> blockerOf(K key, int hash) {
    Claim<K, V> load = loadOf(key, hash);
    return load != null && load.kind == Kind.LOAD ? load : ownerOf(key, hash);
  }

  /** Registers a new claim on a key that has none in the same table. */
  Claim<K, V> add(Kind kind, K key, int hash) {
    Claim<K, V> claim = new Claim<>(kind, key, store.held(key, hash), hash);
    WriterQueue<K, V> queue = kind == Kind.UPDATE ? find(writerQueues, key, hash) : null;
    tableOf(claim).add(claim.node);
    if (queue != null) {
      queue.owner = claim;
    }
    return claim;
  }

  /** Adds a writer to the queue of an owned key. The writer must call {@link #leaveQueue} later. */
  WriterQueue<K, V> joinQueue(Claim<K, V> owner) {
    WriterQueue<K, V> queue = find(writerQueues, owner.key, owner.hash);
    if (queue == null) {
      queue = new WriterQueue<>(store.held(owner.key, owner.hash), owner);
      writerQueues.add(queue.node);
    }
    queue.size++;
    return queue;
  }

  void leaveQueue(WriterQueue<K, V> queue) {
    if (--queue.size == 0) {
      writerQueues.remove(queue.node);
    }
  }

  /** Removes a claim, and returns false if it had been discarded. */
  boolean remove(Claim<K, V> claim) {
    return tableOf(claim).remove(claim.node);
  }

  /**
   * Keeps the result of a key's load or refresh from being stored.
   *
   * @param replacement the value that is written instead, or null if the key is removed
   */
  void discardLoad(K key, int hash, @Nullable V replacement) {
    Claim<K, V> load = loadOf(key, hash);
    if (load != null) {
      load.replacement = replacement;
      load.discardCause = replacement == null ? RemovalCause.EXPLICIT : RemovalCause.REPLACED;
      remove(load);
    }
  }

  void discardAllLoads() {
    loads.clear(node -> {});
  }

  /** Returns the claims of all running remapping functions. */
  List<Claim<K, V>> owners() {
    List<Claim<K, V>> claims = new ArrayList<>();
    owners.forEach(node -> claims.add(claimOf(node)));
    return claims;
  }

  /** Returns the keys that have a claim. A key may occur twice. */
  public List<K> keys() {
    List<K> keys = new ArrayList<>();
    loads.forEach(node -> keys.add(claimOf(node).key));
    owners.forEach(node -> keys.add(claimOf(node).key));
    return keys;
  }

  /** Checks the invariants; for tests. */
  @SuppressWarnings(
      "GuardedBy") // its caller holds the store's lock, as for every method of this class
  public void verify() {
    loads.verify();
    owners.verify();
    loads.forEach(node -> {
      Claim<K, V> load = claimOf(node);
      if (load.kind == Kind.LOAD
          && (store.contains(load.key, load.hash) || ownerOf(load.key, load.hash) != null)) {
        throw new IllegalStateException("key=" + load.key + ", is loading but present or owned");
      }
    });
  }

  private HashTable<K, Claim<K, V>> tableOf(Claim<K, V> claim) {
    return claim.kind == Kind.UPDATE ? owners : loads;
  }

  private <T> @Nullable T find(HashTable<K, T> table, K key, int hash) {
    Entry<K, T> node = table.size() == 0 ? null : table.findUnderLock(key, hash);
    return node == null ? null : node.value();
  }

  private Claim<K, V> claimOf(Entry<K, Claim<K, V>> node) {
    return Objects.requireNonNull(node.value());
  }
}

package io.ashlar.examples.redis;

import java.security.SecureRandom;
import java.util.Arrays;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A chained hash table that resizes incrementally, like Redis's dict ({@code dict.c}).
 *
 * <p>Rehashing ten million keys at once would stop the only thread for about a second. So a resize
 * only allocates the new table. Each later operation moves one bucket of the old table, and a key
 * is in the old table exactly if its bucket there has not been moved yet.
 */
final class Dict<V> {
  private static final int MIN_BUCKETS = 4;

  /** Bounds the empty buckets that one operation skips while it looks for a bucket to move. */
  private static final int MAX_EMPTY_VISITS = 10;

  /** Differs between runs, so that a client cannot prepare keys that collide. */
  private static final long SEED = new SecureRandom().nextLong();

  private static final class Entry<V> {
    final byte[] key;
    final int hash;
    V value;
    @Nullable Entry<V> next;

    Entry(byte[] key, int hash, V value) {
      this.key = key;
      this.hash = hash;
      this.value = value;
    }
  }

  private @Nullable Entry<V>[] table = newTable(MIN_BUCKETS);

  /** The previous table during a resize, and otherwise the same as the current one. */
  private @Nullable Entry<V>[] old = table;

  private int movedBuckets;
  private int size;

  int size() {
    return size;
  }

  @SuppressWarnings("ReferenceEquality")
  boolean isRehashing() {
    return old != table;
  }

  @Nullable V get(byte[] key) {
    Entry<V> entry = size == 0 ? null : find(key, hash(key));
    return entry == null ? null : entry.value;
  }

  /** Sets the value of a key, and returns the previous one. */
  @Nullable V put(byte[] key, V value) {
    int hash = hash(key);
    Entry<V> entry = find(key, hash);
    if (entry != null) {
      V previous = entry.value;
      entry.value = value;
      return previous;
    }
    link(tableOf(hash), new Entry<>(key, hash, value));
    if (++size > table.length) {
      resize(2 * table.length);
    }
    return null;
  }

  /** Removes a key, and returns its value. */
  @SuppressWarnings("ReferenceEquality")
  @Nullable V remove(byte[] key) {
    Entry<V> entry = size == 0 ? null : find(key, hash(key));
    if (entry == null) {
      return null;
    }
    @Nullable Entry<V>[] home = tableOf(entry.hash);
    int bucket = entry.hash & (home.length - 1);
    if (home[bucket] == entry) {
      home[bucket] = entry.next;
    }
    for (Entry<V> before = home[bucket]; before != null; before = before.next) {
      if (before.next == entry) {
        before.next = entry.next;
      }
    }
    if (--size < table.length / 8) {
      resize(Math.max(MIN_BUCKETS, table.length / 4));
    }
    return entry.value;
  }

  /** Visits all entries. The visitor must not use this table. */
  void forEach(BiConsumer<byte[], V> visitor) {
    for (int bucket = 0; bucket < bucketCount(); bucket++) {
      visitBucket(bucket, visitor);
    }
  }

  /** Returns the number of buckets in both tables. */
  int bucketCount() {
    return table.length + (isRehashing() ? old.length : 0);
  }

  /** Visits the entries of a bucket, from 0 to {@link #bucketCount}. */
  void visitBucket(int bucket, BiConsumer<byte[], V> visitor) {
    Entry<V> entry = bucket < table.length ? table[bucket] : old[bucket - table.length];
    for (; entry != null; entry = entry.next) {
      visitor.accept(entry.key, entry.value);
    }
  }

  private @Nullable Entry<V> find(byte[] key, int hash) {
    if (isRehashing()) {
      moveOneBucket();
    }
    @Nullable Entry<V>[] home = tableOf(hash);
    Entry<V> entry = home[hash & (home.length - 1)];
    while (entry != null && (entry.hash != hash || !Arrays.equals(entry.key, key))) {
      entry = entry.next;
    }
    return entry;
  }

  /** Returns the table that a hash belongs to now. */
  private @Nullable Entry<V>[] tableOf(int hash) {
    return (hash & (old.length - 1)) >= movedBuckets ? old : table;
  }

  /** Begins a resize, unless one is in progress. */
  private void resize(int buckets) {
    if (!isRehashing()) {
      table = newTable(buckets);
    }
  }

  private void moveOneBucket() {
    Entry<V> entry = null;
    for (int i = 0; i < MAX_EMPTY_VISITS && entry == null && movedBuckets < old.length; i++) {
      entry = old[movedBuckets];
      old[movedBuckets++] = null;
    }
    while (entry != null) {
      Entry<V> next = entry.next;
      link(table, entry);
      entry = next;
    }
    if (movedBuckets == old.length) {
      old = table;
      movedBuckets = 0;
    }
  }

  private void link(@Nullable Entry<V>[] target, Entry<V> entry) {
    int bucket = entry.hash & (target.length - 1);
    entry.next = target[bucket];
    target[bucket] = entry;
  }

  private static int hash(byte[] key) {
    long hash = SEED;
    for (byte b : key) {
      hash = (hash ^ (b & 0xff)) * 0x9E3779B97F4A7C15L;
      hash ^= hash >>> 32;
    }
    return (int) hash;
  }

  @SuppressWarnings("unchecked")
  private static <V> @Nullable Entry<V>[] newTable(int buckets) {
    return (Entry<V>[]) new Entry<?>[buckets];
  }
}

package io.ashlar.examples.redis;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * All keys, with their values and expiry times.
 *
 * <p>As in Redis, a key expires lazily when a command uses it, and actively when a periodic sample
 * finds it. Time is a field rather than a clock, so that the replay of a command sees the same time
 * as its first execution.
 */
final class Keyspace {
  private static final int SAMPLED_BUCKETS = 64;
  private static final int MAX_SAMPLES = 500;

  /** The time of the current command, in milliseconds since 1970. */
  long now;

  private Dict<Value> values = new Dict<>();
  private Dict<Long> expiries = new Dict<>();
  private int nextSampled;
  private long usedBytes;

  int size() {
    return values.size();
  }

  long usedBytes() {
    return usedBytes;
  }

  @Nullable Value get(byte[] key) {
    Long expiry = expiries.get(key);
    if (expiry != null && expiry < now) {
      remove(key);
    }
    return values.get(key);
  }

  /** Returns the value of a key, or null, and rejects a value of another type. */
  <V extends Value> @Nullable V get(byte[] key, Class<V> type) {
    Value value = get(key);
    if (value != null && !type.isInstance(value)) {
      throw new RedisError("WRONGTYPE Operation against a key holding the wrong kind of value");
    }
    return type.cast(value);
  }

  /** Stores a new or changed value, and keeps the expiry. An empty collection is deleted. */
  void put(byte[] key, Value value) {
    if (value.isEmptyCollection()) {
      remove(key);
      return;
    }
    uncount(values.put(key, value));
    value.countedBytes = 2L * Value.ENTRY_BYTES + key.length + value.bytes();
    usedBytes += value.countedBytes;
  }

  void remove(byte[] key) {
    uncount(values.remove(key));
    expiries.remove(key);
  }

  /** Subtracts the memory of a value that was replaced or removed. */
  private void uncount(@Nullable Value value) {
    usedBytes -= value == null ? 0 : value.countedBytes;
  }

  void clear() {
    values = new Dict<>();
    expiries = new Dict<>();
    usedBytes = 0;
  }

  @Nullable Long expiry(byte[] key) {
    return expiries.get(key);
  }

  /** Sets the expiry of a key that exists. If that time has been reached, deletes the key. */
  void expireAt(byte[] key, long millis) {
    if (millis <= now) {
      remove(key);
    } else {
      expiries.put(key, millis);
    }
  }

  /** Removes the expiry of a key, and returns whether it had one. */
  boolean persist(byte[] key) {
    return expiries.remove(key) != null;
  }

  /** Visits the keys that have not expired. */
  void forEach(BiConsumer<byte[], Value> visitor) {
    values.forEach((key, value) -> {
      Long expiry = expiries.get(key);
      if (expiry == null || expiry >= now) {
        visitor.accept(key, value);
      }
    });
  }

  /**
   * Samples keys with an expiry until less than a tenth of a sample has expired, or the budget is
   * used up.
   */
  void expireSome() {
    for (int sample = 0; sample < MAX_SAMPLES && expiries.size() > 0; sample++) {
      List<byte[]> sampled = new ArrayList<>();
      for (int i = 0; i < Math.min(SAMPLED_BUCKETS, expiries.bucketCount()); i++) {
        nextSampled = (nextSampled + 1) % expiries.bucketCount();
        expiries.visitBucket(nextSampled, (key, expiry) -> sampled.add(key));
      }
      int before = size();
      sampled.forEach(this::get); // Looking up a key removes it if it has expired.
      if (10 * (before - size()) < sampled.size()) {
        return;
      }
    }
  }
}

package io.ashlar.cache.load;

import org.jspecify.annotations.Nullable;

/**
 * The next step of a request: return a value, run a load, or wait. For a load, the {@link Claim}
 * itself serves as the ticket. That saves an object, and allocation is the largest cost of a miss.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
sealed interface Ticket<K, V> permits Ticket.Hit, Ticket.Wait, Claim {
  /** Returns the value if the key is present. */
  default @Nullable V present() {
    return null;
  }

  /** Returns the load that the caller has to run, which is a refresh if the key is present. */
  default @Nullable Claim<K, V> own() {
    return null;
  }

  /** Returns the claim that the caller has to wait for. */
  default @Nullable Claim<K, V> other() {
    return null;
  }

  /** The key is present, and may need a refresh. */
  record Hit<K, V>(V present, @Nullable Claim<K, V> own) implements Ticket<K, V> {}

  /** Another caller has claimed the key. */
  record Wait<K, V>(Claim<K, V> other) implements Ticket<K, V> {}
}

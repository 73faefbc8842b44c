package io.ashlar.cache.table;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import org.jspecify.annotations.Nullable;

/**
 * A weak reference that represents a key in a table that does not hold its keys strongly.
 *
 * <p>It equals exactly the object it refers to, not other equal objects. The table calls {@code
 * equals} on the key it stores, not on the one being looked up. So a lookup can use the plain key,
 * without creating a wrapper. 32 bytes.
 */
public final class WeakKey extends WeakReference<Object> {
  private final int hash;

  /**
   * Creates a weak reference to a key.
   *
   * @param hash the hash of the key, used to find the entry once the key has been collected
   * @param collected receives this reference once the key has been collected
   */
  public WeakKey(Object key, int hash, ReferenceQueue<Object> collected) {
    super(key, collected);
    this.hash = hash;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other == this || (other != null && refersTo(other));
  }

  @Override
  public int hashCode() {
    return hash;
  }
}

package io.ashlar.cache.update;

import io.ashlar.cache.CacheException;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a change is rejected because the maximum number of keys is already waiting to be
 * written. Nothing has changed.
 */
public final class DirtyLimitException extends CacheException {
  private static final long serialVersionUID = 1L;

  /** The maximum number of dirty keys. */
  private final int maxDirty;

  DirtyLimitException(int maxDirty, @Nullable InterruptedException cause) {
    super(
        "maxDirty="
            + maxDirty
            + (cause == null
                ? ", as many keys wait to be written"
                : ", interrupted while waiting for capacity"),
        cause == null ? new RejectedExecutionException("the change was not made") : cause);
    this.maxDirty = maxDirty;
  }

  /**
   * Returns the maximum number of dirty keys.
   *
   * @return the limit given to {@link WriteBehindCacheBuilder#maxDirty}
   */
  public int maxDirty() {
    return maxDirty;
  }
}

package io.ashlar.cache;

/**
 * Thrown when bytes are not a snapshot that this version can read: another format, a newer version,
 * truncated or corrupted. Entries restored before the corruption was found are valid and stay in
 * the cache.
 */
public final class SnapshotException extends CacheException {
  private static final long serialVersionUID = 1L;

  SnapshotException(String message) {
    super(message, null);
  }
}

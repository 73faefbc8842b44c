package io.ashlar.storage.log.codec;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** One state of a store, as {@link CodecNotes} reads it. */
public interface NotedEntries {
  /** Returns the stored note with an id, or null. */
  byte @Nullable [] note(byte[] id);

  /** Returns the ids of the next notes at or above an id, in ascending order. */
  List<byte[]> noteIds(byte[] from, int limit);

  /** Returns whether a tree or view has entries that the caller is not deleting. */
  boolean hasEntries(String name);

  /** Returns whether it has entries that the caller is neither deleting nor known to overwrite. */
  default boolean keepsValues(String name) {
    return hasEntries(name);
  }
}

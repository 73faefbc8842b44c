package io.ashlar.rpc.wire;

import org.jspecify.annotations.Nullable;

/**
 * Maps a connection's stream ids to its calls, in a hash table without boxing or tombstones.
 *
 * <p>Streams are consecutive numbers, so they are their own hash, and nearly all of them lie in
 * their home slot. Removal moves displaced entries back (Knuth, The Art of Computer Programming,
 * volume 3, section 6.4, algorithm R), a step that is skipped in the common case that no entry is
 * displaced. Not thread-safe.
 *
 * @param <T> the type of the calls
 */
public final class StreamTable<T> {
  private static final int FIRST_CAPACITY = 16;

  private int[] streams = new int[FIRST_CAPACITY];
  private @Nullable Object[] calls = new @Nullable Object[FIRST_CAPACITY];
  private int size;

  /** The number of entries outside of their home slots. */
  private int displaced;

  /** Creates an empty table. */
  public StreamTable() {}

  /** {@return the number of calls; 0 if the table is empty} */
  public int size() {
    return size;
  }

  /**
   * Returns a call.
   *
   * @param stream its stream
   * @return the call, or null
   */
  public @Nullable T get(int stream) {
    return at(find(stream));
  }

  /**
   * Adds a call.
   *
   * @param stream is not in the table
   * @param call the call
   */
  public void put(int stream, T call) {
    if (2 * (size + 1) > calls.length) {
      grow();
    }
    insert(stream, call);
    size++;
  }

  private void insert(int stream, Object call) {
    int slot = find(stream);
    streams[slot] = stream;
    calls[slot] = call;
    displaced += distance(slot) == 0 ? 0 : 1;
  }

  /** Returns how far the entry of a slot is from its home. */
  private int distance(int slot) {
    return slot - streams[slot] & calls.length - 1;
  }

  /**
   * Removes a call.
   *
   * @param stream its stream
   * @return the call, or null if it was not in the table
   */
  public @Nullable T remove(int stream) {
    int slot = find(stream);
    T removed = at(slot);
    if (removed != null) {
      size--;
      close(slot);
    }
    return removed;
  }

  /**
   * Removes any call.
   *
   * @return a call, or null if the table is empty
   */
  public @Nullable T removeAny() {
    for (int slot = 0; slot < calls.length && size > 0; slot++) {
      if (calls[slot] != null) {
        return remove(streams[slot]);
      }
    }
    return null;
  }

  /** Fills an empty slot with entries behind it that would no longer be found. */
  private void close(int removed) {
    if (displaced == 0) {
      calls[removed] = null;
      return;
    }
    displaced -= distance(removed) == 0 ? 0 : 1;
    int mask = calls.length - 1;
    int gap = removed;
    int slot = gap;
    while (true) {
      slot = slot + 1 & mask;
      if (calls[slot] == null) {
        break;
      }
      if (distance(slot) >= (slot - gap & mask)) {
        streams[gap] = streams[slot];
        calls[gap] = calls[slot];
        displaced -= distance(gap) == 0 ? 1 : 0;
        gap = slot;
      }
    }
    calls[gap] = null;
  }

  /** Returns the slot of a stream, or the empty one where it would be. */
  private int find(int stream) {
    int mask = calls.length - 1;
    int slot = stream & mask;
    while (calls[slot] != null && streams[slot] != stream) {
      slot = slot + 1 & mask;
    }
    return slot;
  }

  @SuppressWarnings("unchecked") // only put writes into the array
  private @Nullable T at(int slot) {
    return (T) calls[slot];
  }

  private void grow() {
    int[] oldStreams = streams;
    @Nullable Object[] oldCalls = calls;
    streams = new int[2 * oldStreams.length];
    calls = new @Nullable Object[2 * oldCalls.length];
    displaced = 0;
    for (int i = 0; i < oldCalls.length; i++) {
      Object call = oldCalls[i];
      if (call != null) {
        insert(oldStreams[i], call);
      }
    }
  }
}

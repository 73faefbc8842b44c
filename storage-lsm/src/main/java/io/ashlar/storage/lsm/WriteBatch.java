package io.ashlar.storage.lsm;

import io.ashlar.storage.log.codec.CodecUse;
import io.ashlar.storage.lsm.entry.BatchFormat;
import io.ashlar.storage.lsm.entry.BatchReader;
import io.ashlar.storage.lsm.entry.Trailer;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A list of changes that the store applies atomically, in the order in which they were added. If
 * two changes affect the same key, the later one wins. Keys and values are copied when they are
 * added. The methods that take a {@link TypedStore} change that view, and one batch can change any
 * number of views of the store to which it is written.
 *
 * <p>A batch is encoded as the record that the log will contain, so writing it requires no further
 * encoding. See {@link BatchFormat} for the format. A batch can be written several times, and
 * reused after {@link #clear()}. A batch is not thread-safe, and must not be modified while it is
 * being written.
 */
public final class WriteBatch {
  /** The maximum length of a key, in bytes. */
  public static final int MAX_KEY_BYTES = 65_535;

  /** The maximum size of a batch in bytes, which also limits the length of a value. */
  public static final int MAX_BYTES = 1 << 30;

  private static final int FIRST_CAPACITY = 256;
  private static final Instant FIRST_MILLISECOND = Instant.ofEpochMilli(Long.MIN_VALUE);
  private static final Instant LAST_MILLISECOND = Instant.ofEpochMilli(Long.MAX_VALUE);

  private final BatchReader reader = new BatchReader();
  private byte[] bytes;
  private int size = BatchFormat.HEADER_LENGTH;
  private int count;
  private boolean merges;

  /** The part of the size and the count that the store has added for the write in progress. */
  private int hiddenBytes;

  private int hiddenCount;

  /** The store whose typed views the batch changes, or null if it has only raw keys. */
  private @Nullable LsmStore viewOwner;

  /** The codecs with which the batch puts entries into views. */
  private Set<CodecUse> writers = Set.of();

  /** The names of the views whose earlier entries the batch deletes completely. */
  private Set<String> clearedViews = Set.of();

  private boolean mayDropViews;

  /** The deletions in views whose puts must be checked, or null if there is none. */
  private @Nullable DiscardedKeys discarded;

  /** Creates an empty batch. */
  public WriteBatch() {
    bytes = new byte[FIRST_CAPACITY];
  }

  /**
   * Sets the value of a key.
   *
   * @param key at most {@link #MAX_KEY_BYTES} bytes, may be empty
   * @param value may be empty
   * @return this batch
   * @throws IllegalArgumentException if the key is longer than {@link #MAX_KEY_BYTES}, or the batch
   *     would exceed {@link #MAX_BYTES}
   */
  public WriteBatch put(byte[] key, byte[] value) {
    return add(Trailer.PUT, key, value);
  }

  /**
   * Sets the value of a key with an expiry time. After it expires, the key has no value. An earlier
   * value does not reappear.
   *
   * @param key at most {@link #MAX_KEY_BYTES} bytes, may be empty
   * @param value may be empty
   * @param until when the value expires, by the store's clock, with a precision of milliseconds
   * @return this batch
   * @throws IllegalArgumentException if the key is longer than {@link #MAX_KEY_BYTES}, or the batch
   *     would exceed {@link #MAX_BYTES}
   */
  public WriteBatch put(byte[] key, byte[] value, Instant until) {
    return put(key, value, saturatedMillis(until));
  }

  /**
   * Sets the value of a key in a typed view.
   *
   * @param view the view to change
   * @param key the key
   * @param value the value
   * @param <K> the type of the view's keys
   * @param <V> the type of the view's values
   * @return this batch
   * @throws IllegalArgumentException if the batch changes a view of another store, or a key or the
   *     batch is too long
   */
  public <K, V> WriteBatch put(TypedStore<K, V> view, K key, V value) {
    KeySpace<K, V> space = spaceOf(view);
    return put(replaceableKey(view, space, key), space.rawValue(value)).writtenWith(space.codecs);
  }

  /**
   * Sets the value of a key in a typed view, with an expiry time.
   *
   * @param view the view to change
   * @param key the key
   * @param value the value
   * @param until when the value expires, by the store's clock, with a precision of milliseconds
   * @param <K> the type of the view's keys
   * @param <V> the type of the view's values
   * @return this batch
   * @throws IllegalArgumentException if the batch changes a view of another store, or a key or the
   *     batch is too long
   */
  public <K, V> WriteBatch put(TypedStore<K, V> view, K key, V value, Instant until) {
    KeySpace<K, V> space = spaceOf(view);
    return put(replaceableKey(view, space, key), space.rawValue(value), until)
        .writtenWith(space.codecs);
  }

  /** Returns a raw key, unless its stored value has data that the view's codecs would erase. */
  private <K, V> byte[] replaceableKey(TypedStore<K, V> view, KeySpace<K, V> space, K key) {
    byte[] rawKey = space.rawKey(key);
    if (space.codecs.mayErase() && (discarded == null || !discarded.contains(rawKey))) {
      space.codecs.requireReplaceable(view.store.get(rawKey));
    }
    return rawKey;
  }

  /** Records that the batch puts an entry into a view. */
  WriteBatch writtenWith(CodecUse codecs) {
    if (writers.isEmpty()) {
      writers = Set.of(codecs);
    } else if (!writers.contains(codecs)) {
      writers = writers.size() == 1 ? new LinkedHashSet<>(writers) : writers;
      writers.add(codecs);
    }
    return this;
  }

  /**
   * Sets the value of a key in a typed view, with a time to live.
   *
   * @param view the view to change
   * @param key the key
   * @param value the value
   * @param timeToLive a positive duration. It counts from this call, by the clock of the view's
   *     store
   * @param <K> the type of the view's keys
   * @param <V> the type of the view's values
   * @return this batch
   * @throws IllegalArgumentException if the time to live is not positive, the batch changes a view
   *     of another store, or a key or the batch is too long
   */
  public <K, V> WriteBatch put(TypedStore<K, V> view, K key, V value, Duration timeToLive) {
    return put(view, key, value, Instant.ofEpochMilli(view.store.expiryMillisAfter(timeToLive)));
  }

  private static long saturatedMillis(Instant time) {
    if (time.isAfter(LAST_MILLISECOND)) {
      return Long.MAX_VALUE;
    }
    return time.isBefore(FIRST_MILLISECOND) ? Long.MIN_VALUE : time.toEpochMilli();
  }

  WriteBatch put(byte[] key, byte[] value, long untilMillis) {
    Objects.requireNonNull(value, "value");
    begin(Trailer.PUT_UNTIL, key, (long) value.length + Long.BYTES);
    size = BatchFormat.putVarint(bytes, size, value.length + Long.BYTES);
    BatchFormat.putLong(bytes, size, untilMillis);
    size += Long.BYTES;
    append(value);
    return this;
  }

  /**
   * Removes a key and its value. Does nothing if the key does not exist.
   *
   * @param key the key
   * @return this batch
   * @throws IllegalArgumentException if the key is longer than {@link #MAX_KEY_BYTES}, or the batch
   *     would exceed {@link #MAX_BYTES}
   */
  public WriteBatch delete(byte[] key) {
    begin(Trailer.DELETE, key, 0);
    return this;
  }

  /**
   * Removes a key of a typed view. Does nothing if the key does not exist.
   *
   * @param view the view to change
   * @param key the key
   * @param <K> the type of the view's keys
   * @param <V> the type of the view's values
   * @return this batch
   * @throws IllegalArgumentException if the batch changes a view of another store, or a key or the
   *     batch is too long
   */
  public <K, V> WriteBatch delete(TypedStore<K, V> view, K key) {
    KeySpace<K, V> space = spaceOf(view);
    byte[] rawKey = space.rawKey(key);
    delete(rawKey);
    if (space.codecs.mayErase()) {
      discarded().add(rawKey);
    }
    return this;
  }

  /**
   * Removes all keys in a range, at a cost that does not depend on their number.
   *
   * @param from the first key to remove
   * @param to the end of the range, exclusive. If it is not greater than {@code from}, the range is
   *     empty
   * @return this batch
   * @throws IllegalArgumentException if a bound is longer than {@link #MAX_KEY_BYTES}, or the batch
   *     would exceed {@link #MAX_BYTES}
   */
  public WriteBatch deleteRange(byte[] from, byte[] to) {
    checkKey(to);
    add(Trailer.DELETE_RANGE, from, to);
    mayDropViews |= KeySpace.mayCoverAView(from, to);
    return this;
  }

  /**
   * Removes all keys in a range of a typed view, at a cost that does not depend on their number.
   *
   * @param view the view to change
   * @param from the inclusive lower bound, or null for no lower bound
   * @param to the exclusive upper bound, or null for no upper bound
   * @param <K> the type of the view's keys
   * @param <V> the type of the view's values
   * @return this batch
   * @throws IllegalArgumentException if the batch changes a view of another store, or a key or the
   *     batch is too long
   */
  public <K, V> WriteBatch deleteRange(TypedStore<K, V> view, @Nullable K from, @Nullable K to) {
    KeySpace<K, V> space = spaceOf(view);
    deleteRange(space, space.range(from, to));
    if (from == null && to == null) {
      clearedViews = clearedViews.isEmpty() ? new HashSet<>() : clearedViews;
      clearedViews.add(view.name());
    }
    return this;
  }

  private void deleteRange(KeySpace<?, ?> space, KeySpace.Range range) {
    deleteRange(range.from(), range.to());
    if (space.codecs.mayErase()) {
      discarded().add(range);
    }
  }

  /**
   * Removes all keys of a typed view that begin with some components.
   *
   * @param view the view to change
   * @param leading the values of the first components of a {@linkplain
   *     io.ashlar.storage.log.StorageCodec#recordKeys record key}, at least one. They are matched
   *     exactly, so "ann" does not match "anna"
   * @return this batch
   * @throws IllegalArgumentException if the values do not match the first components in number or
   *     type, or the batch changes a view of another store
   * @throws UnsupportedOperationException if the view's key codec has no components
   */
  public WriteBatch deletePrefix(TypedStore<?, ?> view, Object... leading) {
    KeySpace<?, ?> space = spaceOf(view);
    deleteRange(space, space.prefixRange(leading));
    return this;
  }

  private DiscardedKeys discarded() {
    if (discarded == null) {
      discarded = new DiscardedKeys();
    }
    return discarded;
  }

  private <K, V> KeySpace<K, V> spaceOf(TypedStore<K, V> view) {
    requireViewsOf(view.store);
    viewOwner = view.store;
    return view.checkedSpace();
  }

  /** Throws an exception if the batch changes a view of another store. */
  void requireViewsOf(LsmStore store) {
    if (viewOwner != null && viewOwner != store) {
      throw new IllegalArgumentException(
          "the batch changes a view of " + viewOwner + ", so it cannot be used with " + store);
    }
  }

  /**
   * Adds an operand to the value of a key, which the store's {@link
   * io.ashlar.storage.lsm.spi.MergeOperator} applies later. Writing the batch fails if the store
   * has no merge operator.
   *
   * @param key the key
   * @param operand an operand that the merge operator understands
   * @return this batch
   * @throws IllegalArgumentException if the key is longer than {@link #MAX_KEY_BYTES}, or the batch
   *     would exceed {@link #MAX_BYTES}
   */
  public WriteBatch merge(byte[] key, byte[] operand) {
    add(Trailer.MERGE, key, operand);
    merges = true;
    return this;
  }

  /** {@return the number of changes} */
  public int count() {
    return count;
  }

  /**
   * Returns the size of the batch in the log.
   *
   * @return the number of bytes, slightly more than the total length of the keys and values
   */
  public int sizeBytes() {
    return size;
  }

  /** Removes all changes, so that the batch can be reused. */
  public void clear() {
    size = BatchFormat.HEADER_LENGTH;
    count = 0;
    merges = false;
    viewOwner = null;
    writers = Set.of();
    clearedViews = Set.of();
    mayDropViews = false;
    discarded = null;
  }

  Set<CodecUse> writers() {
    return writers;
  }

  Set<String> clearedViews() {
    return clearedViews;
  }

  /** Returns whether a range deletion may remove all entries of a view, or notes on codecs. */
  boolean mayDropViews() {
    return mayDropViews;
  }

  /** Adds a change of the store's own, which {@link #removeHidden} takes back after the write. */
  void addHidden(byte[] key, byte @Nullable [] value) {
    int sizeBefore = size;
    if (value == null) {
      delete(key);
    } else {
      put(key, value);
    }
    hiddenBytes += size - sizeBefore;
    hiddenCount++;
  }

  void removeHidden() {
    size -= hiddenBytes;
    count -= hiddenCount;
    hiddenBytes = 0;
    hiddenCount = 0;
  }

  /** Returns whether the batch requires a merge operator. */
  boolean merges() {
    return merges;
  }

  /** Returns whether the batch only deletes keys. Overwrites the header. */
  boolean onlyDeletes() {
    BatchFormat.putHeader(bytes, 0, count);
    BatchReader change = reader();
    while (change.next()) {
      if (change.kind() != Trailer.DELETE && change.kind() != Trailer.DELETE_RANGE) {
        return false;
      }
    }
    return true;
  }

  /** Returns the array with the log record. The commit pipeline fills in the header. */
  byte[] bytes() {
    return bytes;
  }

  /** Returns a reader positioned before the first change. The header must have been filled in. */
  BatchReader reader() {
    reader.reset(bytes, 0, size);
    return reader;
  }

  private WriteBatch add(int kind, byte[] key, byte[] value) {
    Objects.requireNonNull(value, "value");
    begin(kind, key, value.length);
    size = BatchFormat.putVarint(bytes, size, value.length);
    append(value);
    return this;
  }

  private void begin(int kind, byte[] key, long valueLength) {
    checkKey(key);
    long needed = size + 1L + 2 * BatchFormat.MAXIMUM_VARINT + key.length + valueLength;
    if (needed > MAX_BYTES) {
      throw new IllegalArgumentException(
          "the batch would have " + needed + " bytes, which exceeds the maximum of " + MAX_BYTES);
    }
    if (needed > bytes.length) {
      bytes = Arrays.copyOf(bytes, (int) Math.max(needed, Math.min(2L * bytes.length, MAX_BYTES)));
    }
    bytes[size++] = (byte) kind;
    size = BatchFormat.putVarint(bytes, size, key.length);
    append(key);
    count++;
  }

  private void append(byte[] source) {
    System.arraycopy(source, 0, bytes, size, source.length);
    size += source.length;
  }

  static void checkKey(byte[] key) {
    if (key.length > MAX_KEY_BYTES) {
      throw new IllegalArgumentException(
          "a key has " + key.length + " bytes, which exceeds the maximum of " + MAX_KEY_BYTES);
    }
  }

  @Override
  public String toString() {
    return "WriteBatch[count=" + count + ", sizeBytes=" + size + "]";
  }
}

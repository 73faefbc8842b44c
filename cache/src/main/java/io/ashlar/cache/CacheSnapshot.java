package io.ashlar.cache;

import io.ashlar.cache.load.ChangeFilter;
import io.ashlar.cache.table.Entry;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NonNull;
import org.jspecify.annotations.Nullable;

/**
 * Writes the entries of a cache to a stream and restores them, so that a restarted process begins
 * with a warm cache.
 *
 * <pre>{@code
 * CacheSnapshot<String, Page> snapshot = CacheSnapshot.of(codec);
 * snapshot.write(pages, out);
 * snapshot.restore(pages, in);
 * }</pre>
 *
 * <h2>What is saved</h2>
 *
 * A snapshot contains keys, values and the remaining time to live of each entry. Entries keep aging
 * while a snapshot is stored: it records when it was written, and the wall-clock time that has
 * passed since is subtracted on restoring (nothing is subtracted if the clock was set back). The
 * eviction order is preserved, though not the policy's access counts. The entries that would be
 * evicted first come first, so a smaller cache ends up with the most popular ones.
 *
 * <h2>Why a dedicated format</h2>
 *
 * With a plain stream of entries, every user would have to solve the same problems: detect
 * truncated or corrupted files before using their contents, keep entries that expired overnight
 * from coming back, and reject a newer format cleanly. This format is therefore versioned and has
 * checksums ({@code docs/formats/cache-snapshot.md}). The codec only has to encode keys and values.
 *
 * <p>Entries are written in blocks of about 64 KiB, each with a checksum. A block is verified
 * before any of its entries is restored. Neither writing nor reading holds more than one block in
 * memory.
 *
 * <p>Thread-safe if the codec is. The cache may be used while it is written or restored: a snapshot
 * contains every entry that is neither removed nor replaced meanwhile.
 *
 * @param <K> type of the keys
 * @param <V> type of the values
 */
public final class CacheSnapshot<K, V> {
  private final SnapshotCodec<K, V> codec;
  private final InstantSource clock;

  private CacheSnapshot(SnapshotCodec<K, V> codec, InstantSource clock) {
    this.codec = Objects.requireNonNull(codec, "codec");
    this.clock = Objects.requireNonNull(clock, "clock");
  }

  /**
   * {@return a snapshot writer and reader that uses the system clock}
   *
   * @param codec converts keys and values to bytes and back
   * @param <K> type of the keys
   * @param <V> type of the values
   */
  public static <K, V> CacheSnapshot<K, V> of(SnapshotCodec<K, V> codec) {
    return of(codec, InstantSource.system());
  }

  /**
   * {@return a snapshot writer and reader that uses the given clock}
   *
   * @param codec converts keys and values to bytes and back
   * @param clock the wall clock, used to determine how long ago a snapshot was written
   * @param <K> type of the keys
   * @param <V> type of the values
   */
  public static <K, V> CacheSnapshot<K, V> of(SnapshotCodec<K, V> codec, InstantSource clock) {
    return new CacheSnapshot<>(codec, clock);
  }

  /**
   * Writes all entries of a cache. O(n log n), because entries are sorted in eviction order. The
   * cache is locked while they are collected, but not while they are sorted, encoded and written.
   *
   * @param cache the cache to write
   * @param out the destination; flushed but not closed
   * @return the number of entries written
   * @throws IOException if writing fails
   * @throws IllegalArgumentException if an encoded key or value exceeds its maximum length
   */
  public long write(LocalCache<K, ? extends @Nullable V> cache, OutputStream out)
      throws IOException {
    BoundedCache<K, @NonNull V> engine = engine(cache);
    writeHeader(out);
    long written = 0;
    Block block = new Block();
    for (Entry<K, @NonNull V> entry : engine.coldestFirst()) {
      // Read first, so that an old value never gets the lifetime of the one that replaces it.
      long remainingTtl = engine.remainingTtl(entry);
      V value = engine.liveValue(entry);
      K key = entry.reachableKey();
      if (value != null && key != null) {
        block.add(codec.encodeKey(key), codec.encodeValue(value), remainingTtl);
        written++;
        if (block.entries.size() >= SnapshotLayout.BLOCK_TARGET_BYTES) {
          block.writeTo(out);
        }
      }
    }
    if (block.count > 0) {
      block.writeTo(out);
    }
    block.writeTo(out); // an empty block marks the end
    out.flush();
    return written;
  }

  /**
   * Restores the entries of a snapshot into a cache. Entries that have expired are skipped, and so
   * are keys that are present or being loaded, since the cache's own values are newer. Each
   * restored entry counts as a put and as used now. Its remaining time to live is capped by what
   * the cache would give a new entry.
   *
   * @param cache the cache to fill
   * @param in the bytes written by {@link #write}; read exactly to their end, not closed
   * @return the number of entries restored; the cache may already have evicted some of them
   * @throws IOException if reading fails
   * @throws SnapshotException if the bytes are not a snapshot that this version can read
   * @throws IllegalArgumentException if the cache has weak keys, since nothing would hold the
   *     restored keys
   */
  public long restore(LocalCache<K, ? super V> cache, InputStream in) throws IOException {
    BoundedCache<K, V> engine = engine(cache);
    if (engine.comparesByIdentity()) {
      throw new IllegalArgumentException(
          "cache=" + cache.name() + ", has weak keys: the keys of a snapshot would be unreachable");
    }
    ChangeFilter changes = new ChangeFilter();
    engine.beginRestore(changes);
    try {
      return restore(engine, in, changes);
    } finally {
      engine.endRestore(changes);
    }
  }

  private long restore(BoundedCache<K, V> engine, InputStream in, ChangeFilter changes)
      throws IOException {
    long writtenMillis = readHeader(in);
    long restored = 0;
    while (true) {
      byte[] headerBytes = read(in, SnapshotLayout.BLOCK_HEADER_BYTES);
      ByteBuffer header = ByteBuffer.wrap(headerBytes);
      int length = header.getInt();
      int count = header.getInt();
      int checksum = header.getInt();
      if (length < 0 || length > SnapshotLayout.MAXIMUM_BLOCK_BYTES) {
        throw new SnapshotException("corrupted, length of a block=" + length);
      }
      byte[] body = read(in, length);
      if (checksum(headerBytes, 8, body) != checksum) {
        throw new SnapshotException("corrupted, the checksum of a block is wrong");
      }
      if (length == 0) {
        return restored;
      }
      ByteBuffer entries = ByteBuffer.wrap(body);
      for (int i = 0; i < count; i++) {
        restored += restore(engine, entries, passedSince(writtenMillis), changes) ? 1 : 0;
      }
    }
  }

  private boolean restore(
      BoundedCache<K, V> engine, ByteBuffer entries, long passedNanos, ChangeFilter changes) {
    if (entries.remaining() < SnapshotLayout.ENTRY_HEADER_BYTES) {
      throw new SnapshotException("corrupted, a block has fewer entries than its header states");
    }
    int keyLength = entries.getInt();
    int valueLength = entries.getInt();
    long left = entries.getLong();
    byte[] key = take(entries, keyLength);
    byte[] value = take(entries, valueLength);
    if (left != SnapshotLayout.FOREVER) {
      left -= Math.min(left, passedNanos);
    }
    return left > 0
        && engine.restore(codec.decodeKey(key), codec.decodeValue(value), left, changes);
  }

  private static byte[] take(ByteBuffer entries, int length) {
    if (length < 0 || length > entries.remaining()) {
      throw new SnapshotException(
          "corrupted, length=" + length + ", bytes left in the block=" + entries.remaining());
    }
    byte[] bytes = new byte[length];
    entries.get(bytes);
    return bytes;
  }

  private void writeHeader(OutputStream out) throws IOException {
    ByteBuffer header = ByteBuffer.allocate(SnapshotLayout.HEADER_BYTES);
    header
        .putLong(SnapshotLayout.MAGIC)
        .putShort((short) SnapshotLayout.VERSION)
        .putShort((short) 0);
    header.putLong(clock.millis());
    header.putInt(checksum(header.array(), header.position(), new byte[0]));
    out.write(header.array());
  }

  /** Reads the header and returns the time of writing in milliseconds since the epoch. */
  private static long readHeader(InputStream in) throws IOException {
    byte[] bytes = read(in, SnapshotLayout.HEADER_BYTES);
    ByteBuffer header = ByteBuffer.wrap(bytes);
    if (header.getLong() != SnapshotLayout.MAGIC) {
      throw new SnapshotException("not a cache snapshot: wrong magic number");
    }
    int version = Short.toUnsignedInt(header.getShort());
    if (version != SnapshotLayout.VERSION) {
      throw new SnapshotException(
          "version=" + version + " of the format, this one reads " + SnapshotLayout.VERSION);
    }
    header.getShort();
    long writtenMillis = header.getLong();
    int checked = header.position();
    if (checksum(bytes, checked, new byte[0]) != header.getInt()) {
      throw new SnapshotException("corrupted, the checksum of the header is wrong");
    }
    return writtenMillis;
  }

  private long passedSince(long writtenMillis) {
    long passedMillis = Math.max(0, clock.millis() - writtenMillis);
    return passedMillis > Long.MAX_VALUE / 1_000_000 ? Long.MAX_VALUE : passedMillis * 1_000_000;
  }

  private static byte[] read(InputStream in, int length) throws IOException {
    byte[] bytes = in.readNBytes(length); // allocates as bytes arrive, so a bad length does no harm
    if (bytes.length < length) {
      throw new SnapshotException("truncated, bytes=" + bytes.length + " of " + length);
    }
    return bytes;
  }

  private static int checksum(byte[] header, int headerLength, byte[] body) {
    CRC32C checksum = new CRC32C();
    checksum.update(header, 0, headerLength);
    checksum.update(body, 0, body.length);
    return (int) checksum.getValue();
  }

  @SuppressWarnings("unchecked") // only entries of these types are read or stored
  private static <K, V> BoundedCache<K, V> engine(LocalCache<K, ?> cache) {
    return (BoundedCache<K, V>) Objects.requireNonNull(cache, "cache");
  }

  /** The block being assembled. */
  private static final class Block {
    final ByteArrayOutputStream entries = new ByteArrayOutputStream();
    final DataOutputStream data = new DataOutputStream(entries);
    int count;

    void add(byte[] key, byte[] value, long remainingTtl) throws IOException {
      requireAtMost(SnapshotLayout.MAXIMUM_KEY_BYTES, "key", key);
      requireAtMost(SnapshotLayout.MAXIMUM_VALUE_BYTES, "value", value);
      data.writeInt(key.length);
      data.writeInt(value.length);
      data.writeLong(remainingTtl);
      data.write(key);
      data.write(value);
      count++;
    }

    void writeTo(OutputStream out) throws IOException {
      byte[] bytes = entries.toByteArray();
      ByteBuffer header = ByteBuffer.allocate(SnapshotLayout.BLOCK_HEADER_BYTES);
      header.putInt(bytes.length).putInt(count);
      header.putInt(checksum(header.array(), 8, bytes));
      out.write(header.array());
      out.write(bytes);
      entries.reset();
      count = 0;
    }

    private static void requireAtMost(int maximum, String what, byte[] bytes) {
      if (bytes.length > maximum) {
        throw new IllegalArgumentException(
            "bytes of a %s=%d, must be <= %d".formatted(what, bytes.length, maximum));
      }
    }
  }
}

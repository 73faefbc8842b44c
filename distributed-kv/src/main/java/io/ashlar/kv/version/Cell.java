package io.ashlar.kv.version;

import io.ashlar.loadbalancer.hash.Murmur3;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a replica stores for one key: a view of bytes that it does not own.
 *
 * <pre>
 * offset    size  field; numbers are big-endian
 *      0       1  flags: 1 tombstone, 2 expires, 4 siblings, 8 promise
 *      1       8  counter: a logical number, or a hybrid timestamp if the last write wins
 *      9       8  writer: its member id in 16 bits, and its incarnation; 0 for siblings
 *     17  0 or 8  milliseconds since 1970 at which the value expires
 *        0 or 16  counter and writer of the promise
 *                 payload: the version of the value's type in one byte, then the value;
 *                 or a {@link SiblingSet}
 * </pre>
 *
 * <p>Counter and writer are the <i>tag</i> of a write. A coordinator gives each write a tag of its
 * own. Replicas do not rely on that, because the coordinator may be a faulty client.
 *
 * <p>In a conditional bucket, the tag is the ballot under which the value was accepted. A
 * <i>promise</i> is a greater ballot, below which the replica accepts nothing more. It is stored
 * only until that ballot is accepted. The promise for an absent key is a tombstone with the tag 0.
 */
public final class Cell {
  /** The expiry of a value without a time to live. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The type version with which to {@link #stamp} a tombstone, which has no value. */
  public static final int NO_TYPE = 0;

  /** The size of flags and tag. */
  public static final int HEADER_SIZE = 17;

  /** The position of the member id in a writer. */
  public static final int MEMBER_SHIFT = 48;

  /** The greatest valid counter. It is low enough that later increments cannot overflow. */
  static final long MAX_COUNTER = 1L << 62;

  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final int TOMBSTONE = 1;
  private static final int EXPIRES = 2;
  private static final int SIBLINGS = 4;
  private static final int PROMISE = 8;
  private static final int TAG_SIZE = 16;
  private static final int TYPE_SIZE = 1;
  private static final int COUNTER_OFFSET = 1;
  private static final int WRITER_OFFSET = 9;

  public final byte[] array;
  public final int offset;
  public final int length;

  /** Creates a view of bytes that are known to be a cell. */
  public Cell(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  /** Returns a view of a whole array that is known to be a cell. */
  public static Cell of(byte[] array) {
    return new Cell(array, 0, array.length);
  }

  /**
   * Returns a view of bytes from another process.
   *
   * @throws CodecException if the bytes are not a valid cell
   */
  public static Cell checked(byte[] array, int offset, int length) {
    Cell cell = new Cell(array, offset, length);
    if (length < HEADER_SIZE
        || (array[offset] & ~(TOMBSTONE | EXPIRES | SIBLINGS | PROMISE)) != 0
        || length < cell.headerSize() + (cell.isTombstone() ? 0 : TYPE_SIZE)
        // Neither tombstones nor siblings expire.
        || ((array[offset] & EXPIRES) != 0 && (array[offset] & ~PROMISE) != EXPIRES)
        // A tombstone has a payload only in a sibling bucket.
        || ((array[offset] & ~PROMISE) == TOMBSTONE && length != cell.headerSize())
        || cell.counter() < 0
        || cell.counter() > MAX_COUNTER) {
      throw new CodecException("a cell of " + length + " bytes is malformed");
    }
    return cell;
  }

  /** Returns a cell without a tag, with a copy of a value. */
  public static Cell value(byte[] value, long expiresAtMillis) {
    int start = HEADER_SIZE + (expiresAtMillis == NEVER ? 0 : Long.BYTES) + TYPE_SIZE;
    byte[] bytes = new byte[start + value.length];
    if (expiresAtMillis != NEVER) {
      bytes[0] = EXPIRES;
      LONGS.set(bytes, HEADER_SIZE, expiresAtMillis);
    }
    System.arraycopy(value, 0, bytes, start, value.length);
    return of(bytes);
  }

  /** Returns a tombstone without a tag. */
  public static Cell tombstone() {
    byte[] bytes = new byte[HEADER_SIZE];
    bytes[0] = TOMBSTONE;
    return of(bytes);
  }

  /** Returns a cell with siblings, which is a tombstone if there are none. */
  public static Cell siblings(long counter, SiblingSet set) {
    ByteOutput out = new ByteOutput(128);
    out.writeByte(SIBLINGS | (set.values().isEmpty() ? TOMBSTONE : 0));
    out.writeLong(counter);
    out.writeLong(0); // Siblings have no single writer.
    set.write(out);
    return of(out.toByteArray());
  }

  /** Sets the tag of a new cell, and the version of its value's type. */
  public Cell stamp(long counter, long writer, int type) {
    LONGS.set(array, offset + COUNTER_OFFSET, counter);
    LONGS.set(array, offset + WRITER_OFFSET, writer);
    if (!isTombstone()) {
      array[payloadOffset()] = (byte) type;
    }
    return this;
  }

  /** Returns the tombstone that replaces this value when it has expired, with tag and promise. */
  public Cell expired() {
    Cell tombstone = tombstone().stamp(counter(), writer(), NO_TYPE);
    return hasPromise() ? promising(tombstone, ballot()) : tombstone;
  }

  /** Returns a copy of a cell, or of an absent one, that promises the tag of {@code ballot}. */
  public static Cell promising(@Nullable Cell cell, Cell ballot) {
    Cell base = cell == null ? tombstone() : cell;
    ByteBuffer bytes = ByteBuffer.allocate(base.length + (base.hasPromise() ? 0 : TAG_SIZE));
    bytes.put(base.array, base.offset, base.promiseStart());
    bytes.putLong(ballot.counter()).putLong(ballot.writer());
    bytes.put(base.array, base.payloadOffset(), base.length - base.headerSize());
    return of(bytes.put(0, (byte) (base.flags() | PROMISE)).array());
  }

  /** Returns a copy without a promise that has the tag of {@code ballot}. */
  public Cell acceptedAt(Cell ballot) {
    ByteBuffer bytes = ByteBuffer.allocate(length - (hasPromise() ? TAG_SIZE : 0));
    bytes.put(array, offset, promiseStart()).put(array, payloadOffset(), length - headerSize());
    bytes.putLong(COUNTER_OFFSET, ballot.counter()).putLong(WRITER_OFFSET, ballot.writer());
    return of(bytes.put(0, (byte) (flags() & ~PROMISE)).array());
  }

  public boolean hasPromise() {
    return (flags() & PROMISE) != 0;
  }

  /** Returns a cell whose tag is the greatest ballot that this one has promised or accepted. */
  public Cell ballot() {
    if (!hasPromise()) {
      return this;
    }
    Cell ballot = tombstone();
    System.arraycopy(array, offset + promiseStart(), ballot.array, COUNTER_OFFSET, TAG_SIZE);
    return ballot;
  }

  public int flags() {
    return array[offset];
  }

  public long counter() {
    return (long) LONGS.get(array, offset + COUNTER_OFFSET);
  }

  public long writer() {
    return (long) LONGS.get(array, offset + WRITER_OFFSET);
  }

  public boolean isTombstone() {
    return (flags() & TOMBSTONE) != 0;
  }

  public boolean hasSiblings() {
    return (flags() & SIBLINGS) != 0;
  }

  /** Returns false if this cell has siblings that cannot be decoded. */
  public boolean isReadable() {
    return !hasSiblings() || SiblingSet.tryRead(this) != null;
  }

  /** Changes the expiry of a new cell that was created with one. */
  public void setExpiresAt(long millis) {
    LONGS.set(array, offset + HEADER_SIZE, millis);
  }

  /** Returns milliseconds since 1970, or {@link #NEVER}. */
  public long expiresAt() {
    return (flags() & EXPIRES) == 0 ? NEVER : (long) LONGS.get(array, offset + HEADER_SIZE);
  }

  /** Returns whether there is a value that has not expired. */
  public boolean isLive(long nowMillis) {
    return !isTombstone() && expiresAt() > nowMillis;
  }

  private int headerSize() {
    return promiseStart() + (hasPromise() ? TAG_SIZE : 0);
  }

  private int promiseStart() {
    return HEADER_SIZE + ((flags() & EXPIRES) == 0 ? 0 : Long.BYTES);
  }

  private int payloadOffset() {
    return offset + headerSize();
  }

  /** Returns a reader of the payload. */
  public ByteInput payload() {
    return new ByteInput(array, payloadOffset(), length - headerSize());
  }

  /** Orders two cells by their tags. */
  public int compareTags(Cell other) {
    int order = Long.compare(counter(), other.counter());
    return order != 0 ? order : Long.compareUnsigned(writer(), other.writer());
  }

  /** Orders two cells by all of their bytes. */
  int compareBytes(Cell other) {
    return Arrays.compare(
        array, offset, offset + length, other.array, other.offset, other.offset + other.length);
  }

  /** Returns a hash of all bytes, which differs between two cells with near certainty. */
  public long digest() {
    return Murmur3.hash64(array, offset, offset + length);
  }

  /** Returns a copy of the header and the type version. The cell must have a payload. */
  public Cell copyWithoutValue() {
    return of(Arrays.copyOfRange(array, offset, payloadOffset() + TYPE_SIZE));
  }

  /** Returns a copy of the value alone. */
  public byte[] copyValue() {
    return Arrays.copyOfRange(array, payloadOffset() + TYPE_SIZE, offset + length);
  }

  /** Reverses {@link #copyWithoutValue}. */
  public Cell withValue(byte[] value) {
    return of(
        ByteBuffer.allocate(length + value.length).put(array, offset, length).put(value).array());
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  /** Returns a cell that outlives the viewed bytes. */
  public Cell copy() {
    return of(toByteArray());
  }
}

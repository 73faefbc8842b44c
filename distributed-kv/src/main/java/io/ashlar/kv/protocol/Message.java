package io.ashlar.kv.protocol;

import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import org.jspecify.annotations.Nullable;

/**
 * The message at the current position of a batch. The object is reused, and its body is a view of
 * the batch.
 *
 * <p>All messages have the same fields, so a receiver can skip or reject one without understanding
 * it: a type, the number of the call, a key, a number and a body.
 */
public final class Message {
  /** The largest body that a client can send. Its messages have at most 1 MiB. */
  public static final int MAX_CLIENT_BODY = 1_000_000 + 1_024;

  /** The largest cell that a replica keeps. A message between nodes can have 64 MiB. */
  public static final int MAX_CELL = 48 << 20;

  /** The call number of a message that expects no response. */
  public static final long NO_CALL = 0;

  /** Fills the number field of a message that does not use it. */
  public static final long NO_NUMBER = 0;

  /** The {@link #culprit} of a rejection that names no member. */
  public static final int NO_CULPRIT = 0;

  private static final MessageType[] TYPES = MessageType.values();

  /**
   * How much of a replica's last free space a {@code STORE} may use. The order of the constants is
   * part of the format.
   */
  public enum Priority {
    NEW_VALUE,
    /** A replica has admitted the value before. */
    ADMITTED,
    /** A read waits for this write-back, which a full disk has rejected once. */
    URGENT
  }

  /**
   * What a {@code FETCH} wants of a large cell. The order of the constants is part of the format.
   */
  public enum Detail {
    DIGEST,
    CELL,
    /** The cell without its value. */
    HEADER
  }

  private static final Rejection[] REJECTIONS = Rejection.values();
  private static final byte[] NONE = {};

  public MessageType type = MessageType.OK;
  public long call;
  public byte[] key = NONE;

  /**
   * A field whose meaning depends on the message type. Each meaning has its own accessor, such as
   * {@link #purgeFloor}.
   */
  private long number;

  private byte[] array = NONE;
  private int offset;
  private int length;

  /** Reads the next message of a batch, and returns false at its end. */
  public boolean read(ByteInput batch) {
    if (batch.remaining() == 0) {
      release();
      return false;
    }
    type = Fields.readEnum(batch, TYPES);
    call = batch.readVarint();
    byte[] keyOrNull = batch.readArray();
    key = keyOrNull == null ? NONE : keyOrNull;
    number = batch.readVarint();
    length = Fields.readLength(batch);
    array = batch.array();
    offset = batch.position();
    batch.skip(length);
    return true;
  }

  /** Releases the batch, which may be large. */
  public void release() {
    array = NONE;
  }

  public boolean hasBody() {
    return length > 0;
  }

  public ByteInput body() {
    return new ByteInput(array, offset, length);
  }

  /** Returns the body as a cell. */
  public Cell cell() {
    return Cell.checked(array, offset, length);
  }

  /** Returns the reason of a {@link MessageType#REJECTED}. */
  public Rejection rejection() {
    return Fields.readEnum(body(), REJECTIONS);
  }

  /** Returns the size of the write that a {@code PROBE} or {@code PREPARE} announces, or 0. */
  public long growthBytes() {
    return number;
  }

  /** Returns what a {@code FETCH} asks for. An unknown number counts as {@link Detail#CELL}. */
  public Detail detail() {
    return number == 0 ? Detail.DIGEST : number == 2 ? Detail.HEADER : Detail.CELL;
  }

  /** Returns the options of a {@code SCAN}. */
  public ScanOptions scanOptions() {
    return ScanOptions.of(number);
  }

  /** Returns whether the response to a {@code SCAN} may have left out tombstones. */
  public boolean lacksTombstones() {
    return number != 0;
  }

  /** Returns the priority of a {@code STORE}. */
  public Priority priority() {
    // The number is the ordinal of the priority. An unknown one counts as ADMITTED.
    return number == 0 ? Priority.NEW_VALUE : number == 2 ? Priority.URGENT : Priority.ADMITTED;
  }

  /** Returns the time at which a {@code COUNT} decides which values have expired. */
  public long clusterMillis() {
    return number;
  }

  /** Returns the layout of the topology in which a replica sends an anti-entropy request. */
  public long layout() {
    return number;
  }

  /** Returns a shard's greatest counter after a {@code PROBE}, or its sealed one in a rejection. */
  public long counter() {
    return number;
  }

  /**
   * Returns the version of the topology by which the sender of a {@code PROPOSE} chose this node.
   */
  public long topologyVersion() {
    return number;
  }

  /** Returns whether the response to a {@code PROPOSE} reports a write. */
  public boolean isApplied() {
    return number != 0;
  }

  /**
   * Returns the id of the member that has caused the rejection of a {@code PROPOSE}, or {@link
   * #NO_CULPRIT}.
   */
  public int culprit() {
    return (int) number;
  }

  /** Returns the purge floor in the response to a {@code FETCH} or {@code PREPARE}. */
  public long purgeFloor() {
    return number;
  }

  /** Returns the number of values in the response to a {@code COUNT}. */
  public long values() {
    return number;
  }

  /** Returns the incarnation that has responded to an anti-entropy request. */
  public long incarnation() {
    return number;
  }

  /** Appends a {@code PROBE}. */
  public static void probe(ByteOutput batch, long call, byte[] key, long growthBytes) {
    write(batch, MessageType.PROBE, call, key, growthBytes);
  }

  /** Appends a {@code FETCH}. */
  @SuppressWarnings("EnumOrdinal") // The order is part of the format.
  public static void fetch(ByteOutput batch, long call, byte[] key, Detail detail) {
    write(batch, MessageType.FETCH, call, key, detail.ordinal());
  }

  /** Appends a {@code STORE}. */
  @SuppressWarnings("EnumOrdinal") // The order is part of the format.
  public static void store(ByteOutput batch, long call, byte[] key, Priority priority, Cell cell) {
    write(batch, MessageType.STORE, call, key, priority.ordinal(), cell);
  }

  /** Appends a {@code WRITE}, which asks a replica to create a sibling. */
  public static void writeSibling(ByteOutput batch, long call, byte[] key, byte[] body) {
    write(batch, MessageType.WRITE, call, key, NO_NUMBER, body);
  }

  /** Appends a {@code COUNT}. */
  public static void count(ByteOutput batch, long call, byte[] prefix, long clusterMillis) {
    write(batch, MessageType.COUNT, call, prefix, clusterMillis);
  }

  /** Appends a message without a body. */
  public static void write(
      ByteOutput batch, MessageType type, long call, byte @Nullable [] key, long number) {
    writeHeader(batch, type, call, key, number);
    batch.writeByte(0); // the length prefix of a null body
  }

  /** Appends a message with a body. */
  public static void write(
      ByteOutput batch,
      MessageType type,
      long call,
      byte @Nullable [] key,
      long number,
      byte[] body) {
    writeHeader(batch, type, call, key, number);
    batch.writeArray(body);
  }

  /** Appends a message whose body is the content of a buffer. */
  public static void write(
      ByteOutput batch,
      MessageType type,
      long call,
      byte @Nullable [] key,
      long number,
      ByteOutput body) {
    writeHeader(batch, type, call, key, number);
    Fields.writeLength(batch, body.size());
    batch.writeBytes(body.array(), 0, body.size());
  }

  /** Appends a message whose body is a cell. */
  public static void write(
      ByteOutput batch,
      MessageType type,
      long call,
      byte @Nullable [] key,
      long number,
      Cell cell) {
    writeHeader(batch, type, call, key, number);
    Fields.writeLength(batch, cell.length);
    batch.writeBytes(cell.array, cell.offset, cell.length);
  }

  /** Appends a rejection. */
  public static void reject(ByteOutput batch, long call, long number, Rejection reason) {
    writeHeader(batch, MessageType.REJECTED, call, null, number);
    Fields.writeLength(batch, Byte.BYTES);
    Fields.writeEnum(batch, reason);
  }

  private static void writeHeader(
      ByteOutput batch, MessageType type, long call, byte @Nullable [] key, long number) {
    Fields.writeEnum(batch, type);
    batch.writeVarint(call);
    batch.writeArray(key);
    batch.writeVarint(number);
  }
}

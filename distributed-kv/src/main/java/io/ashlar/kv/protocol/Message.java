package io.ashlar.kv.protocol;

import io.ashlar.kv.version.Cell;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import org.jspecify.annotations.Nullable;

/**
 * The message at the present position of a batch. The object is reused, and its body is a view of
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

  private static final MessageType[] TYPES = MessageType.values();

  /** The number of a {@code STORE} that a read waits for, and that a full disk has rejected. */
  public static final int URGENT_STORE = 2;

  private static final Rejection[] REJECTIONS = Rejection.values();
  private static final byte[] NONE = {};

  public MessageType type = MessageType.OK;
  public long call;
  public byte[] key = NONE;
  public long number;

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
    byte[] present = batch.readArray();
    key = present == null ? NONE : present;
    number = batch.readVarint();
    length = Math.max(0, batch.readLength());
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

  /** Appends a message without a body. */
  public static void write(
      ByteOutput batch, MessageType type, long call, byte @Nullable [] key, long number) {
    writeHeader(batch, type, call, key, number);
    batch.writeByte(0);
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

  /** Appends a message whose body is a cell. */
  public static void write(
      ByteOutput batch,
      MessageType type,
      long call,
      byte @Nullable [] key,
      long number,
      Cell cell) {
    writeHeader(batch, type, call, key, number);
    batch.writeVarint(cell.length + 1L);
    batch.writeBytes(cell.array, cell.offset, cell.length);
  }

  /** Appends a rejection. */
  public static void reject(ByteOutput batch, long call, long number, Rejection reason) {
    writeHeader(batch, MessageType.REJECTED, call, null, number);
    batch.writeVarint(2);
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

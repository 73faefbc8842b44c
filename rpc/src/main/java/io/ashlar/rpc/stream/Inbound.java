package io.ashlar.rpc.stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Decoder;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.StatusCode;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.wire.ProtocolException;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The receiving end of a stream: the bytes that have arrived, and the credit for further ones.
 *
 * <p>The connection's thread adds bytes, and one consumer at a time takes messages. A message
 * returns its credit when the consumer comes back for the next one. A message that is not complete
 * returns credit only while the consumer is asking for it, so it may be larger than the window.
 */
public final class Inbound {
  /**
   * Frames are joined up to this size, because many tiny arrays would use far more memory than the
   * window allows.
   */
  private static final int SMALL_CHUNK = 256;

  /** A message length is a varint of at most five bytes, with seven bits each. */
  private static final int MAX_LENGTH_BITS = 35;

  private static final byte[] NONE = {};

  /** The call that receives the stream. Called by the consumer. */
  public interface Receiver {
    /** Returns what the consumer gets for a failure after some messages. */
    Throwable exceptionOf(Failure failure, long messages);

    /** The consumer wants no further messages. */
    void onCancelled();

    /** The consumer has met bytes that it cannot accept. */
    void onMalformed(Failure failure);

    /** Returns whether the current thread may wait for a message. */
    boolean mayBlock();
  }

  private final Receiver receiver;
  private final BufferQuota quota;
  private final Runnable wake;
  private final int maxMessageBytes;
  private final StatusCode malformed;

  @GuardedBy("this")
  private final ArrayDeque<ByteInput> chunks = new ArrayDeque<>();

  @GuardedBy("this")
  private Decoder<Object> decoder = in -> null;

  @GuardedBy("this")
  private boolean ended;

  @GuardedBy("this")
  private @Nullable Failure failure;

  /** Whether the buffered messages are dropped. Written with the lock. */
  private volatile boolean aborted;

  private volatile Runnable listener = () -> {};

  /** The bytes that the consumer has finished. Written by the consumer. */
  private final AtomicLong consumed = new AtomicLong();

  /** Written by the connection's thread. */
  private volatile int window = ReceiveWindows.MIN;

  // Confined to the connection's thread.
  private long received;
  private long granted = ReceiveWindows.MIN;
  private long credited;

  // Confined to the consumer.
  private final ByteInput message = new ByteInput(NONE, 0, 0);
  private ByteInput chunk = new ByteInput(NONE, 0, 0);
  private Decoder<Object> chunkDecoder = decoder;
  private @Nullable ByteOutput assembly;

  /** Spares a busy stream one large array for each message, and costs a quiet one no memory. */
  private WeakReference<@Nullable ByteOutput> lastAssembly = new WeakReference<>(null);

  private int chunkBytes;
  private long length;
  private int shift;
  private boolean hasLength;
  private long position;
  private long reported;
  private long count;

  /**
   * Creates an empty stream.
   *
   * @param wake asks the connection's thread to send credit
   * @param malformed the status for a message that cannot be decoded
   */
  Inbound(
      Receiver receiver,
      BufferQuota quota,
      Runnable wake,
      int maxMessageBytes,
      StatusCode malformed) {
    this.receiver = receiver;
    this.quota = quota;
    this.wake = wake;
    this.maxMessageBytes = maxMessageBytes;
    this.malformed = malformed;
  }

  /** Returns the stream as an iterator. */
  public CloseableIterator<Object> asIterator() {
    return new InboundIterator(this);
  }

  void requireCredit(int bytes) throws ProtocolException {
    if (received + bytes > granted) {
      throw new ProtocolException(
          "a stream has sent " + (received + bytes) + " bytes with a credit of " + granted);
    }
  }

  /** Takes over the bytes of a frame. Called by the connection's thread. */
  void add(ByteInput bytes, Decoder<Object> messages) {
    received += bytes.remaining();
    if (aborted || !tryReserve(bytes.remaining())) {
      return;
    }
    synchronized (this) {
      if (ended || bytes.remaining() == 0) {
        return;
      }
      decoder = messages;
      ByteInput last = chunks.peekLast();
      boolean joins = last != null && last.remaining() + bytes.remaining() <= SMALL_CHUNK;
      chunks.add(joins ? joined(chunks.removeLast(), bytes) : bytes);
    }
    listener.run();
  }

  private static ByteInput joined(ByteInput first, ByteInput second) {
    ByteOutput both = new ByteOutput(first.remaining() + second.remaining());
    both.writeBytes(first.array(), first.position(), first.remaining());
    both.writeBytes(second.array(), second.position(), second.remaining());
    return new ByteInput(both.array(), 0, both.size());
  }

  /**
   * Returns the credit to send, or 0. Called by the connection's thread.
   *
   * @param isHeartbeat whether to send credit for any consumed bytes, instead of waiting until a
   *     quarter of the window is consumed
   */
  long takeCredit(ReceiveWindows windows, boolean isHeartbeat) {
    long done = consumed.get();
    if (aborted || done - credited < (isHeartbeat ? 1 : window / 4)) {
      return 0;
    }
    credited = done;
    int next = windows.resize(window, Math.max(granted - done, 0));
    window = next;
    long credit = done + next - granted;
    granted += credit;
    return credit;
  }

  int window() {
    return window;
  }

  /** Returns a number that grows while bytes arrive or are consumed. */
  long progress() {
    return received + consumed.get();
  }

  /** Ends the stream after the messages that have arrived; null is a success. */
  public void end(@Nullable Failure reason) {
    synchronized (this) {
      if (ended) {
        return;
      }
      ended = true;
      failure = reason;
    }
    listener.run();
  }

  /** Ends the stream immediately, and drops the messages that have not been delivered. */
  public void abort(Failure reason) {
    synchronized (this) {
      if (aborted) {
        return;
      }
      aborted = true;
      ended = true;
      failure = failure == null ? reason : failure;
      chunks.clear();
    }
    listener.run();
  }

  /** Aborts the stream for its consumer. */
  void cancel(Failure reason) {
    abort(reason);
    receiver.onCancelled();
  }

  /** Sets the action that runs, in any thread, when bytes arrive or the stream ends. */
  void listen(Runnable action) {
    listener = action;
  }

  boolean mayBlock() {
    return receiver.mayBlock();
  }

  /** Returns the next message, or null if none is complete. */
  @Nullable Object poll() {
    release();
    while (!aborted && (chunk.remaining() > 0 || (hasLength && length == 0) || tryNextChunk())) {
      if (!hasLength) {
        readLength();
      } else if (readBody()) {
        return decode();
      }
    }
    release();
    return null;
  }

  /** Returns the credit for everything that was taken so far. */
  private void release() {
    if (position - reported < window / 4) {
      consumed.lazySet(position);
      return;
    }
    reported = position;
    // This needs the full fence of a volatile write. Waking does nothing if the connection's thread
    // is about to look at this stream anyway, so that thread must then see the new position.
    consumed.set(position);
    wake.run();
  }

  private synchronized boolean tryNextChunk() {
    ByteInput next = chunks.poll();
    if (chunkBytes > 0) {
      quota.release(chunkBytes);
    }
    chunkBytes = next == null ? 0 : next.remaining();
    if (next == null) {
      chunk.reset(NONE, 0, 0);
      message.reset(NONE, 0, 0);
      return false;
    }
    chunk = next;
    chunkDecoder = decoder;
    return true;
  }

  /** Reads one byte of the varint that precedes each message. */
  private void readLength() {
    byte next = chunk.readByte();
    position++;
    length |= (long) (next & 0x7F) << shift;
    shift += 7;
    hasLength = next >= 0;
    if (shift > MAX_LENGTH_BITS || (hasLength && length > maxMessageBytes)) {
      reject(
          StatusCode.OUT_OF_RANGE,
          "has " + length + " bytes, maxMessageBytes of the receiver is " + maxMessageBytes);
    }
  }

  /** Returns whether the message is complete. */
  private boolean readBody() {
    ByteOutput assembled = assembly;
    int taken =
        (int) Math.min(chunk.remaining(), length - (assembled == null ? 0 : assembled.size()));
    int start = chunk.position();
    chunk.skip(taken);
    position += taken;
    if (taken == length) {
      message.reset(chunk.array(), start, taken);
      return true;
    }
    if (assembled == null) {
      if (!tryReserve(length)) {
        return false;
      }
      assembled = newAssembly();
    }
    assembled.writeBytes(chunk.array(), start, taken);
    message.reset(assembled.array(), 0, assembled.size());
    assembly = assembled.size() == length ? null : assembled;
    if (assembly == null) {
      quota.release(length);
    }
    return assembly == null;
  }

  private ByteOutput newAssembly() {
    ByteOutput reused = lastAssembly.get();
    // The quota counts the length, so the buffer may not be much larger.
    if (reused != null && reused.array().length >= length && reused.array().length / 2 < length) {
      reused.clear();
      return reused;
    }
    ByteOutput created = new ByteOutput((int) length);
    lastAssembly = new WeakReference<>(created);
    return created;
  }

  private @Nullable Object decode() {
    length = 0;
    shift = 0;
    hasLength = false;
    try {
      Object value = Objects.requireNonNull(chunkDecoder.read(message), "it is null");
      count++;
      return value;
    } catch (Throwable e) { // also an error thrown by the code of a type
      reject(malformed, "cannot be decoded: " + e.getMessage());
      return null;
    } finally {
      message.reset(NONE, 0, 0);
    }
  }

  /** Fails the stream if there is no memory. */
  private boolean tryReserve(long bytes) {
    if (quota.tryReserve(bytes)) {
      return true;
    }
    abort(Failure.OVER_BUDGET);
    receiver.onMalformed(Failure.OVER_BUDGET);
    return false;
  }

  private void reject(StatusCode code, String problem) {
    // Truncate the text and drop the cause: either may hold the whole message, in memory that no
    // budget counts.
    Failure reason = Failure.of(code, "message " + (count + 1) + " " + problem, null).asSent();
    abort(reason);
    receiver.onMalformed(reason);
  }

  /** Returns whether nothing is left for the consumer but the {@link #outcome}. */
  synchronized boolean isExhausted() {
    return aborted || (ended && chunk.remaining() == 0 && chunks.isEmpty());
  }

  /** Returns why an exhausted stream has failed, or null if it is complete. */
  @Nullable Throwable outcome() {
    Failure reason;
    synchronized (this) {
      reason = failure;
    }
    if (reason == null && shift > 0) {
      reason = Failure.of(malformed, "the stream ends within a message", null);
    }
    return reason == null ? null : receiver.exceptionOf(reason, count);
  }
}

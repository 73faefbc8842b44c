package io.ashlar.rpc.wire;

import io.ashlar.network.Connection;
import io.ashlar.network.ConnectionHandler;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.rpc.StatusCode;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jctools.queues.atomic.unpadded.MpscUnboundedAtomicUnpaddedArrayQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the protocol that is the same on both sides.
 *
 * <p><b>Batches.</b> Any thread adds messages to a queue. The connection's thread takes all of them
 * in one iteration, writes them one after the other and flushes once. So the cost of waking the
 * thread and of the system call is divided by the number of messages, which grows with the load. An
 * iteration is scheduled only if none is due: the flag {@code scheduled} is also set while frames
 * are being read, because each read batch ends with an iteration. A response that a callback
 * produces then costs no wake-up at all.
 *
 * <p><b>Priorities.</b> Long messages are divided into frames of 64 KiB. Short messages go first,
 * then the frames of long ones in rotation, then those of streams. So a call of 32 bytes does not
 * wait for a hundred megabytes.
 *
 * <p><b>Time.</b> The ticker is read once in each iteration and each read batch.
 *
 * @param <T> the type of the queued messages
 */
public abstract class FramedConnection<T>
    implements ConnectionHandler, FrameReader.Sink, StreamCarrier {
  private static final Logger LOG = LoggerFactory.getLogger(FramedConnection.class);
  private static final int QUEUE_CHUNK_SIZE = 64;

  /** The limit on long messages in flight, which bounds the receiver's reassembly buffers. */
  protected static final int MAX_LONG_MESSAGES = 4;

  private static final byte[] NO_HEADER = new byte[FrameLayout.HEADER_SIZE];
  private static final byte[] EMPTY = {};
  private static final VarHandle SCHEDULED;

  static {
    try {
      SCHEDULED =
          MethodHandles.lookup().findVarHandle(FramedConnection.class, "scheduled", boolean.class);
    } catch (ReflectiveOperationException e) {
      throw new ExceptionInInitializerError(e);
    }
  }

  /** The rest of a long message. */
  private static final class Fragments {
    final int codec;
    final int stream;
    final byte[] message;
    final int length;
    int position;

    Fragments(int codec, int stream, byte[] message, int length, int position) {
      this.codec = codec;
      this.stream = stream;
      this.message = message;
      this.length = length;
      this.position = position;
    }
  }

  protected final Connection connection;
  protected final LongSupplier ticker;
  protected final Preface own;

  private final MpscUnboundedAtomicUnpaddedArrayQueue<T> queue =
      new MpscUnboundedAtomicUnpaddedArrayQueue<>(QUEUE_CHUNK_SIZE);
  private final Queue<FrameSource> sources = new ConcurrentLinkedQueue<>();
  private final Runnable iteration = this::iterateNow;

  /** Whether an iteration is due, so that a thread that adds a message need not ask for one. */
  @SuppressWarnings("unused") // accessed through SCHEDULED
  private volatile boolean scheduled;

  // The following are confined to the connection's thread.
  private final FrameReader reader;
  private ByteOutput head = new ByteOutput(64);
  private final ByteOutput trailer = new ByteOutput(FrameLayout.CHECKSUM_SIZE);
  private final CRC32C checksum = new CRC32C();
  private final ArrayDeque<Fragments> fragments = new ArrayDeque<>();

  /** Long messages that wait until others are sent. */
  private final ArrayDeque<T> postponed = new ArrayDeque<>();

  /** The messages whose last pieces have not arrived. */
  protected final StreamTable<LongMessage> partials = new StreamTable<>();

  /** The bytes written since the connection was last writable, excluding stream messages. */
  private long backlog;

  /** When the connection last became writable again. */
  protected long lastWritableNanos;

  private boolean checksums;
  private boolean reading;
  private boolean iterating;
  private boolean needsAnotherPass;
  private boolean ended;

  /** The time at the beginning of the iteration or of the read batch. */
  protected long now;

  /** The preface of the other side, once it has arrived. */
  protected @Nullable Preface peer;

  protected FramedConnection(
      Connection connection, LongSupplier ticker, Preface own, boolean checksums) {
    this.connection = connection;
    this.ticker = ticker;
    this.own = own;
    this.reader = new FrameReader();
    this.checksums = checksums;
    this.now = ticker.getAsLong();
    this.lastWritableNanos = now;
  }

  /** Sends what can be sent now of the {@linkplain #poll queued} messages. */
  protected abstract void transmitQueued();

  /** Writes the frames of a message. */
  protected abstract void transmit(T message);

  /** Called when everything is sent that can be sent now. */
  protected void afterIteration() {}

  /** Called after each further piece of a long message was written. */
  protected void afterFragment(int stream, int unsentBytes) {}

  /** Called after the frames of each read. */
  protected void afterRead() {}

  /** Returns whether the connection can be closed as soon as everything is sent. */
  protected boolean isFinished() {
    return false;
  }

  /** Responds to the preface of the other side, whatever its version. */
  protected abstract void replyToPreface();

  /** The other side has sent its preface, and both have a version in common. */
  protected abstract void onPreface();

  /**
   * The connection has ended. Called in its thread, and called again if messages are queued
   * afterwards.
   */
  protected abstract void onEnd(@Nullable IOException cause);

  /** Adds a message to be sent. Called by any thread. */
  public final void enqueue(T message) {
    queue.offer(message);
    if (!requestIteration()) {
      onRejected(message);
    }
  }

  @Override
  public final void schedule(FrameSource source) {
    sources.add(source);
    requestIteration();
  }

  /** Returns false if the transport was closed, and with it the connection's thread. */
  private boolean requestIteration() {
    VarHandle.fullFence(); // the message must be visible to an iteration that resets the flag now
    if (!scheduled && SCHEDULED.compareAndSet(this, false, true)) {
      try {
        connection.executor().execute(iteration);
      } catch (RejectedExecutionException e) {
        scheduled = false;
        return false;
      }
    }
    return true;
  }

  @Override
  public final ScheduledExecutorService executor() {
    return connection.executor();
  }

  /**
   * Handles a message that cannot be sent because the transport is closed. Called by the thread
   * that has added the message.
   */
  protected abstract void onRejected(T message);

  protected final @Nullable T poll() {
    return queue.poll();
  }

  public final boolean hasEnded() {
    return ended;
  }

  /** Runs a task in the connection's thread, unless the transport is closed. */
  protected final void runInThread(Runnable task) {
    try {
      connection.executor().execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("the transport of {} is closed", connection);
    }
  }

  private void iterateNow() {
    now = ticker.getAsLong();
    iterate();
  }

  /** Sends what is queued. A transport may report within a flush that it is writable again. */
  protected final void iterate() {
    scheduled = false;
    if (ended) {
      sources.clear();
      onEnd(null);
      return;
    }
    if (iterating) {
      needsAnotherPass = true;
      return;
    }
    iterating = true;
    try {
      do {
        needsAnotherPass = false;
        transmitQueued();
        transmitFragments();
        transmitStreams();
        if (isFinished() && fragments.isEmpty() && postponed.isEmpty()) {
          connection.close();
        } else {
          connection.flush();
        }
      } while (needsAnotherPass);
      afterIteration();
    } finally {
      iterating = false;
    }
  }

  private void transmitFragments() {
    while (!fragments.isEmpty() && connection.isWritable()) {
      Fragments next = fragments.remove();
      int length = Math.min(FrameLayout.FRAGMENT, next.length - next.position);
      boolean last = next.position + length == next.length;
      beginFrame();
      writeFrame(
          FrameLayout.DATA,
          last ? 0 : FrameLayout.MORE,
          next.codec,
          next.stream,
          next.message,
          next.position,
          length);
      next.position += length;
      if (!last) {
        fragments.add(next);
      }
      afterFragment(next.stream, next.length - next.position);
      admitPostponed();
    }
    admitPostponed();
  }

  private void transmitStreams() {
    while (!sources.isEmpty() && connection.isWritable()) {
      sources.remove().transmit();
    }
  }

  /**
   * Returns whether the other side reads too slowly for the messages that it has asked for. Streams
   * do not count: they are written only while the connection is writable, so they cannot pile up.
   */
  protected final boolean isBackedUp() {
    return !connection.isWritable()
        && (backlog > FrameLayout.FRAGMENT / 4 || !queue.isEmpty() || !fragments.isEmpty());
  }

  /** Restarts the count of unread bytes if the other side is keeping up. */
  protected final void resetBacklogIfWritable() {
    if (connection.isWritable()) {
      backlog = 0;
    }
  }

  private void admitPostponed() {
    while (fragments.size() < MAX_LONG_MESSAGES && !postponed.isEmpty()) {
      transmit(postponed.remove());
    }
  }

  /**
   * Postpones a long message if too many others are being sent, and returns whether it did. A
   * postponed message is passed to {@link #transmit} again later.
   */
  protected final boolean maybePostpone(T message, int length) {
    if (length <= FrameLayout.FRAGMENT / 2 || fragments.size() < MAX_LONG_MESSAGES) {
      return false;
    }
    postponed.add(message);
    return true;
  }

  /** Returns how many messages wait for other long ones. */
  protected final int countPostponed() {
    return postponed.size();
  }

  /** Returns whether further pieces of a message are waiting to be written. */
  protected final boolean hasFragments(int stream) {
    return !fragments.isEmpty() && fragments.stream().anyMatch(rest -> rest.stream == stream);
  }

  /** Stops receiving a message. */
  protected final void dropPartial(int stream) {
    partials.remove(stream);
    reader.forget(stream);
  }

  /** Returns the memory of the large frame that is arriving. */
  protected final int incompleteFrameBytes() {
    return reader.bufferedBytes();
  }

  /** Stops sending a message. */
  protected final void dropFragments(int stream) {
    fragments.removeIf(rest -> rest.stream == stream);
  }

  /** Returns the rest of a frame's body in an array that outlives the read. */
  protected final ByteInput keep(ByteInput body) {
    return reader.keep(body);
  }

  /** Begins to receive a long message. */
  protected final LongMessage beginLong(int stream, ByteInput first) throws ProtocolException {
    long size = (long) first.remaining() + reader.announcedBytes();
    if (reader.announcedBytes() < 0) {
      throw new ProtocolException("a long message does not announce its size");
    } else if (size > own.maxMessageBytes()) {
      throw new ProtocolException("a message has more than " + own.maxMessageBytes() + " bytes");
    } else if (partials.size() >= MAX_LONG_MESSAGES) {
      throw new ProtocolException("more than " + MAX_LONG_MESSAGES + " long messages at a time");
    }
    LongMessage message = new LongMessage(keep(first), (int) size);
    partials.put(stream, message);
    return message;
  }

  @Override
  public final @Nullable LongMessage unfinished(int stream) {
    return partials.get(stream);
  }

  @Override
  public final @Nullable ByteBuffer readTarget() {
    return reader.target();
  }

  /** Returns whether frames are being read: what is written now is flushed soon. */
  protected final boolean isInBatch() {
    return reading;
  }

  /** Starts a frame, and returns the buffer for the fields that precede its message. */
  public final ByteOutput beginFrame() {
    if (head.array().length > FrameLayout.FRAGMENT) {
      head = new ByteOutput(64); // a long response was written here
    }
    head.clear();
    head.writeBytes(NO_HEADER, 0, NO_HEADER.length);
    return head;
  }

  /** Writes a frame without a message of its own. */
  public final void endFrame(int type, int flags, int stream) {
    writeFrame(type, flags, 0, stream, EMPTY, 0, 0);
  }

  /** Writes a frame whose message is already in the buffer that {@link #beginFrame} returned. */
  protected final void endFrame(int type, int flags, int codec, int stream) {
    writeFrame(type, flags, codec, stream, EMPTY, 0, 0);
  }

  /** Writes a message, or its beginning if it is long. */
  protected final void endFrame(
      int type, int flags, int codec, int stream, byte[] message, int length) {
    int capacity = FrameLayout.FRAGMENT - (head.size() - FrameLayout.HEADER_SIZE);
    if (length <= capacity) {
      writeFrame(type, flags, codec, stream, message, 0, length);
      return;
    }
    int first = capacity - Integer.BYTES;
    prepend(length - first);
    writeFrame(
        type, flags | FrameLayout.MORE | FrameLayout.SIZED, codec, stream, message, 0, first);
    fragments.add(new Fragments(codec, stream, message, length, first));
  }

  /** Inserts a number at the beginning of the body. */
  private void prepend(int number) {
    int length = head.size() - FrameLayout.HEADER_SIZE;
    head.writeInt(0);
    byte[] bytes = head.array();
    System.arraycopy(
        bytes, FrameLayout.HEADER_SIZE, bytes, FrameLayout.HEADER_SIZE + Integer.BYTES, length);
    ByteBuffer.wrap(bytes).putInt(FrameLayout.HEADER_SIZE, number);
  }

  @Override
  public final void writeCredit(int stream, long bytes) {
    beginFrame().writeVarint(bytes);
    endFrame(FrameLayout.CREDIT, 0, stream);
  }

  @Override
  public final void writeMessages(int stream, ByteInput bytes) {
    beginFrame();
    writeFrame(
        FrameLayout.MESSAGES, 0, 0, stream, bytes.array(), bytes.position(), bytes.remaining());
  }

  private void writeFrame(
      int type, int flags, int codec, int stream, byte[] message, int offset, int length) {
    byte[] first = head.array();
    int size = head.size();
    int body = size - FrameLayout.HEADER_SIZE + length;
    if (type != FrameLayout.MESSAGES) {
      backlog += size + length;
    }
    if (!checksums) {
      FrameLayout.writeHeader(first, body, type, flags, codec, stream);
      connection.write(first, 0, size);
      if (length > 0) {
        connection.write(message, offset, length);
      }
      return;
    }
    FrameLayout.writeHeader(
        first, body + FrameLayout.CHECKSUM_SIZE, type, flags | FrameLayout.CHECKSUM, codec, stream);
    checksum.reset();
    checksum.update(first, 0, size);
    checksum.update(message, offset, length);
    trailer.clear();
    trailer.writeInt((int) checksum.getValue());
    connection.write(first, 0, size);
    connection.write(message, offset, length);
    connection.write(trailer.array(), 0, trailer.size());
  }

  protected final void sendPreface() {
    byte[] bytes = own.encode();
    connection.write(bytes, 0, bytes.length);
    connection.flush();
  }

  /** Ends the connection after telling the other side why. */
  protected void goAway(StatusCode code, String reason) {
    writeGoAway(lastReceivedStream(), code, reason);
    connection.close();
  }

  /** Returns the last call of the other side that may have been executed. */
  protected abstract int lastReceivedStream();

  protected final void writeGoAway(int lastStream, StatusCode code, String reason) {
    ByteOutput out = beginFrame();
    out.writeInt(lastStream);
    out.writeByte(StatusCodes.numberOf(code));
    out.writeText(reason);
    endFrame(FrameLayout.GOAWAY, 0, 0);
  }

  @Override
  public void onRead(ByteBuffer bytes) {
    scheduled = true; // until the end of the batch
    reading = true;
    now = ticker.getAsLong();
    try {
      if (peer != null || readPreface(bytes)) {
        reader.read(bytes, this);
      }
    } catch (ProtocolException | CodecException e) {
      String reason = String.valueOf(e.getMessage());
      logProtocolError(reason);
      goAway(StatusCode.INVALID_ARGUMENT, reason);
    } finally {
      afterRead();
    }
    if (!connection.isOpen()) {
      runInThread(iteration); // A closed connection does not get onReadComplete.
    }
  }

  /** Logs why this side closes the connection. */
  protected void logProtocolError(String reason) {
    LOG.info("closing the connection with {}: {}", connection.remoteAddress(), reason);
  }

  private boolean readPreface(ByteBuffer bytes) throws ProtocolException {

    Preface received = Preface.read(bytes, own);
    if (received == null) {
      return false;
    }
    peer = received;
    replyToPreface();
    if (!own.isCompatibleWith(received)) {
      throw new ProtocolException(
          "no common version: "
              + connection.remoteAddress()
              + " speaks "
              + received.oldest()
              + " to "
              + received.newest()
              + ", this side "
              + own.oldest()
              + " to "
              + own.newest());
    }
    onPreface();
    return true;
  }

  @Override
  public boolean isReading() {
    return connection.isOpen();
  }

  /** Handles the frames that are the same on both sides, and unknown frames. */
  protected final void onCommonFrame(int type, int flags, ByteInput body) throws ProtocolException {
    if (type == FrameLayout.PING) {
      onPing(body);
    } else if (type != FrameLayout.PONG && (flags & FrameLayout.IGNORABLE) == 0) {
      throw new ProtocolException("type=" + type + ", unknown or not allowed here");
    }
  }

  protected abstract void onPing(ByteInput body) throws ProtocolException;

  /** Adds checksums as soon as the other side does. */
  protected final void noteChecksum(int flags) {
    checksums |= (flags & FrameLayout.CHECKSUM) != 0;
  }

  @Override
  public final void onReadComplete() {
    reading = false;
    iterate();
  }

  @Override
  public final void onWritable() {
    now = ticker.getAsLong();
    lastWritableNanos = now;
    backlog = 0;
    iterate();
  }

  @Override
  public final void onClosed(@Nullable IOException cause) {
    ended = true;
    scheduled = false;
    for (T message = postponed.poll(); message != null; message = postponed.poll()) {
      queue.offer(message);
    }
    onEnd(cause);
    fragments.clear();
  }
}

package io.ashlar.rpc.stream;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.codec.Format;
import io.ashlar.rpc.CloseableIterator;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.call.Failure;
import io.ashlar.rpc.wire.FrameLayout;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sending end of a stream: advances the application's iterator, and buffers its encoded
 * messages for the connection's thread.
 *
 * <p>The iterator is advanced only while credit is left, so a stalled receiver costs the sender at
 * most one message and no thread. The task that has set {@code pumping} owns the iterator, and
 * closes it at the end or after a cancellation. It is therefore closed exactly once, and never
 * while it is being advanced. Thread-safe.
 *
 * <p>A message that does not fit the quota fails its stream, unless it is a pushed event. Such an
 * event is kept unencoded, because many streams share it, until the quota has reserved its memory.
 */
public final class Outbound {
  private static final Logger LOG = LoggerFactory.getLogger(Outbound.class);

  /** Two frames: one is filled while the connection's thread writes the other. */
  private static final int MAX_UNSENT = 2 * FrameLayout.FRAGMENT;

  /** After this many messages, a task lets others use its thread. */
  private static final int MESSAGES_PER_TASK = 1_024;

  /** A larger scratch buffer is not kept between messages, so that a quiet stream is small. */
  private static final int MAX_SCRATCH = 4 << 10;

  /** Each message is encoded behind this many free bytes, which can then take its length. */
  private static final int MAX_LENGTH_BYTES = 5;

  private static final byte[] NO_LENGTH = new byte[MAX_LENGTH_BYTES];

  private final Format<Object> format;
  private final BufferQuota quota;
  private final Executor executor;
  private final Runnable wake;
  private final Consumer<@Nullable Throwable> onEnd;

  // Confined to the owner of the iterator.
  private @Nullable CloseableIterator<?> source;
  private @Nullable ByteOutput scratch;
  private int lastSize;
  private final ByteOutput prefix = new ByteOutput(MAX_LENGTH_BYTES);

  /** The memory that the quota has reserved for the event that is being appended again. */
  private long prepaidBytes;

  /** Set by the owner of the iterator. */
  @GuardedBy("this")
  private @Nullable DeferredEvent deferred;

  /** A pushed event that waits for memory. */
  private final class DeferredEvent implements BufferQuota.Waiter {
    final Object event;
    final long bytes;

    /** Null until the quota has decided. */
    volatile @Nullable Boolean isReserved;

    DeferredEvent(Object event, long bytes) {
      this.event = event;
      this.bytes = bytes;
    }

    /** Leaves the work to the connection's thread, because the caller may hold another lock. */
    @Override
    public void onDecided(boolean reserved) {
      isReserved = reserved;
      wake.run();
    }
  }

  /** The source if it is a push stream, which is advanced only when it need not wait. */
  @GuardedBy("this")
  private @Nullable PushQueue<?> pushed;

  // The three counters are positions in the stream's bytes.
  @GuardedBy("this")
  private long granted;

  @GuardedBy("this")
  private long encoded;

  @GuardedBy("this")
  private long sent;

  @GuardedBy("this")
  private @Nullable ByteOutput filling;

  /** The number of unused bytes at the beginning of {@link #filling}. */
  @GuardedBy("this")
  private int fillingStart;

  @GuardedBy("this")
  private @Nullable ByteInput sending;

  @GuardedBy("this")
  private int lastBatchSize;

  /** Initially set on behalf of {@link #start}. */
  @GuardedBy("this")
  private boolean pumping = true;

  @GuardedBy("this")
  private boolean terminated;

  @GuardedBy("this")
  private @Nullable Throwable failure;

  @GuardedBy("this")
  private boolean cancelled;

  @GuardedBy("this")
  private boolean reported;

  /**
   * Creates a stream without credit.
   *
   * @param executor runs the code of the source
   * @param wake asks the connection's thread to {@link #poll}
   * @param onEnd called once after {@link #start}: by the connection's thread when all messages are
   *     written, with null or the source's failure; or by any thread after a cancellation, as soon
   *     as no code of the source is running
   */
  Outbound(
      Format<Object> format,
      BufferQuota quota,
      Executor executor,
      Runnable wake,
      Consumer<@Nullable Throwable> onEnd) {
    this.format = format;
    this.executor = executor;
    this.quota = quota;
    this.wake = wake;
    this.onEnd = onEnd;
  }

  /**
   * Takes over an iterator, even if the stream is cancelled already. The stream fails if it is
   * null.
   */
  public void start(@Nullable CloseableIterator<?> iterator) {
    if (iterator == null) {
      finish(new IllegalArgumentException("the stream is null"));
      return;
    }
    PushQueue<?> queue = iterator instanceof PushQueue<?> own ? own : null;
    if (queue != null && !queue.tryConsume(this::resume)) {
      finish(new IllegalArgumentException("the PushStream is in use; each call needs a new one"));
      return;
    }
    source = iterator;
    if (queue != null) {
      quota.markSubscription();
    }
    synchronized (this) {
      pushed = queue;
      pumping = false;
    }
    resume();
  }

  /** Returns whether the iterator must be advanced or closed. */
  @GuardedBy("this")
  private boolean hasWork() {
    if (deferred != null) {
      return cancelled || deferred.isReserved != null;
    }
    return cancelled
        || (encoded < granted
            && encoded - sent < MAX_UNSENT
            && (pushed == null || pushed.isReady()));
  }

  /** Starts a task for the iterator, unless one is running or there is nothing to do. */
  private void resume() {
    synchronized (this) {
      if (pumping || !hasWork()) {
        return;
      }
      pumping = true;
    }
    schedulePump();
  }

  private void schedulePump() {
    try {
      executor.execute(this::pump);
    } catch (RejectedExecutionException e) {
      finish(e); // An iterator that is never closed is worse than the wrong thread.
    }
  }

  private void pump() {
    CloseableIterator<?> iterator = Objects.requireNonNull(source);
    for (int i = 0; i < MESSAGES_PER_TASK; i++) {
      boolean isWanted;
      DeferredEvent due;
      synchronized (this) {
        if (!hasWork()) {
          pumping = false;
          return;
        }
        isWanted = !cancelled;
        due = deferred;
        deferred = null;
      }
      Throwable thrown = null;
      try {
        if (isWanted && due != null) {
          sendAgain(due);
          continue;
        } else if (isWanted && iterator.hasNext()) {
          send(Objects.requireNonNull(iterator.next(), "a message of a stream is null"));
          continue;
        }
      } catch (Throwable e) {
        thrown = e;
      }
      finish(thrown);
      return;
    }
    schedulePump();
  }

  private void send(Object message) {
    long missingBytes = append(encode(message));
    if (prepaidBytes > 0) {
      quota.release(prepaidBytes);
      prepaidBytes = 0;
    }
    if (missingBytes == 0) {
      return;
    }
    if (!(source instanceof PushQueue)) {
      throw overBudget();
    }
    DeferredEvent event = new DeferredEvent(message, missingBytes);
    synchronized (this) {
      deferred = event;
    }
    quota.awaitMemory(missingBytes, event);
  }

  private void sendAgain(DeferredEvent due) {
    if (!Boolean.TRUE.equals(due.isReserved)) {
      throw overBudget();
    }
    prepaidBytes = due.bytes;
    send(due.event);
  }

  private static RpcException overBudget() {
    return new RpcException(Failure.OVER_BUDGET.code(), Failure.OVER_BUDGET.message());
  }

  private ByteOutput encode(Object message) {
    // Messages of one stream tend to have similar sizes, so allocate the previous size plus a small
    // margin. Growing the buffer would copy the message again.
    ByteOutput out = scratch != null ? scratch : new ByteOutput(lastSize + lastSize / 64 + 64);
    scratch = null;
    out.clear();
    out.writeBytes(NO_LENGTH, 0, MAX_LENGTH_BYTES);
    format.write(message, out);
    lastSize = out.size();
    scratch = out.array().length <= MAX_SCRATCH ? out : null;
    return out;
  }

  /** Returns the size of the array that the batch needs for some more bytes. */
  @GuardedBy("this")
  private int capacityFor(int more) {
    int capacity = filling == null ? 0 : filling.array().length;
    int needed = more + (filling == null ? 0 : filling.size());
    return needed <= capacity ? capacity : Math.max(needed, Math.max(2 * capacity, lastBatchSize));
  }

  /** Returns the batch that is being filled, with an array of the given size. */
  @GuardedBy("this")
  private ByteOutput batchWithCapacity(int capacity) {
    ByteOutput old = filling;
    if (old != null && old.array().length == capacity) {
      return old;
    }
    ByteOutput batch = new ByteOutput(capacity);
    if (old != null) {
      batch.writeBytes(old.array(), 0, old.size());
    }
    return batch;
  }

  @GuardedBy("this")
  private boolean tryReserve(int bytes) {
    long unpaid = bytes - prepaidBytes;
    if (unpaid > 0
        && !(pushed == null ? quota.tryReserve(unpaid) : quota.tryReserveForEvent(unpaid))) {
      return false;
    }
    prepaidBytes = Math.max(0, -unpaid);
    return true;
  }

  /** Puts the length directly before an encoded message, and returns where that length begins. */
  private int prependLength(ByteOutput message) {
    prefix.clear();
    prefix.writeVarint(message.size() - MAX_LENGTH_BYTES);
    int start = MAX_LENGTH_BYTES - prefix.size();
    System.arraycopy(prefix.array(), 0, message.array(), start, prefix.size());
    return start;
  }

  /**
   * Buffers a message and returns 0, or returns the memory that it needs and cannot get. The whole
   * array of a batch counts against the quota.
   */
  private long append(ByteOutput message) {
    int start = prependLength(message);
    int size = message.size() - start;
    boolean wasEmpty;
    synchronized (this) {
      if (cancelled) {
        return 0;
      }
      wasEmpty = filling == null;
      // A large message is a batch of its own, without a copy.
      boolean isOwnBatch =
          wasEmpty && size >= FrameLayout.FRAGMENT && message.array().length - size <= size / 8;
      int capacity = isOwnBatch ? message.array().length : capacityFor(size);
      int growth = capacity - (filling == null ? 0 : filling.array().length);
      if (!tryReserve(growth)) {
        return growth;
      }
      if (isOwnBatch) {
        filling = message;
        fillingStart = start;
      } else {
        filling = batchWithCapacity(capacity);
        filling.writeBytes(message.array(), start, size);
      }
      encoded += size;
    }
    if (wasEmpty) {
      wake.run();
    }
    return 0;
  }

  /**
   * Closes the iterator, and ends the stream after the buffered messages. It leaves {@code pumping}
   * set, so that no further task starts.
   */
  private void finish(@Nullable Throwable thrown) {
    try {
      if (source != null) {
        source.close();
      }
    } catch (Throwable e) {
      LOG.error("cannot close the iterator of a stream", e);
    }
    source = null;
    synchronized (this) {
      terminated = true;
      failure = thrown;
    }
    wake.run();
    reportCancellation();
  }

  /** Drops the buffered messages and closes the iterator. Called by any thread. */
  public void cancel() {
    synchronized (this) {
      cancelled = true;
      filling = null;
      sending = null;
    }
    resume();
    reportCancellation();
  }

  private void reportCancellation() {
    synchronized (this) {
      if (!cancelled || !terminated || reported) {
        return;
      }
      reported = true;
    }
    onEnd.accept(new CancellationException("the stream was cancelled"));
  }

  /** Adds credit. Called by the connection's thread. */
  void grant(long bytes) {
    synchronized (this) {
      granted += bytes;
    }
    resume();
  }

  /** Returns the bytes of the next frame, or null. Called by the connection's thread. */
  @SuppressWarnings("GuardedBy") // take runs the function under the lock
  @Nullable ByteInput poll() {
    return take(
        available -> (int) Math.min(Math.min(available, FrameLayout.FRAGMENT), granted - sent));
  }

  /**
   * Returns all buffered messages if any credit is left, or null. Called by the connection's
   * thread.
   */
  @Nullable ByteInput pollWholeMessages() {
    return take(available -> available);
  }

  private @Nullable ByteInput take(IntUnaryOperator pieceLength) {
    ByteInput piece = null;
    synchronized (this) {
      ByteInput batch = sending;
      if (batch == null && filling != null) {
        batch = new ByteInput(filling.array(), fillingStart, filling.size() - fillingStart);
        fillingStart = 0;
        lastBatchSize = Math.min(filling.size(), MAX_UNSENT);
        filling = null;
        sending = batch;
      }
      if (batch != null && sent < granted) {
        piece = cut(batch, pieceLength.applyAsInt(batch.remaining()));
      } else if (deferred == null) {
        return null;
      }
    }
    resume();
    return piece;
  }

  @GuardedBy("this")
  private ByteInput cut(ByteInput batch, int length) {
    ByteInput piece = new ByteInput(batch.array(), batch.position(), length);
    batch.skip(length);
    sent += length;
    sending = batch.remaining() > 0 ? batch : null;
    if (sending == null) {
      quota.release(batch.array().length);
    } else if (sent % FrameLayout.FRAGMENT < length) {
      quota.release(0); // Each fragment's worth is progress, so a slow link is not a stalled one.
    }
    return piece;
  }

  /** Reports the end if all messages are written. Called by the connection's thread. */
  void endIfDrained() {
    Throwable outcome;
    synchronized (this) {
      if (!terminated || cancelled || sent < encoded || reported) {
        return;
      }
      reported = true;
      outcome = failure;
    }
    onEnd.accept(outcome);
  }
}

package io.ashlar.raft.map;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.raft.RaftException;
import io.ashlar.raft.client.Caller;
import io.ashlar.raft.wire.Fields;
import io.ashlar.resilience.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delivers changes to the keys with a given prefix, in order and without gaps, even across
 * elections and reconnections.
 *
 * <p>A watch buffers about 1 MiB, and members keep the last 16 MiB of all changes, counting old and
 * new values. A watch that falls further behind than that fails with a {@link
 * WatchLaggedException}. The watch of a client outside the group also fails in that way if one
 * revision changes about 1 MB. Thread-safe.
 */
public final class Watch implements AutoCloseable {
  private static final int MAX_QUEUED_BYTES = 1 << 20;
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Caller caller;
  private final String prefix;
  private final int generation;
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

  @GuardedBy("this")
  private final List<WatchEvent> queue = new ArrayList<>();

  @GuardedBy("this")
  private long queuedBytes;

  @GuardedBy("this")
  private long cursor;

  @GuardedBy("this")
  private boolean isPolling;

  @GuardedBy("this")
  private @Nullable RuntimeException terminalFailure;

  /** Completed when changes are queued or the watch has ended. */
  @GuardedBy("this")
  private CompletableFuture<Boolean> signal = new CompletableFuture<>();

  Watch(Caller caller, String prefix, long afterRevision) {
    this.caller = caller;
    this.prefix = prefix;
    this.generation = caller.generation();
    this.cursor = afterRevision;
  }

  CompletableFuture<Boolean> closed() {
    return closed;
  }

  /** Requests further changes while the queue has capacity. */
  void poll() {
    byte[] query;
    synchronized (this) {
      if (isPolling || terminalFailure != null || queuedBytes >= MAX_QUEUED_BYTES) {
        return;
      }
      isPolling = true;
      query = MapFormat.encode(MapFormat.Query.WATCH, prefix, cursor, caller.settings().maxBytes());
    }
    Object _ = caller.poll(query).whenComplete(this::onReply);
  }

  private void onReply(byte @Nullable [] reply, @Nullable Throwable failure) {
    CompletableFuture<Boolean> ready;
    synchronized (this) {
      isPolling = false;
      if (generation != caller.generation() && terminalFailure == null) {
        terminalFailure =
            new WatchLaggedException(
                "the group was bootstrapped again: list \"" + prefix + "\" again");
      } else if (reply != null && terminalFailure == null) {
        decode(Fields.input(reply));
      } else if (failure instanceof IllegalArgumentException
          || failure instanceof IllegalStateException
          || (failure instanceof RaftException && caller.conflict().isPresent())) {
        terminalFailure = (RuntimeException) failure;
      }
      ready = queue.isEmpty() && terminalFailure == null ? null : signal;
    }
    if (ready != null) {
      ready.complete(true);
    }
    caller.schedule(this::poll, failure == null ? 0 : RETRY_NANOS);
  }

  @GuardedBy("this")
  private void decode(ByteInput in) {
    int status = in.readByte();
    if (status != ChangeHistory.CHANGES) {
      terminalFailure =
          new WatchLaggedException(
              "the changes of \""
                  + prefix
                  + "\" after revision "
                  + cursor
                  + switch (status) {
                    case ChangeHistory.LAGGED -> " are no longer known";
                    case ChangeHistory.FUTURE ->
                        " cannot be watched, because the map has not reached that revision";
                    default -> " are too large for one response";
                  }
                  + ": list it again");
      return;
    }
    cursor = in.readVarint();
    for (WatchEvent event :
        Fields.readAll(in, () -> new WatchEvent(KeyValue.read(in), in.readByte() != 0))) {
      queue.add(event);
      queuedBytes += event.entry().size();
    }
  }

  private synchronized CompletableFuture<Boolean> signal() {
    return signal;
  }

  private List<WatchEvent> take(BooleanSupplier tryClaim) {
    List<WatchEvent> events;
    synchronized (this) {
      if (queue.isEmpty() && terminalFailure != null) {
        throw terminalFailure;
      }
      if (!queue.isEmpty() && !tryClaim.getAsBoolean()) {
        return List.of(); // A caller that has given up leaves the changes to the next call.
      }
      events = List.copyOf(queue);
      queue.clear();
      queuedBytes = 0;
      if (terminalFailure == null && signal.isDone()) {
        signal = new CompletableFuture<>();
      }
    }
    poll();
    return events;
  }

  /**
   * Waits for changes. The changes of one transaction are never split.
   *
   * @param maxWait the longest wait; a shorter {@link Deadline} takes precedence
   * @return all queued changes, oldest first; empty if the wait timed out
   * @throws WatchLaggedException if changes were missed
   * @throws IllegalStateException if this watch or its client is closed
   */
  @SuppressWarnings("FutureReturnValueIgnored") // the stage only completes the timer
  public List<WatchEvent> next(Duration maxWait) {
    Deadline deadline = Deadline.current();
    long nanos =
        Math.min(
            TimeUnit.NANOSECONDS.convert(maxWait),
            deadline == null ? Long.MAX_VALUE : deadline.leftNanos());
    caller.await(() -> {
      CompletableFuture<Boolean> timer =
          new CompletableFuture<Boolean>().completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS);
      signal().acceptEither(timer, ready -> timer.complete(true));
      return timer; // An interrupt cancels it, which detaches it from the signal.
    });
    return take(() -> true);
  }

  /**
   * {@return a future of the next changes, at least one} It fails as {@link #next} does. A future
   * that times out or is cancelled loses no changes, and keeps no memory.
   */
  public CompletableFuture<List<WatchEvent>> nextAsync() {
    Delivery result = new Delivery();
    deliverTo(result);
    return result;
  }

  private void deliverTo(Delivery result) {
    // With applyToEither, the signal does not keep this stage reachable after the caller has
    // cancelled the future or timed out.
    CompletableFuture<Boolean> readyOrAbandoned =
        signal().applyToEither(result.handle((events, failure) -> true), done -> done);
    Object _ =
        caller
            .deliver(readyOrAbandoned)
            .thenRun(() -> {
              try {
                List<WatchEvent> events = take(result::tryClaim);
                if (!events.isEmpty()) {
                  result.completeClaimed(events);
                } else if (!result.isClaimed.get()) {
                  deliverTo(result);
                }
              } catch (RuntimeException e) {
                result.completeExceptionally(e);
              }
            });
  }

  /**
   * A future that can no longer time out or be cancelled once it has been claimed, so that changes
   * taken from the queue are never lost.
   */
  private static final class Delivery extends CompletableFuture<List<WatchEvent>> {
    private final AtomicBoolean isClaimed = new AtomicBoolean();

    boolean tryClaim() {
      return !isClaimed.getAndSet(true);
    }

    void completeClaimed(List<WatchEvent> events) {
      super.complete(events);
    }

    @Override
    public boolean complete(List<WatchEvent> events) {
      return tryClaim() && super.complete(events);
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
      return tryClaim() && super.completeExceptionally(failure);
    }

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      return tryClaim() ? super.cancel(mayInterruptIfRunning) : isCancelled();
    }
  }

  /** Ends the watch. Idempotent. */
  @Override
  public void close() {
    synchronized (this) {
      terminalFailure = new IllegalStateException(this + " is closed");
      queue.clear();
    }
    signal().complete(true);
    closed.complete(true);
  }

  @Override
  public String toString() {
    return "Watch[" + prefix + "]";
  }
}

package io.ashlar.raft.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Times out calls, using one timer for all of them.
 *
 * <p>Nearly all calls complete in time, so they are not ordered by deadline. They are appended to a
 * list, which is swept when it has doubled and when its earliest deadline has passed.
 *
 * <p>Confined to the event loop.
 */
public final class Timeouts {
  private static final int MIN_SWEEP_SIZE = 64;

  /** Bounds the number of sweeps when many deadlines follow each other closely. */
  private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** A call whose caller waits. */
  public interface Call {
    boolean isDone();

    /** Returns how long the caller waits, from about now. */
    long timeoutNanos();

    /**
     * Stops retrying. Called in the event loop.
     *
     * @param situation describes the group, for the caller's exception
     * @return a task that completes the call, which runs in the callback executor
     */
    Runnable expire(String situation);
  }

  private record Timed(Call call, long deadline) {}

  private final ScheduledExecutorService loop;
  private final LongSupplier ticker;

  /**
   * Completes the expired calls. It must not be the state machine thread, which may be stuck and so
   * be the reason for the timeout.
   */
  private final Executor callbacks;

  private final Supplier<String> situation;
  private final List<Timed> calls = new ArrayList<>();
  private int sweepSize = MIN_SWEEP_SIZE;
  private @Nullable Future<?> timer;
  private long timerDeadline;

  /** The time of the current iteration of the event loop. Valid only if {@link #hasTime} is set. */
  private long now;

  private boolean hasTime;

  /** Creates an empty list. */
  public Timeouts(
      ScheduledExecutorService loop,
      LongSupplier ticker,
      Executor callbacks,
      Supplier<String> situation) {
    this.situation = situation;
    this.loop = loop;
    this.ticker = ticker;
    this.callbacks = callbacks;
  }

  /** Makes the next {@link #add} read the ticker. */
  public void beginIteration() {
    hasTime = false;
  }

  /** Starts the timeout of a call. */
  public void add(Call call) {
    if (!hasTime) {
      hasTime = true;
      now = ticker.getAsLong();
    }
    if (calls.size() >= sweepSize) {
      removeDone();
    }
    long deadline = now + call.timeoutNanos();
    calls.add(new Timed(call, deadline));
    wakeAt(deadline);
  }

  /** Returns the number of calls that are not complete and match a condition. */
  public long countOpen(Predicate<Call> condition) {
    removeDone();
    return calls.stream().map(Timed::call).filter(condition).count();
  }

  /** Returns a copy of the calls that are not complete. */
  List<Call> open() {
    removeDone();
    return calls.stream().map(Timed::call).toList();
  }

  /** Releases completed calls and their results. */
  public void removeDone() {
    calls.removeIf(timed -> timed.call.isDone());
    sweepSize = Math.max(MIN_SWEEP_SIZE, 2 * calls.size());
  }

  private void wakeAt(long deadline) {
    if (timer == null || deadline - timerDeadline < -MIN_DELAY_NANOS) {
      close();
      timerDeadline = deadline;
      long delay = Math.max(deadline - now, MIN_DELAY_NANOS);
      timer = loop.schedule(this::expire, delay, TimeUnit.NANOSECONDS);
    }
  }

  private void expire() {
    timer = null;
    now = ticker.getAsLong();
    removeDone();
    List<Timed> expired = calls.stream().filter(timed -> timed.deadline - now <= 0).toList();
    calls.removeIf(timed -> timed.deadline - now <= 0);
    calls.stream()
        .mapToLong(timed -> timed.deadline - now)
        .min()
        .ifPresent(left -> wakeAt(now + left));
    if (!expired.isEmpty()) {
      String text = situation.get();
      expired.forEach(timed -> callbacks.execute(timed.call.expire(text)));
    }
  }

  /** Stops the timer. */
  public void close() {
    if (timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }
}

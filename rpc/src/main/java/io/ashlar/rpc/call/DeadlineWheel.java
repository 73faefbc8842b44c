package io.ashlar.rpc.call;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The deadlines of the calls of one thread: adding and removing one takes constant time and
 * allocates nothing.
 *
 * <p>Time is divided into ticks of {@value #TICK_NANOS} nanoseconds, about 8 milliseconds. A
 * deadline is rounded up to a tick and stored in that tick's slot, together with deadlines from
 * other revolutions of the wheel (Varghese and Lauck, "Hashed and Hierarchical Timing Wheels", SOSP
 * 1987, scheme 6).
 *
 * <p>Nearly all calls end before their deadline, so most ticks have nothing to do. The wheel does
 * not turn for them: it asks the executor for one wake-up, at the next slot that is not empty.
 *
 * <p>Confined to the thread of the executor.
 */
public final class DeadlineWheel {
  private static final int TICK_BITS = 23;

  /** The length of a tick. A deadline fires at most one tick late, if the thread is not busy. */
  public static final long TICK_NANOS = 1L << TICK_BITS;

  private static final int SLOTS = 512;
  private static final long NEVER = Long.MAX_VALUE;

  private final ScheduledExecutorService executor;
  private final LongSupplier ticker;
  private final long origin;

  /** One slot for each tick of a revolution, and an extra slot for the timers being fired. */
  private final @Nullable Timer[] slots = new @Nullable Timer[SLOTS + 1];

  /** The last tick whose deadlines have fired. */
  private long fired;

  /** The tick of the next wake-up. */
  private long wakeUp = NEVER;

  private @Nullable ScheduledFuture<?> alarm;
  private int size;

  /**
   * Creates an empty wheel.
   *
   * @param executor runs all tasks in one thread
   * @param ticker returns nanoseconds that do not go back
   */
  public DeadlineWheel(ScheduledExecutorService executor, LongSupplier ticker) {
    this.executor = executor;
    this.ticker = ticker;
    this.origin = ticker.getAsLong();
  }

  /** An object that has a deadline, and is its own entry in the wheel. */
  public abstract static class Timer {
    /** The value of {@code tick} while the timer is not in a wheel. */
    private static final long OUTSIDE = -1;

    /** The value of {@code tick} while the timer is in the extra slot, about to fire. */
    private static final long DUE = -2;

    private @Nullable Timer previous;
    private @Nullable Timer next;
    private long tick = OUTSIDE;

    /** Creates an object that is in no wheel. */
    protected Timer() {}

    /** Called after the deadline, once the object has been removed from the wheel. */
    protected abstract void onDeadline();
  }

  /**
   * Adds an object.
   *
   * @param timer is in no wheel
   * @param deadlineNanos its deadline, by the ticker
   */
  public void add(Timer timer, long deadlineNanos) {
    if (timer.tick != Timer.OUTSIDE) {
      throw new IllegalStateException(timer + " is in a wheel already");
    }
    long tick = Math.max((deadlineNanos - origin + TICK_NANOS - 1) >> TICK_BITS, fired + 1);
    insert(timer, tick);
    if (tick < wakeUp) {
      wakeUpAt(tick);
    }
  }

  private void insert(Timer timer, long tick) {
    timer.tick = tick;
    int slot = slotOf(tick);
    Timer first = slots[slot];
    timer.next = first;
    if (first != null) {
      first.previous = timer;
    }
    slots[slot] = timer;
    size++;
  }

  /**
   * Removes an object. Does nothing if it is not in the wheel.
   *
   * @param timer an object that was added to this wheel, or to none
   */
  public void remove(Timer timer) {
    if (timer.tick == Timer.OUTSIDE) {
      return;
    }
    Timer before = timer.previous;
    Timer after = timer.next;
    if (before == null) {
      slots[slotOf(timer.tick)] = after;
    } else {
      before.next = after;
    }
    if (after != null) {
      after.previous = before;
    }
    timer.previous = null;
    timer.next = null;
    timer.tick = Timer.OUTSIDE;
    size--;
  }

  /**
   * Returns the number of objects.
   *
   * @return how many deadlines have not passed
   */
  public int size() {
    return size;
  }

  private static int slotOf(long tick) {
    return tick == Timer.DUE ? SLOTS : (int) tick & (SLOTS - 1);
  }

  /** Cancels the wake-up, which could otherwise stay in the executor for as long as a deadline. */
  public void cancelAlarm() {
    if (alarm != null) {
      alarm.cancel(false);
    }
    alarm = null;
    wakeUp = NEVER;
  }

  private void wakeUpAt(long tick) {
    cancelAlarm();
    wakeUp = tick;
    long delay = origin + (tick << TICK_BITS) - ticker.getAsLong();
    alarm = executor.schedule(this::turn, Math.max(delay, 0), TimeUnit.NANOSECONDS);
  }

  private void turn() {
    wakeUp = NEVER;
    alarm = null;
    long now = (ticker.getAsLong() - origin) >> TICK_BITS;
    long from = Math.max(fired + 1, now - SLOTS + 1); // one revolution visits all slots
    fired = Math.max(fired, now);
    for (long tick = from; tick <= now; tick++) {
      fire(slotOf(tick), now);
    }
    // A callback that added a timer has set the alarm for that timer, but another timer may be due
    // earlier.
    long next = size == 0 ? NEVER : nextUsed(now + 1);
    if (next < wakeUp) {
      wakeUpAt(next);
    }
  }

  /**
   * Moves the expired timers to the extra slot in one pass, and then fires them. They cannot fire
   * during that pass, because a callback may add or remove any other timer. When a server hangs, a
   * slot has thousands of entries.
   */
  private void fire(int slot, long now) {
    Timer timer = slots[slot];
    while (timer != null) {
      Timer next = timer.next;
      if (timer.tick <= now) {
        remove(timer);
        insert(timer, Timer.DUE);
      }
      timer = next;
    }
    for (Timer due = slots[SLOTS]; due != null; due = slots[SLOTS]) {
      remove(due);
      due.onDeadline();
    }
  }

  /** The next tick whose slot is not empty; its deadlines may belong to a later revolution. */
  private long nextUsed(long from) {
    long tick = from;
    while (slots[slotOf(tick)] == null) {
      tick++;
    }
    return tick;
  }
}

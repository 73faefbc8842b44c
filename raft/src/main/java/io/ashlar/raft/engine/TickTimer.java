package io.ashlar.raft.engine;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Converts elapsed time into ticks, and wakes the event loop when a given tick is due. Timeouts
 * therefore do not stretch on a busy machine, and an idle member does not wake for every tick.
 *
 * <p>The gap between two calls counts as at most a third of an election timeout. A process that was
 * suspended has not read its heartbeats yet, and would otherwise time out a healthy leader. The
 * event loop sleeps for at most a quarter of the timeout, so a normal sleep loses no ticks.
 *
 * <p>Confined to the event loop, except for {@link #cancel}.
 */
final class TickTimer {
  private final ScheduledExecutorService loop;
  private final LongSupplier ticker;
  private final Runnable onDue;
  private final long tickNanos;
  private final long maxGapTicks;
  private final long maxSleepTicks;
  private long lastTickNanos;
  private long alarmNanos;
  private volatile @Nullable Future<?> alarm;

  TickTimer(RaftSettings settings, ScheduledExecutorService loop, Runnable onDue) {
    this.loop = loop;
    this.ticker = settings.ticker();
    this.onDue = onDue;
    tickNanos = settings.tickNanos();
    long electionTicks = settings.electionTimeout().toNanos() / tickNanos;
    maxGapTicks = electionTicks / 3;
    maxSleepTicks = electionTicks / 4;
    lastTickNanos = ticker.getAsLong();
  }

  /** Returns the number of ticks since the last call. */
  long takeTicks() {
    long ticks = Math.max(0, ticker.getAsLong() - lastTickNanos) / tickNanos;
    lastTickNanos += ticks * tickNanos;
    return Math.min(ticks, maxGapTicks);
  }

  /** Wakes the event loop after at most this many further ticks. */
  void wakeWithin(long ticks) {
    long dueNanos = lastTickNanos + Math.min(ticks, maxSleepTicks) * tickNanos;
    if (alarm == null || dueNanos - alarmNanos < 0) {
      cancel();
      alarmNanos = dueNanos;
      alarm = loop.schedule(this::onAlarm, dueNanos - ticker.getAsLong(), TimeUnit.NANOSECONDS);
    }
  }

  private void onAlarm() {
    alarm = null;
    onDue.run();
  }

  void cancel() {
    Future<?> pending = alarm;
    if (pending != null) {
      pending.cancel(false);
    }
  }
}

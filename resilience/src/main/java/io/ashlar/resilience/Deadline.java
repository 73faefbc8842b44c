package io.ashlar.resilience;

import io.ashlar.resilience.call.Arguments;
import io.ashlar.resilience.call.CallContext;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A point in time after which the caller no longer waits. The deadline propagates to all work that
 * is done on the caller's behalf.
 *
 * <pre>{@code
 * Deadline.after(Duration.ofMillis(300)).call(() -> {
 *   Item item = catalogue.find(id); // both calls share the same 300 ms
 *   return stock.query(item);
 * });
 * }</pre>
 *
 * <p>A timeout on each step does not limit the total time. If the caller waits for only one second,
 * three attempts of a second each waste two seconds of work. Passing on a point in time instead of
 * a duration prevents this (SRE book, chapter 22, "Deadline propagation").
 *
 * <p><b>Nested deadlines.</b> Inside {@link #call}, the {@linkplain #current current} deadline is
 * this deadline or the enclosing one, whichever is earlier. Inner code cannot extend it.
 *
 * <p><b>Effect.</b> After the deadline, time limiters and pipelines with a deadline reject calls.
 * Before it, callers wait no longer than it allows, and a retry is skipped if its backoff would end
 * after the deadline. Other code can pass {@link #leftNanos} on to another process. A deadline does
 * not interrupt a call by itself.
 *
 * <p><b>In a cache's loader</b>, use a time limiter or a pipeline's deadline instead. A bare
 * deadline always stands for the caller, so a cache does not share its expiry with the other
 * callers, but lets them load again.
 *
 * <p><b>Threads.</b> The current deadline belongs to the thread. The guards of this module carry it
 * to the threads in which they make calls. So it also binds asynchronous work that outlives {@link
 * #call}. The limit of a time limiter does not: it is lifted when its call returns in time.
 *
 * <p>Immutable and thread-safe.
 */
public final class Deadline {

  private final long nanos;
  private final LongSupplier ticker;

  private Deadline(long nanos, LongSupplier ticker) {
    this.nanos = nanos;
    this.ticker = ticker;
  }

  /**
   * {@return the deadline that is the given duration from now, measured by {@link System#nanoTime}}
   *
   * @param time from 1 nanosecond to 366 days
   * @throws IllegalArgumentException if the duration is out of range
   */
  public static Deadline after(Duration time) {
    return after(time, System::nanoTime);
  }

  /**
   * {@return the deadline that is the given duration from now}
   *
   * @param time from 1 nanosecond to 366 days
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   * @throws IllegalArgumentException if the duration is out of range
   */
  public static Deadline after(Duration time, LongSupplier ticker) {
    long nanos = Arguments.positive("time", time);
    return at(ticker.getAsLong() + nanos, ticker);
  }

  /**
   * {@return the deadline at a certain time, for callers that have read the ticker already}
   *
   * @param nanos the time on the ticker, at most 146 years from now
   * @param ticker a monotonic time source, in nanoseconds from any origin; must not throw
   */
  public static Deadline at(long nanos, LongSupplier ticker) {
    return new Deadline(nanos, Objects.requireNonNull(ticker, "ticker"));
  }

  /**
   * Returns the deadline of the current thread.
   *
   * @return the earliest of the enclosing deadlines, or null if there is none
   */
  public static @Nullable Deadline current() {
    return CallContext.current().earliest();
  }

  /**
   * Returns the time left.
   *
   * @return nanoseconds; 0 or less if the deadline has passed
   */
  public long leftNanos() {
    return nanos - ticker.getAsLong();
  }

  /** {@return whether the deadline has passed} */
  public boolean hasPassed() {
    return leftNanos() <= 0;
  }

  /**
   * {@return the earlier one of two deadlines}
   *
   * @param other another deadline, perhaps on another ticker, or null for none
   */
  public Deadline orEarlier(@Nullable Deadline other) {
    return other != null && other.leftNanos() < leftNanos() ? other : this;
  }

  /**
   * Makes a call under this deadline. The deadline neither rejects nor ends the call.
   *
   * @param call the call
   * @param <T> the type of the result
   * @param <X> the type of the call's checked exceptions
   * @return the result of the call
   * @throws X if the call throws it
   * @throws CallAbandonedException if the thread is interrupted during the call
   */
  public <T extends @Nullable Object, X extends Exception> T call(Call<T, X> call) throws X {
    Objects.requireNonNull(call, "call");
    return CallContext.current().with(this).call(call);
  }

  /**
   * Starts an asynchronous call under this deadline.
   *
   * @param call starts the call; an exception fails the future
   * @param <T> the type of the result
   * @return a future of the result
   */
  public <T extends @Nullable Object> CompletableFuture<T> callAsync(
      Call<? extends CompletionStage<T>, ?> call) {
    Objects.requireNonNull(call, "call");
    return Guard.none().callAsync(() -> CallContext.current().with(this).<T>begin(call));
  }

  @Override
  public String toString() {
    return "Deadline[left=" + Duration.ofNanos(leftNanos()) + "]";
  }
}

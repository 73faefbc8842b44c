package io.ashlar.testkit.history;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.ashlar.testkit.clock.RunClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records the operations of concurrent clients and their responses.
 *
 * <p>Call {@link #invoke} before an operation starts, and {@link Call#ok}, {@link Call#fail} or
 * {@link Call#unknown} after it has ended. Each call takes a number from a shared counter, so the
 * recorder orders two operations only if one really ended before the other began: a thread that is
 * slow to record makes operations look concurrent that were not, which can hide a violation but
 * never invents one. A call that is still open when the {@link #history()} is taken counts as
 * unknown.
 *
 * <p><b>Failed or unknown?</b> {@code fail} promises that the operation has no effect, now or
 * later, as with an unsent request or an aborted transaction. A timeout, a lost connection or a
 * crash of the server gives no such guarantee, so it is {@code unknown}; recording it as failed
 * makes a correct system look broken. An operation that took place and returned "no", such as a
 * compare-and-set that found another value, is {@code ok} with that result, because it has observed
 * the state.
 *
 * <p>This class is thread-safe and lock-free, and also works in a single-threaded simulation. An
 * operation costs two increments of a shared counter and about 100 bytes.
 *
 * @param <I> the input type
 * @param <O> the output type
 */
public final class HistoryRecorder<I, O> {
  private final LongSupplier invocationTime;
  private final LongSupplier returnTime;
  private final boolean timed;
  private final AtomicInteger processes = new AtomicInteger();
  private final Queue<Call<I, O>> calls = new ConcurrentLinkedQueue<>();

  /**
   * Creates a recorder with an empty history.
   *
   * <p>Within a scenario of a {@code SimulationCheck} it records the virtual time of the
   * simulation. Elsewhere it records only the order of events.
   */
  public HistoryRecorder() {
    this(RunClock.current());
  }

  private HistoryRecorder(@Nullable LongSupplier clock) {
    timed = clock != null;
    if (clock == null) {
      invocationTime = new AtomicLong()::getAndIncrement;
      returnTime = invocationTime;
    } else {
      Clocked clocked = new Clocked(clock);
      invocationTime = clocked::invocationTime;
      returnTime = clocked::returnTime;
    }
  }

  /**
   * Creates a recorder that timestamps each event, so that a report can say when a violation
   * occurred.
   *
   * @param nanoTime nanoseconds of a clock that is shared by all clients
   * @param <I> an input of the object
   * @param <O> an output of the object
   * @return a recorder of an empty history
   */
  public static <I, O> HistoryRecorder<I, O> timedBy(LongSupplier nanoTime) {
    return new HistoryRecorder<>(Objects.requireNonNull(nanoTime, "nanoTime"));
  }

  /**
   * Supplies timestamps from a clock. Simultaneous events are placed one nanosecond apart to
   * preserve their order.
   */
  private static final class Clocked {
    private final LongSupplier clock;

    @GuardedBy("this")
    private long previousReading = Long.MIN_VALUE;

    @GuardedBy("this")
    private long previousTimestamp = Long.MIN_VALUE;

    @GuardedBy("this")
    private long latestInvocation = Long.MIN_VALUE;

    Clocked(LongSupplier clock) {
      this.clock = clock;
    }

    synchronized long invocationTime() {
      long time = next();
      latestInvocation = Math.max(latestInvocation, time);
      return time;
    }

    /**
     * An operation may have observed any operation that has been invoked so far, so it must not
     * appear to precede one, even if the clock has gone back since then.
     */
    synchronized long returnTime() {
      return Math.max(latestInvocation, next());
    }

    @GuardedBy("this")
    private long next() {
      long now = clock.getAsLong();
      // Simulated time is ahead while an event waits for its disk, and goes back after it.
      previousTimestamp = now >= previousReading ? Math.max(previousTimestamp + 1, now) : now;
      previousReading = now;
      return previousTimestamp;
    }
  }

  /**
   * {@return the number of a process that has no operation yet; 0 for the first call, then 1, 2,
   * ...} A client whose operation has an unknown outcome continues as a new process, because the
   * operation may still be in progress.
   */
  public int newProcess() {
    return processes.getAndIncrement();
  }

  /**
   * Records that an operation is about to start.
   *
   * @param process the logical client; a process whose operation has an unknown outcome should not
   *     be used again, as its operation may still be in progress
   * @param input the operation and its arguments
   * @return the open call, to be completed once
   */
  public Call<I, O> invoke(int process, I input) {
    Call<I, O> call = new Call<>(process, input, invocationTime.getAsLong(), returnTime);
    calls.add(call);
    return call;
  }

  /**
   * Runs an operation on the calling thread and records it: as ok if it returns, as unknown if it
   * throws.
   *
   * @param process the logical client
   * @param input the operation and its arguments
   * @param operation performs the operation and returns its result
   * @return what the operation returned
   */
  public O call(int process, I input, Supplier<? extends O> operation) {
    Call<I, O> call = invoke(process, input);
    boolean returned = false;
    try {
      O output = operation.get();
      call.ok(output);
      returned = true;
      return output;
    } finally {
      if (!returned) {
        call.unknown();
      }
    }
  }

  /**
   * Returns the history up to now. Calls that are in progress have an unknown outcome in it.
   *
   * @return all operations invoked so far
   */
  public History<I, O> history() {
    List<Operation<I, O>> operations = new ArrayList<>();
    for (Call<I, O> call : calls) {
      operations.add(call.soFar());
    }
    // A response that was just copied may show the effect of a call that began after the loop had
    // reached the end of the queue.
    calls.stream()
        .skip(operations.size())
        .forEach(call -> operations.add(Operation.unknown(call.process, call.input, call.invoked)));
    return new History<>(operations, timed);
  }

  /**
   * An operation in progress, to be completed once, by any thread.
   *
   * @param <I> the input type
   * @param <O> the output type
   */
  public static final class Call<I, O> {
    private final LongSupplier returnTime;
    private final int process;
    private final I input;
    private final long invoked;
    private final AtomicReference<@Nullable Operation<I, O>> completed = new AtomicReference<>();

    private Call(int process, I input, long invoked, LongSupplier returnTime) {
      this.returnTime = returnTime;
      this.process = process;
      this.input = Objects.requireNonNull(input, "input");
      this.invoked = invoked;
    }

    /**
     * Records that the operation took effect and returned.
     *
     * @param output the result that the client received; an operation that returns nothing needs a
     *     value for that, such as {@link Reply#done()}
     * @throws IllegalStateException if the call has already been completed
     */
    public void ok(O output) {
      Objects.requireNonNull(
          output,
          () ->
              "the output of "
                  + input
                  + " is null: take a value for nothing, such as Reply.done() or Optional.empty()");
      complete(Operation.ok(process, input, output, invoked, returnTime.getAsLong()));
    }

    /**
     * Records that the operation certainly has no effect, now or later.
     *
     * @throws IllegalStateException if the call has already been completed
     */
    public void fail() {
      complete(Operation.failed(process, input, invoked, returnTime.getAsLong()));
    }

    /**
     * Records that the outcome of the operation is unknown.
     *
     * @throws IllegalStateException if the call has already been completed
     */
    public void unknown() {
      complete(Operation.unknown(process, input, invoked));
    }

    private void complete(Operation<I, O> operation) {
      if (!completed.compareAndSet(null, operation)) {
        throw new IllegalStateException("already completed as " + completed.get());
      }
    }

    private Operation<I, O> soFar() {
      Operation<I, O> operation = completed.get();
      return operation != null ? operation : Operation.unknown(process, input, invoked);
    }
  }
}

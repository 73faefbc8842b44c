package io.ashlar.testkit.history;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One operation of a history: its client, its input, its outcome and its times.
 *
 * <p>Times can come from any single monotonic source: a {@link HistoryRecorder}'s sequence numbers,
 * or nanoseconds of one clock. Two operations are ordered in real time only if one returned
 * strictly before the other was invoked; at equal times they overlap.
 *
 * @param process the logical client, which has one operation at a time. It selects the lane in a
 *     picture and has no other meaning
 * @param input the operation and its arguments
 * @param outcome whether the operation took effect
 * @param output the result that the client received; null unless the outcome is {@link Outcome#OK}
 * @param invoked when it began
 * @param returned when it ended, at or after {@code invoked}; {@link #NEVER} if the outcome is
 *     {@link Outcome#UNKNOWN}
 * @param <I> the input type
 * @param <O> the output type
 */
public record Operation<I, O>(
    int process, I input, Outcome outcome, @Nullable O output, long invoked, long returned) {

  /** The time of return of an operation that may still take effect after the history ends. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The outcome of an operation, as far as its caller knows. */
  public enum Outcome {
    /** It took effect between invocation and return, and returned its output. */
    OK,
    /** It certainly never took effect and never will. */
    FAILED,
    /** It takes effect at some time after its invocation, perhaps after all others, or never. */
    UNKNOWN
  }

  /**
   * Checks that the outcome, the output and the times agree.
   *
   * @param process the logical client
   * @param input the operation and its arguments
   * @param outcome whether the operation took effect
   * @param output the result that the client received
   * @param invoked when it began
   * @param returned when it ended
   * @throws IllegalArgumentException if they do not
   */
  public Operation {
    Objects.requireNonNull(input, "input");
    if ((outcome == Outcome.OK) != (output != null)) {
      throw new IllegalArgumentException(
          "outcome=" + outcome + ", output=" + output + ": exactly an OK operation has an output");
    }
    if ((outcome == Outcome.UNKNOWN) != (returned == NEVER)) {
      throw new IllegalArgumentException(
          "outcome=" + outcome + ", returned=" + returned + ": exactly an UNKNOWN one never does");
    }
    if (returned < invoked) {
      throw new IllegalArgumentException(
          "returned=" + returned + ", must be >= invoked=" + invoked);
    }
  }

  /**
   * {@return an operation that took effect}
   *
   * @param process the logical client
   * @param input the operation and its arguments
   * @param output the result that the client received
   * @param invoked when it began
   * @param returned when it ended
   * @param <I> the input type
   * @param <O> the output type
   */
  public static <I, O> Operation<I, O> ok(
      int process, I input, O output, long invoked, long returned) {
    return new Operation<>(process, input, Outcome.OK, output, invoked, returned);
  }

  /**
   * {@return an operation that certainly never took effect}
   *
   * @param process the logical client
   * @param input the operation and its arguments
   * @param invoked when it began
   * @param returned when it ended
   * @param <I> the input type
   * @param <O> the output type
   */
  public static <I, O> Operation<I, O> failed(int process, I input, long invoked, long returned) {
    return new Operation<>(process, input, Outcome.FAILED, null, invoked, returned);
  }

  /**
   * {@return an operation that may have taken effect, may do so later, or never will}
   *
   * @param process the logical client
   * @param input the operation and its arguments
   * @param invoked when it began
   * @param <I> the input type
   * @param <O> the output type
   */
  public static <I, O> Operation<I, O> unknown(int process, I input, long invoked) {
    return new Operation<>(process, input, Outcome.UNKNOWN, null, invoked, NEVER);
  }

  /**
   * Returns the operation as {@code process 3: write(1) -> done}, or {@code -> ?} if it is unknown.
   */
  @Override
  public String toString() {
    String result =
        switch (outcome) {
          case OK -> String.valueOf(output);
          case FAILED -> "failed";
          case UNKNOWN -> "?";
        };
    return "process " + process + ": " + input + " -> " + result;
  }
}

package io.ashlar.raft.client;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@linkplain io.ashlar.raft.StateMachine#poll long poll} that knows which changes concern it, so
 * that the member need not evaluate it after every command. Confined to the state machine thread.
 */
public interface SelectivePoll extends Supplier<byte @Nullable []> {
  /**
   * Begins to report changes. Called once, directly after the first evaluation has found no result.
   *
   * @param wake must be run whenever the poll may have got a result. It evaluates the poll later
   */
  void subscribe(Runnable wake);

  /** Ends the subscription. */
  void unsubscribe();

  /** Returns the response of a poll that has waited long enough without a result, or null. */
  default byte @Nullable [] progress() {
    return null;
  }
}

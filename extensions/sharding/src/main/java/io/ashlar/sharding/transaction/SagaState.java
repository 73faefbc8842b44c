package io.ashlar.sharding.transaction;

/** The states of a saga. */
public enum SagaState {
  /** Its actions or confirms are running, or wait for a retry or an event. */
  RUNNING,
  /** An action has failed, and the compensations are running or wait for a retry. */
  COMPENSATING,
  /** All actions and confirms have succeeded. */
  COMPLETED,
  /** All actions that had an effect were compensated. */
  COMPENSATED,
  /** A compensation or a confirm has failed too often, and waits for {@link Saga#resume}. */
  STUCK
}

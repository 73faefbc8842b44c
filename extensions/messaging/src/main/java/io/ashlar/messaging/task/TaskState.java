package io.ashlar.messaging.task;

/** The states of a task. */
public enum TaskState {
  /** It waits for its time, or for a retry. */
  DELAYED,
  /** It waits for a worker. */
  READY,
  /** A worker holds its lease. */
  RUNNING,
  /** It has succeeded. */
  DONE,
  /** It has failed for the last time, and waits for an operator. */
  DEAD,
  /** It was never submitted, was discarded, or succeeded longer ago than the retention time. */
  UNKNOWN
}

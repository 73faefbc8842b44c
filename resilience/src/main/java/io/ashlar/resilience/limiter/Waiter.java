package io.ashlar.resilience.limiter;

/** A caller that waits for permits. */
abstract class Waiter {
  /** The limiter at which the caller came. */
  final PermitWaitStrategy.Limiter limiter;

  /** The position among all callers of the limiter: lower numbers came earlier. */
  final long number;

  final long permits;

  /** The time at which the caller joined the queue. Guarded by the lock of the limiter. */
  long sinceNanos;

  /** The time at which the caller will try again by itself. Guarded by the lock of the limiter. */
  long wakeNanos;

  /** The time at which its permits should be free. Guarded by the lock of the limiter. */
  long dueNanos;

  /** Whether permits were taken for the caller, which does not know it yet. Guarded likewise. */
  boolean granted;

  /**
   * How long the caller sleeps unless it is woken, or {@link PermitWaitStrategy#LINE_FULL}. Written
   * by its own tries only.
   */
  long sleepNanos;

  Waiter(PermitWaitStrategy.Limiter limiter, long number, long permits) {
    this.limiter = limiter;
    this.number = number;
    this.permits = permits;
  }

  /** Makes the caller try again. Called without a lock. */
  abstract void wake();
}

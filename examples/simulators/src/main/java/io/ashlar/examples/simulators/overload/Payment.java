package io.ashlar.examples.simulators.overload;

/** The events that add to the retry budget. */
enum Payment {
  /** There is no budget, so retries are not limited by one. */
  NONE,
  /** Every request, as in some other libraries. */
  REQUESTS,
  /** Every success, which is the default of this project. */
  SUCCESSES
}

package io.ashlar.contracts.traffic;

/** What happens to the first of two servers, or to a cache's only store. It recovers afterwards. */
enum Fault {
  /** It accepts calls, and never responds. */
  HANGS,
  /** It responds after half of the timeout. */
  SLOW,
  /** It immediately responds that it is unavailable. */
  ERRORS,
  /** Its connections break, and new ones are refused. */
  DIES,
  /** Both servers hang, so every call has to end at its deadline. */
  ALL_HANG
}

package io.ashlar.loadbalancer;

/**
 * How a call came to its member. Members can be compared only by calls that could have gone to any
 * of them.
 */
enum CallOrigin {
  /** The policy chose the member for a first attempt. */
  CHOSEN,

  /**
   * The caller named the member, as for a sticky session. Its errors may be those of one client.
   */
  PINNED,

  /** The call has already failed elsewhere, so it is more likely than others to fail here too. */
  RETRY
}

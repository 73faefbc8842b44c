package io.ashlar.examples.rides;

/** The remote interface of the drivers' phones. */
interface Phones {
  /** The response to an offer. */
  enum Reply {
    ACCEPTED,
    DECLINED,
    /** The phone has seen an offer with a greater fencing token. */
    STALE
  }

  /** Shows an offer in place of any earlier one, and waits for the driver. */
  Reply offer(int driver, long token);
}

package io.ashlar.rpc.wire;

import io.ashlar.resilience.Outcome;
import io.ashlar.rpc.StatusCode;

/** The numbers of the status codes on the wire, and their meaning for a load balancer. */
public final class StatusCodes {
  private static final StatusCode[] CODES = StatusCode.values();

  private StatusCodes() {}

  /** Returns the number on the wire, from 1 to 16. */
  @SuppressWarnings("EnumOrdinal") // the order is that of gRPC, and the format's
  public static int numberOf(StatusCode code) {
    return code.ordinal() + 1;
  }

  /** Returns the code of a number; unknown ones are those of a newer server. */
  public static StatusCode of(int number) {
    return number >= 1 && number <= CODES.length ? CODES[number - 1] : StatusCode.UNKNOWN;
  }

  /** Returns what a code says about the server: one that rejects a request has done its work. */
  public static Outcome outcomeOf(StatusCode code) {
    return switch (code) {
      case CANCELLED -> Outcome.NONE;
      case DEADLINE_EXCEEDED -> Outcome.TIMEOUT;
      case UNKNOWN, RESOURCE_EXHAUSTED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE, DATA_LOSS ->
          Outcome.FAILURE;
      default -> Outcome.SUCCESS;
    };
  }
}

package io.ashlar.loadbalancer.proxy.message;

/** gRPC reports its failures in the field {@code grpc-status}, while the HTTP status is 200. */
public final class GrpcStatus {
  private GrpcStatus() {}

  /**
   * Returns the HTTP equivalent of a code that blames the server, or else the given status. Codes
   * that a client can provoke at will, such as DEADLINE_EXCEEDED and UNIMPLEMENTED, do not blame
   * it.
   *
   * @param fields the head or the trailers of a response
   */
  public static int asHttpStatus(Headers fields, int status) {
    String code = fields.get("grpc-status");
    if (code == null || status != 200) {
      return status;
    }
    return switch (code) {
      case "2", "13", "15" -> 500; // UNKNOWN, INTERNAL, DATA_LOSS
      case "14" -> 503; // UNAVAILABLE
      default -> status;
    };
  }

  /** Returns whether the head or the trailers of a response have any code other than OK. */
  public static boolean isError(Headers fields) {
    String code = fields.get("grpc-status");
    return code != null && !code.equals("0");
  }
}

package io.ashlar.rpc;

/** The reasons for which a call can fail: the sixteen canonical codes, numbered as in gRPC. */
public enum StatusCode {
  /** The call was cancelled, typically by the caller. */
  CANCELLED,
  /** The handler threw an exception that has no code. */
  UNKNOWN,
  /** The arguments are invalid, whatever the state of the system. */
  INVALID_ARGUMENT,
  /** The deadline passed. The call may have had its effect, unless it was never sent. */
  DEADLINE_EXCEEDED,
  /** A requested entity does not exist. */
  NOT_FOUND,
  /** An entity that the call tried to create already exists. */
  ALREADY_EXISTS,
  /** The caller is known and not allowed to make this call. */
  PERMISSION_DENIED,
  /** A quota or the server's capacity is used up. */
  RESOURCE_EXHAUSTED,
  /** The system is not in the state that the call needs. */
  FAILED_PRECONDITION,
  /** A conflict with another call, such as a failed transaction. */
  ABORTED,
  /** An argument is beyond the valid range, such as an offset past the end of a file. */
  OUT_OF_RANGE,
  /** The server does not know the method or the codec. */
  UNIMPLEMENTED,
  /** An invariant is broken. */
  INTERNAL,
  /** No server could be reached, or the connection was lost. */
  UNAVAILABLE,
  /** Data was lost or corrupted. */
  DATA_LOSS,
  /** The caller has not proven who it is. */
  UNAUTHENTICATED
}

package io.ashlar.raft.map;

import java.nio.ByteBuffer;

/**
 * The result of a command.
 *
 * @param status whether it was executed
 * @param number a token, a session, or 1 and 0 for yes and no
 */
record Result(Status status, long number) {
  /** Whether a command was executed. */
  enum Status {
    /** It was executed, now or by an earlier attempt. */
    DONE,
    /** Its session is not known. */
    EXPIRED,
    /** Its client has said that it waits no longer for the result. */
    FORGOTTEN,
    /** The bytes are no command of the map. */
    INVALID
  }

  private static final byte DONE = 0;
  private static final byte UNKNOWN_SESSION = 1;
  private static final byte NO_LONGER_OPEN = 2;
  private static final byte NO_COMMAND = 3;

  static final Result YES = new Result(Status.DONE, 1);
  static final Result NO = new Result(Status.DONE, 0);
  static final Result EXPIRED = new Result(Status.EXPIRED, 0);
  static final Result FORGOTTEN = new Result(Status.FORGOTTEN, 0);
  static final Result INVALID = new Result(Status.INVALID, 0);

  static Result of(boolean response) {
    return response ? YES : NO;
  }

  boolean isYes() {
    return number != 0;
  }

  byte[] encode() {
    byte code =
        switch (status) {
          case DONE -> DONE;
          case EXPIRED -> UNKNOWN_SESSION;
          case FORGOTTEN -> NO_LONGER_OPEN;
          case INVALID -> NO_COMMAND;
        };
    return ByteBuffer.allocate(1 + Long.BYTES).put(code).putLong(number).array();
  }

  static Result decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    Status status =
        switch (in.get()) {
          case DONE -> Status.DONE;
          case UNKNOWN_SESSION -> Status.EXPIRED;
          case NO_LONGER_OPEN -> Status.FORGOTTEN;
          default -> Status.INVALID;
        };
    return new Result(status, in.getLong());
  }
}

package io.ashlar.examples.redis;

/** An error reply. Its message begins with a code, such as {@code ERR} or {@code WRONGTYPE}. */
final class RedisError extends RuntimeException {
  private static final long serialVersionUID = 1;

  RedisError(String message) {
    super(message, null, false, false);
  }

  static RedisError syntax() {
    return new RedisError("ERR syntax error");
  }

  static RedisError arity(String command) {
    return new RedisError("ERR wrong number of arguments for '" + command + "' command");
  }
}

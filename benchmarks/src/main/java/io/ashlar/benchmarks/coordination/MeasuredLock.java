package io.ashlar.benchmarks.coordination;

import java.io.IOException;

/** One lock, together with the servers that it needs. */
interface MeasuredLock extends AutoCloseable {
  static MeasuredLock of(String library) throws IOException {
    return switch (library) {
      case "ashlar" -> new AshlarLock();
      case "redisson" -> new RedissonLock();
      default -> throw new IllegalArgumentException("unknown library: " + library);
    };
  }

  /** Takes the lock, runs a task, and waits until the lock is released. */
  void runLocked(Runnable task);

  @Override
  void close() throws IOException;
}

package io.ashlar.benchmarks.remote;

import io.ashlar.testkit.redis.RedisServer;

/** Starts the machine's Redis, without which {@code ./bench} skips a case. */
public final class InstalledRedis {
  /** Precedes the reason in the output of a fork that has found no Redis. */
  public static final String SKIPPED = "This case is skipped: ";

  private InstalledRedis() {}

  /** Starts a server that persists nothing. */
  public static RedisServer start() {
    RedisServer.missing()
        .ifPresent(reason -> {
          throw new IllegalStateException(SKIPPED + reason);
        });
    return RedisServer.start();
  }
}

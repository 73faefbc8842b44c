package io.ashlar.benchmarks.coordination;

import io.ashlar.benchmarks.remote.InstalledRedis;
import io.ashlar.testkit.redis.RedisServer;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson's lock on one Redis, which has no replica and persists nothing. */
final class RedissonLock implements MeasuredLock {
  private final RedisServer redis = InstalledRedis.start();
  private final RedissonClient client;
  private final RLock lock;

  RedissonLock() {
    Config config = new Config();
    config.useSingleServer().setAddress(redis.uri());
    client = Redisson.create(config);
    lock = client.getLock("report");
  }

  @Override
  public void runLocked(Runnable task) {
    lock.lock();
    try {
      task.run();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    client.shutdown();
    redis.close();
  }
}

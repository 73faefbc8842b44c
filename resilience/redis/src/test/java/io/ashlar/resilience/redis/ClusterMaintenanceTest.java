package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.redis.RedisCluster;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

@Tag("long")
@Timeout(300)
class ClusterMaintenanceTest {
  private static final long PERMITS = 1_000_000;

  @Seeds(value = 5, longTier = 1, quick = 1)
  void eachPermitIsCountedOnceDuringReshardingsAndPlannedFailovers(long seed) throws Exception {
    try (RedisCluster cluster = RedisCluster.startOrSkip();
        RedisClusterClient client = RedisClusterClient.create(cluster.primary(0).uri())) {
      var connection = client.connect();
      Limit limit = Limit.tokenBucket(Rate.of(1, Duration.ofHours(1)), PERMITS);
      RedisLimiter limiter =
          RedisLimiter.builder(connection.async(), "api", limit)
              .rejectWhileUnavailable()
              .maxWait(RedisServer.TIME_LIMIT)
              .build();
      assertThat(limiter.tryAcquire("ada")).isTrue();
      List<Integer> slots = connection.sync().keys("*").stream().map(SlotHash::getSlot).toList();
      AtomicLong taken = new AtomicLong(1);
      AtomicBoolean isOver = new AtomicBoolean();
      FutureTask<Boolean> traffic =
          new FutureTask<>(() -> {
            while (!isOver.get()) {
              assertThat(limiter.tryAcquire("ada")).isTrue();
              taken.incrementAndGet();
            }
            return true;
          });
      Thread.ofPlatform().daemon().start(traffic);

      try {
        cluster.maintain(
            new Random(seed),
            Tier.select(2, 4, 10),
            slots,
            () -> {
              long enough = taken.get() + 20;
              await().forever().until(() -> taken.get() >= enough || traffic.isDone());
            });
      } finally {
        isOver.set(true);
      }

      traffic.get();
      assertThat(limiter.request("ada", PERMITS - taken.get())).as("the wait").isZero();
      assertThat(limiter.tryAcquire("ada")).isFalse();
      assertThat(limiter.decidedLocally()).isZero();
    }
  }
}

package io.ashlar.benchmarks.redis;

import static io.ashlar.testkit.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.time.Duration;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class RedisAdaptersTest {
  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "redisson"})
  void mapSeesTheChangesOfAnotherClient(String library) {
    try (RedisServer redis = RedisServer.startOrSkip();
        TwoLevelMap writer = TwoLevelMap.of(library, redis.uri(), 10);
        TwoLevelMap reader = TwoLevelMap.of(library, redis.uri(), 10)) {
      writer.putAll(Map.of("a", "1"));
      assertThat(reader.get("a")).isEqualTo("1");

      writer.clear();

      eventually(() -> assertThat(reader.get("a")).isNull());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ashlar", "bucket4j"})
  void clientsShareOneBucket(String library) {
    try (RedisServer redis = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(redis.uri())) {
      Stream<BooleanSupplier> buckets =
          Stream.generate(
              () -> SharedLimiterBenchmark.bucketOf(library, client, 2, Duration.ofHours(1)));

      assertThat(buckets.limit(3).map(BooleanSupplier::getAsBoolean))
          .containsExactly(true, true, false);
    }
  }
}

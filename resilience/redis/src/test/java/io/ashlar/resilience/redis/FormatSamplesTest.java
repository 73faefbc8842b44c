package io.ashlar.resilience.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.RedisDump;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  private static final String LIMITS = "limits-cb6c7eed1.zip";
  private static final Instant WRITTEN = Instant.parse("2026-01-01T00:00:00Z");

  /** A permit takes a time that is no whole number of microseconds. */
  private static final Limit BUCKET = Limit.tokenBucket(Rate.of(7, Duration.ofDays(1)), 7);

  /** Each of its slices is an hour long. */
  private static final Limit WINDOW = Limit.slidingLog(Rate.of(5, Duration.ofHours(64)));

  @TempDir Path directory;

  private final RedisServer server = RedisServer.startOrSkip();
  private final RedisClient client = RedisClient.create(server.uri());

  @AfterEach
  void close() {
    client.close();
    server.close();
  }

  @Test
  void tokenBucketKeepsItsDebt() throws Exception {
    restore();
    RedisLimiter limiter = limiterAt(WRITTEN, BUCKET);

    assertThat(limiter.request("ann", 4)).isZero();
    assertThat(limiter.request("ann", 7)).isEqualTo(Duration.ofDays(1).toNanos());
  }

  @Test
  void slidingWindowReturnsEachPermitAtItsTime() throws Exception {
    restore();
    RedisLimiter limiter = limiterAt(WRITTEN.plus(Duration.ofHours(20)), WINDOW);

    assertThat(limiter.request("ann", 2)).isEqualTo(Duration.ofHours(65 - 20).toNanos());
    assertThat(limiter.request("ann", 3)).isEqualTo(Duration.ofHours(75 - 20).toNanos());
    assertThat(limiter.request("ann", 1)).isZero();
  }

  private void restore() throws Exception {
    FormatSample.extract(LIMITS, directory, this::record);
    RedisDump.restore(directory.resolve("redis.txt"), server.port());
  }

  private void record() throws IOException {
    assertThat(limiterAt(WRITTEN, BUCKET).request("ann", 3)).isZero();
    assertThat(limiterAt(WRITTEN, WINDOW).request("ann", 1)).isZero();
    assertThat(limiterAt(WRITTEN.plus(Duration.ofHours(10)), WINDOW).request("ann", 3)).isZero();
    RedisDump.write(server.port(), directory.resolve("redis.txt"));
  }

  /** Redis's clock cannot be set, so this replaces it in the text of the limiter's script. */
  @SuppressWarnings("unchecked")
  private RedisLimiter limiterAt(Instant now, Limit limit) {
    RedisScriptingAsyncCommands<String, String> redis = client.connect().async();
    InvocationHandler withFixedTime =
        (proxy, method, arguments) -> {
          if (arguments[0] instanceof String script) {
            arguments[0] =
                script.replace("redis.call('TIME')", "{" + now.getEpochSecond() + ", 0}");
          }
          return method.invoke(redis, arguments);
        };
    Object commands =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {RedisScriptingAsyncCommands.class},
            withFixedTime);
    return RedisLimiter.builder(
            (RedisScriptingAsyncCommands<String, String>) commands, "api:100%", limit)
        .rejectWhileUnavailable()
        .maxWait(Duration.ofMinutes(1))
        .build();
  }
}

package io.ashlar.cache.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.conventions.FormatSample;
import io.ashlar.conventions.RedisDump;
import io.ashlar.testkit.redis.RedisServer;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads data that an earlier build has written; see {@code docs/compatibility.md}. */
@Tag("server")
class FormatSamplesTest {
  @TempDir Path directory;

  @Test
  void readsAValueAndDoesNotMistakeALeaseForOne() throws Exception {
    FormatSample.extract("entries-cb6c7eed1.zip", directory, this::record);

    try (RedisServer server = RedisServer.startOrSkip()) {
      RedisDump.restore(directory.resolve("redis.txt"), server.port());
      try (RedisStore store = connect(server);
          TieredCache<String, String> words = cacheIn(store)) {
        assertThat(words.get("greeting")).isEqualTo("grüße");
        assertThat(words.get("being loaded")).isNull();
      }
    }
  }

  private void record() throws Exception {
    try (RedisServer server = RedisServer.startOrSkip();
        RedisStore store = connect(server);
        TieredCache<String, String> words = cacheIn(store)) {
      words.put("greeting", "grüße");
      words.get(
          "being loaded",
          key -> {
            RedisDump.write(server.port(), directory.resolve("redis.txt"));
            return "too late for the sample";
          });
    }
  }

  private static RedisStore connect(RedisServer server) {
    return RedisStore.builder(server.uri())
        .prefix("shop:")
        .timeout(Duration.ofMinutes(1))
        .connect();
  }

  private static TieredCache<String, String> cacheIn(RedisStore store) {
    return TieredCache.builder(
            Cache.builder().maximumSize(10), store.namespace("words:"), new Texts())
        .remoteTimeToLive(Duration.ofHours(1))
        .leaseTime(Duration.ofMinutes(10))
        .build();
  }
}

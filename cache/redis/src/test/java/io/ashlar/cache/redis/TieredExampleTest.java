package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cache.Cache;
import io.ashlar.testkit.redis.RedisServer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A near cache in memory, in front of a shared cache in Redis. */
class TieredExampleTest {

  @Test
  void servesRepeatedReadsFromTheNearCache() {
    try (RedisServer server = RedisServer.startOrSkip()) {
      String address = server.uri();
      CacheCodec<String, String> codec = new StringCodec();

      // snippet: two-levels
      TieredCache<String, String> words =
          TieredCache.builder(
                  Cache.builder().name("words").maximumSize(10_000),
                  RedisStore.builder(address).prefix("words:").connect(),
                  codec)
              .remoteTimeToLive(Duration.ofHours(1))
              .staleWhenLost(Duration.ofSeconds(30)) // Redis may be gone for that long
              .build();
      words.put("greeting", "hello"); // in Redis, for all processes
      String greeting = words.get("greeting"); // asks Redis, and keeps a copy until it changes
      String answer = words.get("answer", key -> "42"); // on a miss, loads and stores in Redis
      // end

      assertThat(greeting).isEqualTo("hello");
      assertThat(answer).isEqualTo("42");
      assertThat(words.get("greeting")).isEqualTo("hello");
      assertThat(words.stats().localHits()).isEqualTo(1);
      words.close();
    }
  }

  private static final class StringCodec implements CacheCodec<String, String> {
    @Override
    public byte[] encodeKey(String key) {
      return key.getBytes(UTF_8);
    }

    @Override
    public String decodeKey(byte[] bytes) {
      return new String(bytes, UTF_8);
    }

    @Override
    public byte[] encodeValue(String value) {
      return value.getBytes(UTF_8);
    }

    @Override
    public String decodeValue(byte[] bytes) {
      return new String(bytes, UTF_8);
    }
  }
}

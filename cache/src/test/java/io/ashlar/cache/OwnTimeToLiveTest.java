package io.ashlar.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The time to live of a single put, beside options that the expiration model does not draw. */
class OwnTimeToLiveTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final AtomicLong nanos = new AtomicLong();

  private CacheBuilder<Object, Object> builder() {
    return Cache.builder().maximumSize(10).ticker(nanos::get).executor(Runnable::run);
  }

  @Test
  void cacheWithoutExpiryRejectsItAndReportsNone() {
    for (var options : List.of(builder(), builder().refreshAfterWrite(MINUTE))) {
      Cache<String, String> cache = options.build(key -> "loaded");
      cache.put("a", "old");

      assertThatIllegalStateException()
          .isThrownBy(() -> cache.put("a", "new", HOUR))
          .withMessageContaining("timeToLive((key, value) -> duration)");
      assertThat(cache.get("a")).isEqualTo("old");
      assertThat(cache.expiresIn("a")).isEmpty();
    }
  }

  @Test
  void durationMustBePositiveAndMayBeUnlimited() {
    Cache<String, String> cache = builder().expireAfterWrite(MINUTE).build();

    for (Duration wrong : List.of(Duration.ZERO, MINUTE.negated())) {
      assertThatIllegalArgumentException().isThrownBy(() -> cache.put("a", "b", wrong));
    }
    cache.put("a", "b", ChronoUnit.FOREVER.getDuration());
    nanos.set(HOUR.toNanos());

    assertThat(cache.get("a")).isEqualTo("b");
    assertThat(cache.expiresIn("a")).isEmpty();
  }

  @Test
  void valueGetsNoJitterAndIsRefreshedAsOthersAre() {
    Cache<String, String> cache =
        builder()
            .timeToLive((key, value) -> HOUR)
            .jitter(0.5)
            .refreshAfterWrite(MINUTE)
            .build(key -> "loaded");
    cache.put("a", "put", Duration.ofDays(1));
    assertThat(cache.expiresIn("a")).contains(Duration.ofDays(1));

    nanos.set(MINUTE.toNanos());
    cache.get("a");

    assertThat(cache.get("a")).isEqualTo("loaded");
  }
}

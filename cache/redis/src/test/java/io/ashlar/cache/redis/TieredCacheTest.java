package io.ashlar.cache.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.Cache;
import io.ashlar.cache.CacheBuilder;
import io.ashlar.cache.CacheLoadException;
import io.ashlar.cache.RecursiveLoadException;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.FileNotFoundException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TieredCacheTest {
  private final MapStore remote = new MapStore();
  private final AtomicLong nanos = new AtomicLong();
  private final TieredCacheBuilder<String, String> options =
      new TieredCacheBuilder<>(
              Cache.builder().name("words").maximumSize(100).ticker(nanos::get),
              remote,
              new Texts())
          .ticker(nanos::get);

  private void pass(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  @Test
  void readsTheRemoteLevelOnce() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", "1");

    String first = cache.get("a");
    String second = cache.get("a");

    assertThat(first).isEqualTo("1");
    assertThat(second).isEqualTo("1");
    assertThat(remote.requests).containsExactly("get a");
    assertThat(cache.get("b")).isNull();
    assertThat(cache.stats()).isEqualTo(new TierStats(1, 1, 1, 0, 0, 0));
    assertThat(cache)
        .hasToString(
            "TieredCache[Cache[name=words, policy=AdaptiveTinyLFU, size=1, maximumSize=100]]");
  }

  @Test
  void dropsCopiesThatOtherClientsChanged() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", "1");
    remote.has("b", "1");
    cache.getAll(List.of("a", "b"));

    remote.has("a", "2");
    remote.has("b", "2");
    remote.listener.invalidated("a".getBytes(UTF_8));

    assertThat(cache.get("a")).isEqualTo("2");
    assertThat(cache.get("b")).isEqualTo("1");
    remote.listener.invalidatedAll();
    assertThat(cache.get("b")).isEqualTo("2");
    assertThat(cache.stats().invalidations()).isEqualTo(1);
    assertThat(cache.stats().flushes()).isEqualTo(1);
  }

  @Test
  void putDoesNotPopulateTheNearCache() {
    TieredCache<String, String> cache = options.build();

    cache.put("a", "1");

    assertThat(cache.localSize()).isZero();
    assertThat(cache.get("a")).isEqualTo("1");
    cache.invalidate("a");
    assertThat(cache.get("a")).isNull();
    assertThat(remote.requests).containsExactly("put a", "get a", "remove a", "get a");
  }

  @Test
  void localCopyExpiresNoLaterThanTheRemoteValue() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", "1", Duration.ofSeconds(10));
    remote.has("gone", "1", Duration.ZERO);

    cache.get("a");
    cache.get("gone");

    assertThat(cache.localSize()).isEqualTo(1);
    pass(Duration.ofSeconds(10).minusNanos(1));
    cache.get("a");
    assertThat(remote.requests).containsExactly("get a", "get gone");
    pass(Duration.ofNanos(1));
    cache.get("a");
    assertThat(remote.requests).containsExactly("get a", "get gone", "get a");
  }

  @Test
  void jitterAndLocalTimeToLiveShortenTheLifetime() {
    TieredCache<String, String> cache =
        options
            .localTimeToLive(Duration.ofSeconds(100))
            .jitter(0.5)
            .random(() -> 1L << 63) // nextDouble() is 0.5
            .build();
    remote.has("a", "1");

    cache.get("a");

    pass(Duration.ofSeconds(75).minusNanos(1));
    assertThat(cache.localSize()).isEqualTo(1);
    pass(Duration.ofNanos(1));
    assertThat(cache.localSize()).isZero();
  }

  @Test
  void servesNoLocalCopyWithoutNotifications() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", "1");
    cache.get("a");

    remote.fails = true;
    remote.listener.lost();

    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(RemoteStoreException.class)
        .hasMessageStartingWith("remote level failed")
        .hasRootCauseMessage("gone");
    assertThat(cache.get("a", key -> "from the source")).isEqualTo("from the source");
    assertThatThrownBy(() -> cache.put("a", "2")).isInstanceOf(RemoteStoreException.class);
  }

  @Test
  void servesStaleCopiesForALimitedTimeIfConfigured() {
    TieredCache<String, String> cache = options.staleWhenLost(Duration.ofSeconds(5)).build();
    remote.has("a", "1");
    cache.get("a");

    remote.fails = true;
    remote.listener.lost();
    pass(Duration.ofSeconds(5).minusNanos(1));
    remote.listener.lost(); // does not begin again

    assertThat(cache.get("a")).isEqualTo("1");
    assertThat(cache.staleness()).isEqualTo(Duration.ofSeconds(5).minusNanos(1));
    pass(Duration.ofNanos(1));
    assertThatThrownBy(() -> cache.get("a")).isInstanceOf(RemoteStoreException.class);
    remote.fails = false;
    remote.has("a", "2");
    remote.listener.restored();
    assertThat(cache.get("a")).isEqualTo("2");
    assertThat(cache.staleness()).isZero();
  }

  @Test
  void loadsAMissingValueAndStoresItRemotely() {
    TieredCache<String, String> cache = options.remoteTimeToLive(Duration.ofMinutes(1)).build();
    AtomicInteger loads = new AtomicInteger();

    String loaded = cache.get("a", key -> key + loads.incrementAndGet());
    String again = cache.get("a", key -> key + loads.incrementAndGet());

    assertThat(loaded).isEqualTo("a1");
    assertThat(again).isEqualTo("a1");
    assertThat(cache.get("a", key -> key + loads.incrementAndGet())).isEqualTo("a1");
    assertThat(remote.text("a")).isEqualTo("a1");
    assertThat(remote.values.get("a").remainingTtl()).isEqualTo(Duration.ofMinutes(1));
  }

  @Test
  void reportsAKeyThatCannotBeEncoded() {
    TieredCache<String, String> cache =
        new TieredCacheBuilder<>(Cache.builder().maximumSize(1), remote, new Texts())
            .leaseTime(Duration.ofSeconds(1))
            .build();

    assertThatThrownBy(() -> cache.get(Texts.WITHOUT_BYTES))
        .isInstanceOf(RemoteStoreException.class)
        .hasCauseInstanceOf(IllegalArgumentException.class);
    assertThat(cache.stats().remoteFailures()).isEqualTo(1);
  }

  /**
   * A new version of a program finds values of the old one. Fails if such a value stays: each
   * request would call the loader, until the value expires.
   */
  @Test
  void replacesAValueThatTheCodecCannotDecode() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", Texts.UNREADABLE);

    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(RemoteStoreException.class)
        .hasRootCauseMessage(Texts.UNREADABLE);
    assertThat(cache.get("a", key -> "new")).isEqualTo("new");

    assertThat(remote.text("a")).isEqualTo("new");
    assertThat(cache.get("a")).isEqualTo("new");
  }

  @Test
  void discardsALoadIfTheKeyChangedMeanwhile() {
    TieredCache<String, String> cache = options.build();

    String removedMeanwhile =
        cache.get(
            "a",
            key -> {
              remote.values.remove("a"); // after the source has changed; anybody's plain DEL
              return "old";
            });
    String writtenMeanwhile =
        cache.get(
            "b",
            key -> {
              remote.has("b", "new");
              return "old";
            });

    assertThat(removedMeanwhile).isEqualTo("old");
    assertThat(writtenMeanwhile).isEqualTo("old");
    assertThat(remote.text("a")).isNull();
    assertThat(cache.get("b")).isEqualTo("new");
  }

  /**
   * A caller that needs the key while it is loaded meets that load: another thread waits for it,
   * and this one is told of the cycle.
   */
  @Test
  void concurrentCallersShareOneLoad() {
    TieredCache<String, String> cache = options.build();

    assertThatThrownBy(() -> cache.get("a", key -> cache.get("a", again -> "twice")))
        .isInstanceOf(RecursiveLoadException.class);
  }

  @Test
  void reloadsForACallerAfterAChange() {
    TieredCache<String, String> cache = options.build();

    String loaded =
        cache.get(
            "a",
            key -> {
              remote.has("a", "new");
              remote.listener.invalidated("a".getBytes(UTF_8));
              return "old, not " + cache.get("a", again -> "loaded");
            });

    assertThat(loaded).isEqualTo("old, not new");
    assertThat(cache.get("a")).isEqualTo("new");
  }

  @Test
  void doesNotMistakeAForeignLeaseForAValue() {
    TieredCache<String, String> cache = options.build();

    String loaded =
        cache.get(
            "a",
            key -> {
              assertThat(remote.values).containsKey("a"); // the lease
              assertThat(cache.get("a")).isNull();
              return "1";
            });

    assertThat(loaded).isEqualTo("1");
    remote.values.put("b", new RemoteValue(Lease.next(() -> 7), RemoteValue.FOREVER));
    assertThat(cache.get("b", key -> "2")).isEqualTo("2");
    assertThat(remote.values.get("b").bytes()).isEqualTo(Lease.next(() -> 7));
  }

  @Test
  void releasesTheLeaseIfTheLoadReturnsNullOrFails() {
    TieredCache<String, String> cache = options.build();

    assertThat(cache.get("a", key -> null)).isNull();
    assertThatThrownBy(() ->
            cache.get(
                "b",
                key -> {
                  throw new FileNotFoundException(key);
                }))
        .isInstanceOf(CacheLoadException.class)
        .hasCauseInstanceOf(FileNotFoundException.class);

    assertThat(remote.values).isEmpty();
  }

  @Test
  void loadsSeveralKeysEvenIfTheRemoteLevelFails() {
    TieredCache<String, String> cache = options.build(key -> key + " loaded");
    remote.has("a", "1");

    assertThat(cache.getAll(List.of("b", "a"))).isEqualTo(Map.of("b", "b loaded", "a", "1"));
    remote.fails = true;
    assertThat(cache.getAll(List.of("c"))).isEqualTo(Map.of("c", "c loaded"));
  }

  @Test
  void warmsUpFromKnownKeys() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", "1");
    remote.has("b", "2");
    remote.has("c", "3");

    assertThat(cache.getAll(List.of("a", "nothing", "a"))).containsOnlyKeys("a");
    assertThat(cache.localSize()).isOne();
  }

  @Test
  void publishesMetrics() {
    TieredCache<String, String> cache = options.build();
    SimpleMeterRegistry registry = new SimpleMeterRegistry();
    new TierMetrics(cache).bindTo(registry);
    remote.has("a", "1");

    cache.get("a");
    cache.get("a");
    cache.get("b");
    remote.listener.invalidated("x".getBytes(UTF_8));
    remote.listener.lost();
    pass(Duration.ofSeconds(3));

    assertThat(registry.get("cache.tier.gets").tags("level", "local").functionCounter().count())
        .isEqualTo(1);
    assertThat(
            registry
                .get("cache.tier.gets")
                .tags("level", "remote", "result", "miss")
                .functionCounter()
                .count())
        .isEqualTo(1);
    assertThat(registry.get("cache.tier.invalidations").functionCounter().count()).isEqualTo(1);
    assertThat(registry.get("cache.tier.staleness").timeGauge().value(TimeUnit.SECONDS))
        .isEqualTo(3);
    assertThat(registry.get("cache.size").tags("cache", "words").gauge().value()).isEqualTo(1);
  }

  @Test
  void closesTheRemoteLevel() {
    TieredCache<String, String> cache = options.build();
    remote.has("a", "1");
    cache.get("a");

    cache.close();
    cache.close();

    assertThat(remote.closed).isTrue();
    assertThat(cache.localSize()).isZero();
    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("the cache is closed: words");
    assertThatThrownBy(() -> cache.get("a", key -> key)).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> cache.put("a", "2")).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> cache.invalidate("a")).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> cache.invalidateAll()).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void closesWhileAKeyIsBeingLoaded() {
    TieredCache<String, String> cache = options.build();

    String loaded =
        cache.get(
            "a",
            key -> {
              cache.close();
              return "1";
            });

    assertThat(loaded).isEqualTo("1");
    assertThat(cache.localSize()).isZero();
    assertThatThrownBy(() -> cache.get("a", key -> "2")).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void letsAWaitingThreadBeInterrupted() {
    RemoteStore neverResponds = new SimulatedStore(new SimulatedRedis(), true);
    TieredCache<String, String> cache =
        new TieredCacheBuilder<>(Cache.builder().maximumSize(1), neverResponds, new Texts())
            .build();

    Thread.currentThread().interrupt();

    assertThatThrownBy(() -> cache.get("a"))
        .isInstanceOf(RemoteStoreException.class)
        .hasCauseInstanceOf(InterruptedException.class);
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void rejectsALocalLevelWithWeakKeys() {
    assertThatThrownBy(() ->
            new TieredCacheBuilder<>(Cache.builder().maximumSize(1).weakKeys(), remote, new Texts())
                .build())
        .isInstanceOf(IllegalStateException.class)
        .hasMessage(
            "cache=cache, weakKeys is not supported: invalidations cannot find keys by identity");
  }

  @Test
  void rejectsALocalLevelThatDecidesHowLongCopiesLive() {
    for (CacheBuilder<Object, Object> local :
        List.of(
            Cache.builder().maximumSize(1).timeToLive((key, value) -> Duration.ofSeconds(1)),
            Cache.builder().maximumSize(1).jitter(0.5))) {
      assertThatThrownBy(new TieredCacheBuilder<>(local, new MapStore(), new Texts())::build)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("use localTimeToLive and jitter");
    }
  }

  @Test
  void rejectsOptionsOutOfRange() {
    assertThatThrownBy(() -> options.jitter(1)).hasMessage("jitter=1.0, must be >= 0 and < 1");
    assertThatThrownBy(() -> options.localTimeToLive(Duration.ZERO))
        .hasMessageContaining("localTimeToLive=");
    assertThatThrownBy(() -> options.remoteTimeToLive(Duration.ZERO))
        .hasMessageContaining("remoteTimeToLive=");
    assertThatThrownBy(() -> options.leaseTime(Duration.ZERO)).hasMessageContaining("leaseTime=");
    assertThatThrownBy(() -> options.staleWhenLost(Duration.ofMillis(-1)))
        .hasMessageContaining("staleWhenLost=");
  }
}

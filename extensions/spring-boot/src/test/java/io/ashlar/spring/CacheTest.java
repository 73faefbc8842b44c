package io.ashlar.spring;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.cache.redis.RemoteStoreException;
import io.ashlar.conventions.LogCapture;
import io.ashlar.spring.cache.AshlarCacheManager;
import io.ashlar.spring.config.Keys;
import io.ashlar.testkit.redis.RedisServer;
import io.lettuce.core.RedisClient;
import java.io.IOException;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.MapPropertySource;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import reactor.core.publisher.Mono;

class CacheTest {
  record Item(String id) implements Serializable {}

  @Configuration(proxyBeanMethods = false)
  @EnableCaching
  static class Caching {}

  static class Items {
    private final AtomicInteger loads = new AtomicInteger();
    private final CompletableFuture<String> later = new CompletableFuture<>();

    public int loads() {
      return loads.get();
    }

    public CompletableFuture<String> later() {
      return later;
    }

    private Item load(String id) throws IOException {
      loads.incrementAndGet();
      if (id.equals("broken")) {
        throw new IOException("broken");
      }
      return id.equals("none") ? null : new Item(id);
    }

    @Cacheable("items")
    public Item find(String id) throws IOException {
      return load(id);
    }

    @Cacheable(cacheNames = "items", sync = true)
    public Item findOnce(String id) throws IOException {
      return load(id);
    }

    @Cacheable("futures")
    public CompletableFuture<String> ask(String id) {
      loads.incrementAndGet();
      return completedFuture(id.equals("none") ? null : id);
    }

    @Cacheable(cacheNames = "futures", sync = true)
    public CompletableFuture<String> askOnce(String id) {
      loads.incrementAndGet();
      return later;
    }

    @Cacheable({"futures", "local"})
    public CompletableFuture<String> askForThread(String id) {
      return completedFuture(Thread.currentThread().getName());
    }

    @CachePut(cacheNames = "futures", key = "#p0")
    public CompletableFuture<String> tell(String id, String value) {
      return completedFuture(value);
    }

    @CacheEvict("futures")
    public Mono<String> forget(String id) {
      return Mono.just(id);
    }

    @CacheEvict(cacheNames = "futures", beforeInvocation = true)
    public CompletableFuture<String> forgetFirst(String id) {
      return completedFuture(id);
    }

    @CacheEvict(cacheNames = "futures", allEntries = true)
    public CompletableFuture<String> forgetAll() {
      return completedFuture("");
    }

    @CacheEvict("futures")
    public void forgetAndWait(String id) {}

    @CacheEvict("items")
    public void evict(String id) {}

    @CacheEvict(cacheNames = "items", allEntries = true)
    public void evictAll() {}
  }

  private final ApplicationContextRunner runner =
      Applications.runner(Caching.class, Items.class)
          .withPropertyValues("ashlar.cache.enabled=true");

  private static void keepsValuesAndNullsButNoFailures(Items items) throws IOException {
    for (int i = 0; i < 2; i++) {
      assertThat(items.find("tea")).isEqualTo(new Item("tea"));
      assertThat(items.findOnce("rum")).isEqualTo(new Item("rum"));
      assertThat(items.findOnce("none")).isNull();
      assertThat(items.find("none")).isNull();
      assertThat(items.ask("tea").join()).isEqualTo("tea");
      assertThat(items.ask("none").join()).isNull();
      assertThatThrownBy(() -> items.findOnce("broken")).isExactlyInstanceOf(IOException.class);
    }
    assertThat(items.loads()).isEqualTo(7);

    items.evict("tea");
    items.find("tea");
    items.evictAll();
    items.find("rum");
    assertThat(items.loads()).isEqualTo(9);
  }

  @Test
  void cachesValuesNullsAndFutures() {
    runner.run(context -> keepsValuesAndNullsButNoFailures(context.getBean(Items.class)));
  }

  @Test
  void eachCacheHasItsOwnSettings() {
    runner
        .withPropertyValues(
            "ashlar.cache.defaults.maximum-size=50",
            "ashlar.cache.defaults.jitter=0.1",
            "ashlar.cache.caches.userNames.maximum-size=7",
            "ashlar.cache.caches.items.expire-after-write=1ns")
        .run(context -> {
          CacheManager manager = context.getBean(CacheManager.class);
          assertThat(manager.getCacheNames()).containsExactlyInAnyOrder("userNames", "items");
          assertThat(
                  ((io.ashlar.cache.Cache<?, ?>) manager.getCache("userNames").getNativeCache())
                      .maximum())
              .isEqualTo(7);
          assertThat(
                  ((io.ashlar.cache.Cache<?, ?>) manager.getCache("other").getNativeCache())
                      .maximum())
              .isEqualTo(50);
          Items items = context.getBean(Items.class);
          await().until(() -> items.find("tea") != null && items.loads() > 1);
        });
  }

  @Test
  void nullsAreNotCachedOnRequest() {
    runner
        .withPropertyValues("ashlar.cache.defaults.cache-nulls=false")
        .run(context -> {
          Items items = context.getBean(Items.class);
          for (int i = 0; i < 2; i++) {
            assertThat(items.find("none")).isNull();
            assertThat(items.findOnce("none")).isNull();
            assertThat(items.ask("tea").join()).isEqualTo("tea");
          }
          assertThat(items.loads()).isEqualTo(5);
        });
  }

  @Test
  void callersShareAFutureButCannotCancelItAndAFailureIsNotCached() {
    runner.run(context -> {
      Items items = context.getBean(Items.class);
      items.askOnce("tea").cancel(true);
      CompletableFuture<String> second = items.askOnce("tea");
      assertThat(items.loads()).isOne();

      items.later().completeExceptionally(new IOException());

      assertThatThrownBy(second::join).hasCauseExactlyInstanceOf(IOException.class);
      items.askOnce("tea");
      assertThat(items.loads()).isEqualTo(2);
    });
  }

  @Test
  void conditionalOperationsReportWhatTheyFound() {
    runner.run(context -> {
      Cache cache = context.getBean(CacheManager.class).getCache("items");

      assertThat(cache.putIfAbsent("a", null)).isNull();
      assertThat(cache.putIfAbsent("a", 1).get()).isNull();
      assertThat(cache.evictIfPresent("a")).isTrue();
      assertThat(cache.invalidate()).isFalse();
      cache.put("b", 2);
      assertThat(cache.invalidate()).isTrue();
    });
  }

  @Test
  @Tag("long")
  void backsOffIfTheApplicationChoosesAnotherCacheManager() {
    runner
        .withBean(CacheManager.class, ConcurrentMapCacheManager::new)
        .run(context -> assertThat(context).doesNotHaveBean(AshlarCacheManager.class));
    try (var context =
        Applications.builder("{spring.cache.type: none, ashlar.cache.enabled: true}", Caching.class)
            .run()) {
      assertThat(context.getBean(CacheManager.class)).isInstanceOf(NoOpCacheManager.class);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void methodThatReturnsAFutureDoesNotWaitForRedis(boolean isTransactionAware) {
    try (RedisServer redis = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(redis.uri())) {
      runner
          .withPropertyValues(
              "ashlar.cache.defaults.shared=true",
              "ashlar.cache.redis.timeout=20s",
              "ashlar.cache.transaction-aware=" + isTransactionAware,
              "ashlar.cache.redis.uris=" + redis.uri())
          .run(context -> {
            Items items = context.getBean(Items.class);
            Cache cache = context.getBean(CacheManager.class).getCache("futures");
            cache.put("rum", "old");
            cache.put("tea", "old");
            var commands = client.connect().async();
            commands.clientPause(2_000).get();
            Future<String> endOfPause = commands.get("any");

            items.tell("gin", "tonic").join();
            items.forget("rum").block();
            items.forgetFirst("tea").join();
            List<CompletableFuture<String>> results =
                Stream.of("tea", "gin", "rum").map(items::ask).toList();

            assertThat(endOfPause).isNotDone();
            assertThat(results).map(CompletableFuture::join).containsExactly("tea", "tonic", "rum");
            assertThat(items.loads()).isEqualTo(2);
            items.forgetAll().join();
            assertThat(items.ask("gin").join()).isEqualTo("gin");
            redis.kill();
            assertThat(items.ask("ale").join()).isEqualTo("ale");
            assertThatThrownBy(() -> items.forgetAndWait("ale"))
                .isInstanceOf(RemoteStoreException.class);
          });
    }
  }

  @Test
  void missOfASharedCacheRunsTheMethodInAnotherThread() {
    try (RedisServer redis = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(redis.uri())) {
      runner
          .withPropertyValues(
              "ashlar.cache.caches.futures.shared=true",
              "ashlar.cache.redis.timeout=20s",
              "ashlar.cache.redis.uris=" + redis.uri())
          .run(context -> {
            Items items = context.getBean(Items.class);
            context.getBean(CacheManager.class).getCache("local").put("rum", "from the next cache");
            client.connect().sync().clientPause(2_000); // The misses must not arrive too early.

            CompletableFuture<String> inNeither = items.askForThread("tea");
            CompletableFuture<String> inTheNext = items.askForThread("rum");

            assertThat(inNeither.join()).isEqualTo("ashlar-cache-retrieve");
            assertThat(inTheNext.join()).isEqualTo("ashlar-cache-retrieve");
          });
    }
  }

  @Test
  void clearingInTheBackgroundSurvivesAStop() {
    try (RedisServer redis = RedisServer.startOrSkip()) {
      var instance =
          runner.withPropertyValues(
              "ashlar.cache.defaults.shared=true",
              "ashlar.cache.redis.timeout=20s",
              "ashlar.cache.redis.uris=" + redis.uri());
      instance.run(context -> {
        Cache cache = context.getBean(CacheManager.class).getCache("futures");
        cache.put("gin", "tonic");
        assertThat(cache.retrieve("gin").join()).isNotNull();
        context.getBean(Items.class).forgetAll().join();
      });

      instance.run(context ->
          assertThat(context.getBean(CacheManager.class).getCache("futures").get("gin")).isNull());
    }
  }

  @Test
  void instancesShareValuesInRedisAndWorkWithoutIt() {
    try (RedisServer redis = RedisServer.startOrSkip()) {
      ApplicationContextRunner shared =
          runner.withPropertyValues(
              "ashlar.cache.defaults.shared=true",
              "ashlar.cache.redis.timeout=20s",
              "ashlar.cache.redis.uris=" + redis.uri());
      shared.run(first ->
          shared.run(second -> {
            Items ada = first.getBean(Items.class);
            Items bob = second.getBean(Items.class);
            keepsValuesAndNullsButNoFailures(ada);
            assertThatThrownBy(() -> ada.askOnce("ale")).hasMessageContaining("Remove sync = true");
            assertThat(bob.find("rum")).isEqualTo(new Item("rum"));
            assertThat(bob.loads()).isZero();

            Thread.currentThread().interrupt(); // As a time limit does after a slow commit.
            ada.evictAll();
            assertThat(Thread.interrupted()).isTrue();
            await().until(() -> bob.find("rum") != null && bob.loads() == 1);

            AshlarCacheManager manager = first.getBean(AshlarCacheManager.class);
            Cache cache = manager.getCache("items");
            assertThatThrownBy(() -> cache.get(new Object()))
                .hasMessageContaining("cannot be converted to a unique string");
            assertThatThrownBy(() -> cache.put("a", new Object()))
                .hasMessageContaining("make it Serializable");
            assertThatThrownBy(() -> cache.putIfAbsent("a", 1))
                .hasMessageContaining("no atomic putIfAbsent");
            assertThat(manager.healthDetails().get("items")).isEqualTo("connected to Redis");

            try (RedisClient client = RedisClient.create(redis.uri())) {
              assertThat(client.connect().sync().info("clients"))
                  .as("two instances with two caches each")
                  .contains("tracking_clients:2");
            }

            redis.kill();
            assertThat(ada.find("gin")).isEqualTo(ada.findOnce("gin"));
            assertThatThrownBy(ada::evictAll).isInstanceOf(RemoteStoreException.class);
            assertThatThrownBy(() -> ada.evict("gin")).isInstanceOf(RemoteStoreException.class);
            await()
                .until(() ->
                    manager.healthDetails().get("items").toString().startsWith("without Redis"));
          }));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "itmes, 1",
    "item, 1",
    "Items, 0",
    "it-ems, 0",
    "items, 0",
    "users, 0",
    "itemsById, 0"
  })
  void warnsOfAConfiguredNameThatResemblesThatOfAnUnconfiguredCache(String name, int warnings) {
    runner
        .withPropertyValues("ashlar.cache.caches." + name + ".maximum-size=5")
        .run(context -> {
          try (LogCapture log = LogCapture.of(AshlarCacheManager.class)) {
            context.getBean(Items.class).find("tea");
            context.getBean(Items.class).find("rum");

            assertThat(log.messages())
                .hasSize(warnings)
                .allMatch(
                    line -> line.contains("the cache items") && line.contains("caches." + name));
          }
        });
  }

  @Test
  void failedPutDoesNotLeaveTheOldValue() {
    try (RedisServer redis = RedisServer.startOrSkip();
        RedisClient client = RedisClient.create(redis.uri().toString())) {
      var operator = client.connect().sync();
      operator.configSet("requirepass", "a b@c");
      runner
          .withPropertyValues(
              "ashlar.cache.caches.prices.shared=true",
              "spring.data.redis.host=127.0.0.1",
              "spring.data.redis.port=" + redis.port(),
              "spring.data.redis.password=a b@c",
              "spring.data.redis.timeout=20s")
          .run(context -> {
            Cache prices = context.getBean(CacheManager.class).getCache("prices");
            prices.put("tea", 10);
            assertThat(operator.keys("*tea")).hasSize(1);
            operator.configSet("min-replicas-to-write", "1");

            prices.put("tea", 20);

            assertThat(prices.get("tea")).isNull();
            assertThat(prices.get("tea", () -> 20)).isEqualTo(20);
            operator.configSet("min-replicas-to-write", "0");
            await().atMost(Duration.ofMinutes(1)).until(() -> operator.keys("*tea").isEmpty());
          });
    }
  }

  @Test
  void differentKeysHaveDifferentRedisKeys() {
    assertThat(
            Stream.of(
                    new SimpleKey("a,b", "c"),
                    new SimpleKey("a", "b,c"),
                    new Item(null),
                    new Item("null"),
                    Map.of("a", 1),
                    Optional.of("a"),
                    Optional.of(""),
                    Optional.empty(),
                    1L,
                    "1",
                    "~java.lang.Long:1",
                    new Date(1_000),
                    new Date(1_900))
                .map(Keys::text))
        .doesNotHaveDuplicates();
    assertThatThrownBy(() -> Keys.text(new SimpleKey(List.of(new Object()), 2026)))
        .hasMessageContaining("cannot be converted to a unique string");
  }

  @Test
  void putWaitsForTheCommitAndEntriesAreRefreshedOnRequest() {
    runner
        .withPropertyValues(
            "ashlar.cache.transaction-aware=true",
            "ashlar.cache.caches.items.refresh-after-write=1ms")
        .run(context -> {
          Cache cache = context.getBean(CacheManager.class).getCache("other");
          TransactionSynchronizationManager.initSynchronization();
          try {
            cache.put("a", 1);
            assertThat(cache.get("a")).isNull();
            TransactionSynchronizationUtils.triggerAfterCommit();
            assertThat(cache.get("a")).isNotNull();
          } finally {
            TransactionSynchronizationManager.clear();
          }
          Items items = context.getBean(Items.class);
          await().until(() -> items.findOnce("tea") != null && items.loads() > 1);
          Cache refreshed = context.getBean(CacheManager.class).getCache("items");
          await()
              .pollInSameThread()
              .until(() ->
                  Thread.currentThread()
                      .equals(refreshed.<Object>get("tea", Thread::currentThread)));
        });
  }

  @Test
  void methodWithoutSyncIsRefreshedOnceItsValueIsOld() {
    runner
        .withPropertyValues(
            "ashlar.cache.caches.items.refresh-after-write=1ms",
            "ashlar.cache.caches.futures.refresh-after-write=1h")
        .run(context -> {
          Items items = context.getBean(Items.class);
          items.ask("tea").join();
          items.ask("tea").join();
          assertThat(items.loads()).isOne();

          await().until(() -> items.find("tea") != null && items.loads() > 3);
        });
  }

  @Test
  void keyIsNotIdentifiedByTheStringOfAnApplicationsClass() {
    class Customer {
      @Override
      public String toString() {
        return "Ann Lee";
      }
    }

    assertThatThrownBy(() -> Keys.text(new Customer())).hasMessageContaining("#user.id");
  }

  @Test
  void keysIgnoreTheOrderOfSetsAndHaveTheFullNameOfTheirType() {
    record Id(int value) {}

    assertThat(Keys.text(new LinkedHashSet<>(List.of("a", "b"))))
        .isEqualTo(Keys.text(new LinkedHashSet<>(List.of("b", "a"))));
    assertThat(Keys.text(new Id(1))).contains(Id.class.getName());
  }

  enum Currency {
    CAD,
    USD;

    @Override
    public String toString() {
      return "$";
    }
  }

  /**
   * A lookup of no ids must not get the entry of a method without parameters, which has all rows.
   */
  @Test
  void keysWithTheSamePartsOrTheSameStringStayDistinct() {
    assertThat(
            Stream.of(
                    SimpleKey.EMPTY,
                    List.of(),
                    Set.of(),
                    Map.of(),
                    Optional.empty(),
                    new int[0],
                    Currency.CAD,
                    Currency.USD,
                    ByteBuffer.wrap(new byte[] {1}),
                    ByteBuffer.wrap(new byte[] {2}))
                .map(Keys::text))
        .doesNotHaveDuplicates();
    assertThat(Keys.text(new ArrayList<>(List.of(1)))).isEqualTo(Keys.text(List.of(1)));
  }

  /** A client can send an unpaired surrogate in JSON, and so replace the entry of another key. */
  @Test
  void keysOfTheJdksTypesStayDistinctInUtf8() {
    assertThat(
            Stream.of(
                    "a?",
                    "a" + Character.MIN_HIGH_SURROGATE,
                    "a" + Character.MIN_LOW_SURROGATE,
                    Map.entry("a=b", "c"),
                    Map.entry("a", "b=c"),
                    new Time(1_000),
                    new Time(1_500),
                    Timestamp.from(Instant.ofEpochSecond(1, 1)),
                    Timestamp.from(Instant.ofEpochSecond(1, 2)))
                .map(key -> ByteBuffer.wrap(Keys.text(key).getBytes(StandardCharsets.UTF_8))))
        .doesNotHaveDuplicates();
    String teacup = Character.toString(0x1F375);
    assertThat(Keys.text(teacup)).isEqualTo(teacup);
  }

  @Test
  @Tag("long")
  void nullThatIsNotCachedRemovesTheOldValueAndNeedsNoRedis() {
    try (RedisServer redis = RedisServer.startOrSkip()) {
      runner
          .withPropertyValues(
              "ashlar.cache.caches.items.shared=true",
              "ashlar.cache.caches.items.cache-nulls=false",
              "ashlar.cache.redis.timeout=20s",
              "ashlar.cache.redis.uris=" + redis.uri())
          .run(context -> {
            Cache cache = context.getBean(CacheManager.class).getCache("items");
            cache.put("tea", 1);
            cache.put("tea", null);
            assertThat(cache.get("tea")).isNull();

            redis.kill();

            assertThat(context.getBean(Items.class).find("none")).isNull();
          });
    }
  }

  /** The key v2::a of the cache items would be the key a of the cache items::v2. */
  @ParameterizedTest
  @ValueSource(strings = {"items::v2", "items:"})
  void sharedCacheRejectsANameThatOverlapsTheKeysOfAnother(String name) {
    runner
        .withInitializer(context ->
            context
                .getEnvironment()
                .getPropertySources()
                .addFirst(
                    new MapPropertySource(
                        "own", Map.of("ashlar.cache.caches.[" + name + "].shared", true))))
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("must not contain ::"));
  }

  @ParameterizedTest
  @CsvSource({"app:users, app:users", "user-cache, userCache", "[user.info], user.info"})
  void cacheKeepsItsSettingsHoweverItsNameIsSpelt(String configured, String used) {
    Applications.runner(Caching.class)
        .withInitializer(context ->
            context
                .getEnvironment()
                .getPropertySources()
                .addFirst(
                    new MapPropertySource(
                        "own", Map.of("ashlar.cache.caches." + configured + ".maximum-size", 7))))
        .run(context -> {
          Object cache = context.getBean(CacheManager.class).getCache(used).getNativeCache();
          assertThat(((io.ashlar.cache.Cache<?, ?>) cache).maximum()).isEqualTo(7);
        });
  }

  @Test
  void specificationOfCaffeineIsNotIgnored() {
    Applications.runner(Caching.class)
        .withPropertyValues(
            "ashlar.cache.enabled=true", "spring.cache.caffeine.spec=expireAfterWrite=1s")
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("spring.cache.caffeine.spec", "ashlar.cache.defaults"));
  }
}

package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.spring.rpc.RpcClients;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A mistake stops the start with a message that names the property or the method. */
class MistakesTest {
  private static void assertFails(ApplicationContextRunner runner, String expected) {
    runner.run(context ->
        assertThat(Applications.messages(context.getStartupFailure())).contains(expected));
  }

  /** The first property is the wrong one. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "gaurds.stock.deadline=1s",
        "guards.stock.retry.max-atempts=3",
        "guards.stock.retry.max-atempts=3 guards.stock.retry.budget=false",
        "guards.stock.retry.max-attempts=0",
        "guards.stock.retry.initial-backoff=1h",
        "guards.stock.breaker.failure-rate=50",
        "guards.stock.breaker.slow-call-rate=0.5",
        "guards.stock.deadline=0",
        "guards.stock.deadline=soon",
        "guards.stock.time-limit=-1s",
        "guards.stock.bulkhead.max-calls=0",
        "guards.stock.ignore-exceptions=java.lang.String",
        "guards.stock.rate-limit.permits=0",
        "guards.stock.rate-limit.burst=0 guards.stock.rate-limit.permits=1",
        "guards.stock.retry-on=io.ashlar.resilience.breaker.CircuitOpenException",
        "guards.stock.rate-limit.max-wait=1s guards.stock.rate-limit.permits=1 guards.stock.rate-limit.per-key=true",
        "cache.defaults.maximum-size=-1",
        "cache.caches.items.expire-after-wirte=1s",
        "cache.caches.items.expire-after-write=-1s",
        "cache.caches.items.expire-after-access=1s cache.caches.items.shared=true",
        "cache.redis.uris= cache.caches.items.shared=true",
        "http.services.a.addresses=http://host:80",
        "http.services.a.addresses=host:70000",
        "http.services.a.addresses=host:0",
        "http.services.a.addresses=host:1 http.services.a.dns=host:1",
        "http.services.a.dns=localhost:1 http.services.a.scheme=https",
        "http.services.a.scheme=ftp",
        "http.services.a.policy=fastest http.services.a.addresses=[::1]:80",
        "http.services.a.guard=unknown http.services.a.addresses=host:80",
        "http.discovery=true",
        "cache.caches.items.refresh-after-write=1s cache.caches.items.shared=true",
        "rpc.server.prot=1",
        "rpc.clients.a.ssl-bundle=unknown rpc.clients.a.addresses=host:80",
        "rpc.clients.a.timeout=0 rpc.clients.a.addresses=host:80",
        "rpc.clients.a.max-attempts=0 rpc.clients.a.addresses=host:80",
        "rpc.clients.a.max-message-size=4GB rpc.clients.a.addresses=host:80",
        "rpc.clients.a.services=java.lang.String rpc.clients.a.addresses=host:80"
      })
  @Tag("long")
  void wrongPropertyIsNamed(String properties) {
    String[] all = Stream.of(properties.split(" ")).map(p -> "ashlar." + p).toArray(String[]::new);

    assertFails(
        Applications.runner(CacheTest.Caching.class)
            .withPropertyValues("ashlar.cache.enabled=true")
            .withPropertyValues(all),
        all[0].split("=")[0]);
  }

  static class UnknownGuard {
    @Guarded("stokc")
    public void read() {}
  }

  static class Private {
    @Guarded("stock")
    private void read() {}
  }

  static class WrongFallback {
    @Guarded(value = "stock", fallback = "other")
    public String read(int id) {
      return "";
    }

    int other(int id) {
      return 0;
    }

    String other(long id) {
      return "";
    }

    String other(int id, String noException) {
      return "";
    }
  }

  static class WrongTypeArgument {
    @Guarded(value = "stock", fallback = "other")
    public List<String> read() {
      return List.of();
    }

    List<Integer> other() {
      return List.of();
    }
  }

  static class GuardedFallback {
    @Guarded(value = "stock", fallback = "other")
    public void read() {}

    @Guarded("stock")
    public void other() {}
  }

  static class UnknownVariable {
    @Guarded(value = "stock", key = "#p0 + #usr")
    public void read(String user) {}
  }

  static class UnknownIndex {
    @Guarded(value = "stock", key = "#p1")
    public void read(String user) {}
  }

  static class KeyWithoutLimit {
    @Guarded(value = "stock", key = "#user")
    public void read(String user) {}
  }

  static class Reactive {
    @Guarded("stock")
    public org.reactivestreams.Publisher<String> read() {
      return null;
    }
  }

  static class PlainFuture {
    @Guarded("stock")
    public Future<String> read() {
      return null;
    }
  }

  @RpcService
  static class NoInterface {}

  static Stream<Arguments> wrongBeans() {
    return Stream.of(
        Arguments.of(
            UnknownGuard.class, "ashlar.guards.stokc is not configured; the guards are [stock]"),
        Arguments.of(Private.class, "Private.read: a proxy cannot intercept"),
        Arguments.of(WrongTypeArgument.class, "the fallback other must be"),
        Arguments.of(GuardedFallback.class, "its own @Guarded would be ignored"),
        Arguments.of(WrongFallback.class, "the fallback other must be"),
        Arguments.of(UnknownVariable.class, "the key uses #usr, but the parameters are [user]"),
        Arguments.of(UnknownIndex.class, "the key uses #p1"),
        Arguments.of(KeyWithoutLimit.class, "ashlar.guards.stock.rate-limit.per-key=true"),
        Arguments.of(Reactive.class, "return a CompletableFuture"),
        Arguments.of(PlainFuture.class, "return a CompletableFuture"),
        Arguments.of(NoInterface.class, "implement one interface"));
  }

  @ParameterizedTest
  @MethodSource("wrongBeans")
  void wrongAnnotationIsNamed(Class<?> bean, String expected) {
    assertFails(
        Applications.runner(bean).withPropertyValues("ashlar.guards.stock.deadline=1s"), expected);
  }

  @Test
  void lazyApplicationIsCheckedAtItsStart() {
    String yaml = "{spring.main.lazy-initialization: true, logging.level.root: 'off'}";

    Throwable failure = catchThrowable(Applications.builder(yaml, UnknownGuard.class)::run);

    assertThat(Applications.messages(failure)).contains("ashlar.guards.stokc");
  }

  @Test
  void propertyOfAMissingModuleIsNamed() {
    ApplicationContextRunner withoutRpc =
        Applications.runner().withClassLoader(new FilteredClassLoader("io.ashlar.rpc"));

    withoutRpc.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(RpcClients.class));
    assertFails(
        withoutRpc.withPropertyValues("ashlar.rpc.server.port=1"),
        "ashlar.rpc.server.port is unknown");
  }
}

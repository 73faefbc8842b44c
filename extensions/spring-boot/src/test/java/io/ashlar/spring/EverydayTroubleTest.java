package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.cache.LocalCache;
import io.ashlar.resilience.limiter.RateLimitedException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cache.CacheManager;
import org.springframework.core.env.MapPropertySource;

/** Situations that users of other starters have reported. */
class EverydayTroubleTest {
  @ParameterizedTest
  @CsvSource({"app:users, app:users", "user-cache, userCache", "[user.info], user.info"})
  void cacheKeepsItsSettingsHoweverItsNameIsSpelt(String configured, String used) {
    Applications.runner(CacheTest.Caching.class)
        .withInitializer(context ->
            context
                .getEnvironment()
                .getPropertySources()
                .addFirst(
                    new MapPropertySource(
                        "own", Map.of("ashlar.cache.caches." + configured + ".maximum-size", 7))))
        .run(context -> {
          Object cache = context.getBean(CacheManager.class).getCache(used).getNativeCache();
          assertThat(((LocalCache<?, ?>) cache).maximum()).isEqualTo(7);
        });
  }

  @Test
  void specificationOfCaffeineIsNotIgnored() {
    Applications.runner(CacheTest.Caching.class)
        .withPropertyValues(
            "ashlar.cache.enabled=true", "spring.cache.caffeine.spec=expireAfterWrite=1s")
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("spring.cache.caffeine.spec", "ashlar.cache.defaults"));
  }

  interface Client {
    @Guarded(value = "api", key = "#user", fallback = "unknown")
    String find(Object user);

    default String unknown(Object user, RateLimitedException rejection) {
      return "later";
    }
  }

  /** As the clients of HTTP interfaces, of rpc and of Spring Data are. */
  @Test
  void guardsTheInterfaceOfAJdkProxyAndComparesKeysByValue() {
    InvocationHandler handler =
        (proxy, method, arguments) ->
            method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : method.getName().equals("find") ? "found" : method.invoke(this, arguments);
    Applications.runner()
        .withBean(
            Client.class,
            () ->
                (Client)
                    Proxy.newProxyInstance(
                        Client.class.getClassLoader(), new Class<?>[] {Client.class}, handler))
        .withPropertyValues(
            "ashlar.guards.api.rate-limit.permits=1",
            "ashlar.guards.api.rate-limit.period=1h",
            "ashlar.guards.api.rate-limit.per-key=true")
        .run(context -> {
          Client client = context.getBean(Client.class);

          assertThat(client.find(new String[] {"ada"})).isEqualTo("found");
          assertThat(client.find(new String[] {"ada"})).isEqualTo("later");
          assertThatThrownBy(() -> client.find(new Object()))
              .hasMessageContaining("needs a toString()");
        });
  }

  @Test
  void clientStartsBeforeItsDnsNameResolves() {
    Applications.runner()
        .withPropertyValues(
            "ashlar.http.services.a.dns=[zz::]:80", "ashlar.rpc.clients.a.dns=[zz::]:80")
        .run(context -> assertThat(context).hasNotFailed());
  }
}

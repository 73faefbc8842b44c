package io.ashlar.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URL;
import java.time.Duration;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.AnnotatedBeanDefinitionReader;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.FullyQualifiedAnnotationBeanNameGenerator;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.javapoet.ClassName;
import org.springframework.web.client.RestClient;

/**
 * An application with a cache and a {@code RestClient}, before and after the starter is added.
 * Spring Boot detects the cache provider on the class path, from which each case hides the others.
 */
@Tag("long")
class ExistingApplicationTest {
  private static final String BOOT =
      "org.springframework.*\\.(Aop|Cache|(Data)?Redis|Ssl|(Rest|Http|ImperativeHttp)Client)AutoConfiguration";
  private static final String BOOT_AND_STARTER = BOOT + "|io.ashlar.*";

  private static RedisServer redis;
  private static HttpServer server;

  @Configuration(proxyBeanMethods = false)
  @EnableCaching
  public static class Prices {
    private final RestClient client;

    public Prices(RestClient.Builder builder) {
      client = builder.baseUrl("http://127.0.0.1:" + server.getAddress().getPort()).build();
    }

    @Cacheable("prices")
    public String of(String item) {
      return client.put().body(item).retrieve().body(String.class);
    }

    @CacheEvict("prices")
    public void forget(String item) {}
  }

  private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

  private record Behavior(String manager, List<String> requests, Set<String> beans) {}

  @BeforeAll
  static void start() throws IOException {
    redis = RedisServer.startOrSkip();
    server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext(
        "/",
        exchange -> {
          try (exchange) {
            REQUESTS.add(
                new TreeMap<>(exchange.getRequestHeaders())
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(200, 1);
            exchange.getResponseBody().write('7');
          }
        });
    server.start();
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.stop(0);
      redis.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "JCacheCacheManager, org.springframework.data",
    "RedisCacheManager, javax.cache",
    "CaffeineCacheManager, javax.cache org.springframework.data",
    "ConcurrentMapCacheManager, javax.cache org.springframework.data com.github.benmanes"
  })
  void starterAddsOnlyItsCheck(String manager, String hiddenPackages) throws Exception {
    Behavior before = run(application(BOOT, hiddenPackages));

    Behavior after = run(application(BOOT_AND_STARTER, hiddenPackages));

    assertThat(after.manager).isEqualTo(before.manager).isEqualTo(manager);
    assertThat(after.requests).isEqualTo(before.requests).hasSize(2);
    assertThat(after.beans)
        .containsAll(before.beans)
        .filteredOn(name -> !before.beans.contains(name))
        .containsOnly(
            "io.ashlar.spring.config.AshlarPropertiesAutoConfiguration", "ashlarStartupCheck");
    assertThat(processAheadOfTime(application(BOOT_AND_STARTER, hiddenPackages)))
        .anyMatch(file -> file.contains("AshlarProperties"));
  }

  private static GenericApplicationContext application(
      String autoConfigurations, String hiddenPackages) {
    var context = new GenericApplicationContext();
    context.setClassLoader(
        new FilteredClassLoader(hiddenPackages.split(" ", -1)) {
          /** Hides the AOT hints of a hidden library. */
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            List<URL> found = Collections.list(super.getResources(name));
            found.removeIf(
                url -> url.getPath().contains("spring-data") && hiddenPackages.contains(".data"));
            return Collections.enumeration(found);
          }
        });
    context.getBeanFactory().setBeanClassLoader(context.getClassLoader());
    TestPropertyValues.of("spring.cache.cache-names=prices", "spring.data.redis.url=" + redis.uri())
        .applyTo(context);
    var reader = new AnnotatedBeanDefinitionReader(context);
    reader.setBeanNameGenerator(FullyQualifiedAnnotationBeanNameGenerator.INSTANCE);
    reader.register(Prices.class);
    reader.register(Configurations.getClasses(Applications.autoConfigurations(autoConfigurations)));
    return context;
  }

  private static Behavior run(GenericApplicationContext context) {
    try (context) {
      context.refresh();
      REQUESTS.clear();
      Prices prices = context.getBean(Prices.class);
      CacheManager manager = context.getBean(CacheManager.class);
      for (int round = 0; round < 2; round++) {
        // Spring Data Redis 4 writes asynchronously.
        assertThat(prices.of("tea")).isEqualTo("7");
        await().pollDelay(Duration.ZERO).until(() -> manager.getCache("prices").get("tea") != null);
        assertThat(prices.of("tea")).isEqualTo("7");
        prices.forget("tea");
        await().pollDelay(Duration.ZERO).until(() -> manager.getCache("prices").get("tea") == null);
      }
      return new Behavior(
          manager.getClass().getSimpleName(),
          List.copyOf(REQUESTS),
          Set.of(context.getBeanDefinitionNames()));
    }
  }

  /** Runs the generator of {@code process-aot}, and returns the names of its source files. */
  private static Set<String> processAheadOfTime(GenericApplicationContext context) {
    var files = new InMemoryGeneratedFiles();
    var generation =
        new DefaultGenerationContext(new NameGenerator(ClassName.get("example", "Shop")), files);
    new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
    generation.writeGeneratedContent();
    return files.getGeneratedFiles(GeneratedFiles.Kind.SOURCE).keySet();
  }
}

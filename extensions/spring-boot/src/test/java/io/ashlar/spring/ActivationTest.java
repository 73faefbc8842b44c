package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.resilience.Guard;
import io.ashlar.spring.guard.Guards;
import java.util.List;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The starter changes only what the application asks for. */
class ActivationTest {
  static class Billing {
    @InboxListener(topic = "orders", group = "billing")
    void bill(String order) {}
  }

  @Test
  void addsOnlyItsCheckToAnApplicationThatAsksForNothing() {
    new ApplicationContextRunner()
        .withUserConfiguration(Plain.class)
        .run(without ->
            Applications.runner(Plain.class)
                .run(with ->
                    assertThat(
                            Stream.of(with.getBeanDefinitionNames())
                                .filter(name -> !without.containsBean(name)))
                        .containsExactlyInAnyOrder(
                            "io.ashlar.spring.config.AshlarPropertiesAutoConfiguration",
                            "ashlarStartupCheck")));
  }

  static class Plain {
    @Bean
    DataSource database() {
      return new DriverManagerDataSource();
    }
  }

  @Test
  void cacheOfTheApplicationIsNeverReplacedSilently() {
    ApplicationContextRunner redis =
        Applications.runner(CacheTest.Caching.class)
            .withPropertyValues(
                "spring.cache.redis.time-to-live=1m", "ashlar.guards.a.deadline=1s");

    // This runner lacks Spring Boot's own cache manager.
    redis.run(context ->
        assertThat(Applications.messages(context.getStartupFailure())).contains("CacheManager"));
    redis
        .withPropertyValues("ashlar.cache.enabled=true")
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("spring.cache.redis would be ignored"));
  }

  @Test
  void annotationThatNothingServesStopsTheStart() {
    Applications.runner(Billing.class)
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("@InboxListener on the bean", "a DataSource"));
    Applications.runner(GuardedTest.Stock.class)
        .withClassLoader(new FilteredClassLoader("io.ashlar.resilience"))
        .run(context ->
            assertThat(Applications.messages(context.getStartupFailure()))
                .contains("@Guarded on the bean"));
  }

  @Test
  void disabledPartsKeepTheirPropertiesAndAnnotations() {
    Applications.runner(Billing.class, GuardedTest.Stock.class)
        .withPropertyValues(
            "ashlar.disabled=guards,messaging,rpc",
            "ashlar.rpc.server.port=1",
            "ashlar.guards.stock.deadline=1s")
        .run(context -> {
          Guards guards = context.getBean(Guards.class);

          assertThat(context.getBean(GuardedTest.Stock.class))
              .isExactlyInstanceOf(GuardedTest.Stock.class);
          assertThat(
                  List.of(
                      guards.get("stock"),
                      guards.get("stock", "ada"),
                      guards.withoutRetry("stock")))
              .containsOnly(Guard.none());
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

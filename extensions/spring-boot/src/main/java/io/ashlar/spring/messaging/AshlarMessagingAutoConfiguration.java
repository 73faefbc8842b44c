package io.ashlar.spring.messaging;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.kafka.KafkaBusBuilder;
import io.ashlar.messaging.metrics.MessagingMetrics;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.outbox.OutboxBuilder;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.spring.config.ConditionalOnPart;
import io.ashlar.spring.config.Part;
import io.ashlar.spring.config.Section;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionManager;
import org.springframework.util.ClassUtils;

/** Supplies a bus, an outbox and the inboxes, if the application has a database. */
@AutoConfiguration(
    afterName = "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration")
@ConditionalOnClass({Outbox.class, DataSourceUtils.class})
@EnableConfigurationProperties(MessagingProperties.class)
@ConditionalOnPart(Part.MESSAGING)
class AshlarMessagingAutoConfiguration {
  static final Section SECTION = new Section("ashlar.messaging");

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnSingleCandidate(DataSource.class)
  static class Parts {

    @Bean
    @ConditionalOnMissingBean
    Bus ashlarBus(MessagingProperties properties) {
      Section section = SECTION.child("kafka");
      MessagingProperties.Kafka kafka = properties.kafka();
      if (kafka.bootstrapServers().isEmpty()) {
        throw section.invalid(
            "bootstrap-servers", kafka.bootstrapServers(), "set it, or declare a Bus bean");
      }
      return section.build(() -> {
        KafkaBusBuilder builder = KafkaBus.builder(String.join(",", kafka.bootstrapServers()));
        kafka.properties().forEach(builder::property);
        return builder.build();
      });
    }

    @Bean
    @ConditionalOnMissingBean
    Serializer ashlarSerializer(ConfigurableListableBeanFactory beans) {
      ClassLoader loader = beans.getBeanClassLoader();
      return Stream.of(
              "tools.jackson.databind.json.JsonMapper",
              "com.fasterxml.jackson.databind.ObjectMapper")
          .filter(name -> ClassUtils.isPresent(name, loader))
          .map(name -> beans.getBeanProvider(ClassUtils.resolveClassName(name, loader)))
          .flatMap(mappers -> Stream.ofNullable(mappers.getIfAvailable()))
          .findFirst()
          .map(Parts::serializerOf)
          .orElseGet(Serializer::none);
    }

    /** Uses reflection, because the mappers of Jackson 2 and 3 have no common type. */
    private static Serializer serializerOf(Object mapper) {
      Method write = ClassUtils.getMethod(mapper.getClass(), "writeValueAsBytes", Object.class);
      Method read = ClassUtils.getMethod(mapper.getClass(), "readValue", byte[].class, Class.class);
      return Serializer.of(
          value -> (byte[]) invoke(write, mapper, value),
          (bytes, type) -> invoke(read, mapper, bytes, type));
    }

    private static Object invoke(Method method, Object mapper, Object... arguments)
        throws Exception {
      try {
        return method.invoke(mapper, arguments);
      } catch (InvocationTargetException e) {
        throw e.getCause() instanceof Exception cause ? cause : e;
      }
    }

    /**
     * Adds a new tracker to all transaction managers. The tracker is not a bean, because Boot would
     * then add it to some of the managers again.
     */
    private static TransactionTracker track(DataSource dataSource, Stream<?> managers) {
      TransactionTracker tracker = new TransactionTracker(dataSource);
      managers.forEach(manager -> {
        if (manager instanceof ConfigurableTransactionManager configurable) {
          configurable.addListener(tracker);
        }
      });
      return tracker;
    }

    @Bean
    @Lazy(false) // The relay has work even if no bean sends.
    @ConditionalOnMissingBean
    @DependsOnDatabaseInitialization
    Outbox ashlarOutbox(
        MessagingProperties properties,
        DataSource dataSource,
        Bus bus,
        Serializer serializer,
        ObjectProvider<Tracing> tracing,
        Environment environment) {
      Section section = SECTION.child("outbox");
      String name =
          Optional.ofNullable(properties.outbox().name())
              .or(() -> Optional.ofNullable(environment.getProperty("spring.application.name")))
              .orElseThrow(
                  () -> section.invalid("name", null, "set it, or spring.application.name"));
      if (properties.installSchema()) {
        Schema.install(dataSource);
      }
      OutboxBuilder builder =
          section.child("name").build(() -> Outbox.builder(dataSource, bus, name));
      builder.serializer(serializer);
      tracing.ifAvailable(builder::tracing);
      section.set("poll-interval", properties.outbox().pollInterval(), builder::pollInterval);
      section.set("linger", properties.outbox().linger(), builder::linger);
      section.set("retention", properties.outbox().retention(), builder::retention);
      try {
        return builder.build();
      } catch (IllegalStateException e) {
        throw new IllegalStateException(
            "check ashlar.messaging.install-schema and ashlar.messaging.outbox.name: "
                + e.getMessage(),
            e);
      }
    }

    @Bean
    TransactionalOutbox ashlarTransactionalOutbox(
        Outbox outbox, DataSource dataSource, ObjectProvider<TransactionManager> managers) {
      return new TransactionalOutbox(outbox, dataSource, track(dataSource, managers.stream()));
    }

    @Bean
    Inboxes ashlarInboxes(
        MessagingProperties properties,
        DataSource dataSource,
        PlatformTransactionManager transactions,
        TransactionalOutbox outbox,
        Bus bus,
        Serializer serializer,
        ObjectProvider<Tracing> tracing,
        ConfigurableListableBeanFactory beans) {
      return new Inboxes(
          properties.inboxes(),
          isolation ->
              new SpringTransactions(dataSource, transactions, outbox.tracker(), isolation),
          bus,
          serializer,
          tracing.getIfAvailable(Tracing::none),
          beans);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Meters {
      @Bean
      MeterBinder ashlarMessagingMetrics(Outbox outbox, Inboxes inboxes) {
        return registry -> {
          MessagingMetrics.of(outbox).bindTo(registry);
          inboxes.follow(inbox -> MessagingMetrics.of(inbox).bindTo(registry));
        };
      }
    }
  }
}

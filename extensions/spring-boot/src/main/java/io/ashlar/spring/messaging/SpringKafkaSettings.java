package io.ashlar.spring.messaging;

import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.kafka.KafkaBusBuilder;
import io.ashlar.spring.config.Section;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;
import org.springframework.kafka.core.ConsumerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** The client properties that result from {@code spring.kafka.*}. */
record SpringKafkaSettings(Map<String, ?> producer, Map<String, ?> consumer, Map<String, ?> admin) {
  private static final String SERVERS = "bootstrap.servers";
  private static final Section SECTION = new Section("spring.kafka");

  /** Returns empty if the application has no Kafka settings. */
  static Optional<SpringKafkaSettings> find(BeanFactory beans, Environment environment) {
    boolean hasSpringKafka =
        ClassUtils.isPresent(
            "org.springframework.kafka.core.KafkaAdmin",
            SpringKafkaSettings.class.getClassLoader());
    Optional<SpringKafkaSettings> ofFactories =
        hasSpringKafka ? Factories.read(beans) : Optional.empty();
    return ofFactories.or(() -> read(Binder.get(environment)));
  }

  /** Boot has already applied SSL bundles and service connections to these beans. */
  private static final class Factories {
    static Optional<SpringKafkaSettings> read(BeanFactory beans) {
      ProducerFactory<?, ?> producer = beans.getBeanProvider(ProducerFactory.class).getIfUnique();
      ConsumerFactory<?, ?> consumer = beans.getBeanProvider(ConsumerFactory.class).getIfUnique();
      KafkaAdmin admin = beans.getBeanProvider(KafkaAdmin.class).getIfUnique();
      return producer == null || consumer == null || admin == null
          ? Optional.empty()
          : Optional.of(
              new SpringKafkaSettings(
                  producer.getConfigurationProperties(),
                  consumer.getConfigurationProperties(),
                  admin.getConfigurationProperties()));
    }
  }

  /** Without Boot's Kafka beans, only the properties that need no translation are supported. */
  private static Optional<SpringKafkaSettings> read(Binder binder) {
    Map<String, Object> common = new HashMap<>();
    binder
        .bind("spring.kafka.bootstrap-servers", Bindable.listOf(String.class))
        .ifBound(servers -> common.put(SERVERS, servers));
    binder
        .bind(SECTION.prefix(), Bindable.mapOf(String.class, String.class))
        .orElseGet(Map::of)
        .forEach((name, value) -> {
          if (name.startsWith("properties.") || name.equals("security.protocol")) {
            common.put(name.replaceFirst("^properties\\.", ""), value);
          } else if (!name.startsWith("bootstrap")) {
            throw SECTION.invalid(
                name,
                "(hidden)",
                "this needs one ProducerFactory and one ConsumerFactory of Spring Kafka."
                    + " Add them, or set ashlar.messaging.kafka.bootstrap-servers and .properties");
          }
        });
    return common.containsKey(SERVERS)
        ? Optional.of(new SpringKafkaSettings(common, common, common))
        : Optional.empty();
  }

  KafkaBusBuilder toBuilder() {
    String servers = serversOf(producer);
    if (!servers.equals(serversOf(consumer))) {
      throw SECTION.invalid(
          "consumer.bootstrap-servers",
          serversOf(consumer),
          "it differs from the producer's: set ashlar.messaging.kafka.bootstrap-servers");
    }
    return KafkaBus.builder(servers).inherit(producer, consumer, admin);
  }

  private static String serversOf(Map<String, ?> client) {
    Object servers = client.get(SERVERS);
    return servers instanceof Collection<?> list
        ? StringUtils.collectionToCommaDelimitedString(list)
        : String.valueOf(servers);
  }
}

package io.ashlar.spring.messaging;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The properties of the outbox, the inboxes and their bus.
 *
 * @param enabled Whether the outbox and the inboxes are configured.
 * @param installSchema Whether missing tables are created at the start, instead of by migrations.
 * @param kafka The connection to Kafka, unless the application declares a Bus bean.
 * @param outbox The outbox.
 * @param inboxes Inboxes by consumer group.
 */
@ConfigurationProperties(prefix = "ashlar.messaging", ignoreUnknownFields = false)
record MessagingProperties(
    @DefaultValue("true") boolean enabled,
    @DefaultValue("false") boolean installSchema,
    @DefaultValue Kafka kafka,
    @DefaultValue Relay outbox,
    @DefaultValue Map<String, Group> inboxes) {
  /**
   * The properties of Kafka.
   *
   * @param bootstrapServers Brokers, each as host:port.
   * @param properties Additional properties of Kafka's clients, by their own names.
   */
  record Kafka(
      @DefaultValue List<String> bootstrapServers, @DefaultValue Map<String, String> properties) {}

  /**
   * The properties of the outbox.
   *
   * @param name Name of the outbox. A database schema serves only one. Default:
   *     spring.application.name.
   * @param pollInterval How often an idle relay looks for messages. Default: 100 ms.
   * @param linger How long the relay lets messages gather before it sends them. Default: 2 ms.
   * @param retention How long sent messages are kept. Default: 7 days.
   */
  record Relay(
      @Nullable String name,
      @Nullable Duration pollInterval,
      @Nullable Duration linger,
      @Nullable Duration retention) {}

  /**
   * The properties of one consumer group.
   *
   * @param concurrency Number of threads for each topic. Default: 1.
   * @param maxAttempts Number of failures after which a message is a dead letter. Default: 20.
   * @param timeout Time after which a listener is interrupted and its attempt fails. Default: 5
   *     minutes.
   * @param pollInterval How often an idle inbox looks for changes by a failover or an operator.
   *     Default: 10 seconds.
   * @param idHeader Header that identifies messages of foreign producers. Default: ce_id.
   * @param retention How long ids are kept. Default: 7 days.
   */
  record Group(
      @Nullable Integer concurrency,
      @Nullable Integer maxAttempts,
      @Nullable Duration timeout,
      @Nullable Duration pollInterval,
      @Nullable String idHeader,
      @Nullable Duration retention) {}
}

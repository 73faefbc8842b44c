/**
 * Messages and background tasks that are neither lost nor applied twice.
 *
 * <p>Start with {@link io.ashlar.messaging.outbox.Outbox} and {@link
 * io.ashlar.messaging.inbox.Inbox}.
 *
 * <p><b>This module is a preview</b>, so it has had fewer tests.
 */
module io.ashlar.messaging {
  requires transitive io.ashlar.resilience;
  requires transitive java.sql;
  requires org.slf4j;
  requires static kafka.clients;
  requires static lettuce.core;
  requires static micrometer.core;
  requires static micrometer.observation;
  requires static org.jspecify;

  exports io.ashlar.messaging;
  exports io.ashlar.messaging.inbox;
  exports io.ashlar.messaging.kafka;
  exports io.ashlar.messaging.memory;
  exports io.ashlar.messaging.metrics;
  exports io.ashlar.messaging.outbox;
  exports io.ashlar.messaging.schema;
  exports io.ashlar.messaging.task;
}

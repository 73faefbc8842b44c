/**
 * Messages, background tasks and events that are neither lost nor applied twice.
 *
 * <p>Start with {@link io.ashlar.messaging.outbox.Outbox} and {@link
 * io.ashlar.messaging.inbox.Inbox}.
 */
module io.ashlar.messaging {
  requires transitive io.ashlar.resilience;
  requires transitive io.ashlar.storage.log;
  requires transitive java.sql;
  requires io.ashlar.network.codec;
  requires org.slf4j;
  requires static kafka.clients;
  requires static lettuce.core;
  requires static micrometer.core;
  requires static micrometer.observation;
  requires static com.fasterxml.jackson.databind;
  requires static org.jspecify;
  requires static tools.jackson.databind;

  exports io.ashlar.messaging;
  exports io.ashlar.messaging.event;
  exports io.ashlar.messaging.inbox;
  exports io.ashlar.messaging.kafka;
  exports io.ashlar.messaging.log;
  exports io.ashlar.messaging.metrics;
  exports io.ashlar.messaging.outbox;
  exports io.ashlar.messaging.schema;
  exports io.ashlar.messaging.task;
}

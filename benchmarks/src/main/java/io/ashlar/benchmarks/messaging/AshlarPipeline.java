package io.ashlar.benchmarks.messaging;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.kafka.KafkaBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Ashlar's outbox and inbox with their defaults. */
final class AshlarPipeline implements Pipeline {
  private final DataSource database;
  private final Bus bus;
  private final Outbox outbox;
  private @Nullable Inbox inbox;

  AshlarPipeline(DataSource database, String broker) {
    this.database = database;
    Schema.install(database);
    bus = KafkaBus.builder(broker).build();
    bus.createTopic(TOPIC, 1);
    outbox = Outbox.builder(database, bus, "shop").build();
  }

  @Override
  public void consume(Consumer<String> handler) {
    inbox =
        Inbox.builder(database, bus, TOPIC, "billing")
            .build(String.class, (connection, message) -> handler.accept(message.payload()));
  }

  @Override
  public void send(Connection transaction, String key, String payload) {
    outbox.send(transaction, TOPIC, key, payload);
  }

  @Override
  public void commit(Connection transaction) throws SQLException {
    transaction.commit(); // Sending has already woken the relay.
  }

  @Override
  public long relayed() {
    return outbox.stats().sent();
  }

  @Override
  public void close() {
    if (inbox != null) {
      inbox.close();
    }
    outbox.close();
    bus.close();
  }
}

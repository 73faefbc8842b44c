package io.ashlar.sharding.transaction;

import static io.ashlar.sharding.Databases.eventually;
import static io.ashlar.sharding.transaction.Bank.add;
import static java.lang.Integer.parseInt;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.MessageHandler;
import io.ashlar.messaging.log.LogBus;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.schema.Schema;
import io.ashlar.sharding.jdbc.Jdbc;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The transfer as a saga without a coordinator: each bank reacts to the events of the other. Outbox
 * and inbox make each reaction happen once. No single place knows where a transfer stands.
 */
@Tag("ci")
class ChoreographyExampleTest {
  @Test
  @SuppressWarnings("try")
  void declinedCreditIsRefunded(@TempDir Path folder) throws Exception {
    try (Bank bank = new Bank();
        Bus bus = LogBus.open(folder)) {
      Schema.install(bank.east);
      Schema.install(bank.west);
      bank.reset(100, 460);
      try (Outbox fromEast = Outbox.builder(bank.east, bus).build();
          Outbox fromWest = Outbox.builder(bank.west, bus).build()) {
        MessageHandler<String> creditOrDecline =
            (connection, message) -> {
              String credit = "update account set cents = cents + ? where cents + ? <= 500";
              int cents = parseInt(message.payload());
              if (Jdbc.update(connection, credit, cents, cents) == 0) {
                fromWest.send(connection, "declined", "account", message.payload());
              }
            };
        MessageHandler<String> refund =
            (connection, message) -> add(connection, parseInt(message.payload()), 0);

        try (Inbox west =
                Inbox.builder(bank.west, bus, "debited", "west")
                    .build(String.class, creditOrDecline);
            Inbox east =
                Inbox.builder(bank.east, bus, "declined", "east").build(String.class, refund)) {
          for (String cents : List.of("30", "50")) {
            Jdbc.transaction(
                bank.east,
                connection -> {
                  add(connection, -parseInt(cents), 0);
                  return fromEast.send(connection, "debited", "account", cents);
                });
          }

          eventually(() -> assertThat(bank.balances()).isEqualTo("70 490"));
        }
      }
    }
  }
}

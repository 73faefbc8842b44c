package io.ashlar.examples.shop.notifications;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Repository;

/** The optional mails that a customer wants. A request for payment is always sent. */
record Preferences(boolean receipts, boolean reminders) {
  /** The table of preferences. */
  @Repository
  static class Store {
    private final JdbcClient jdbc;

    Store(JdbcClient jdbc) {
      this.jdbc = jdbc;
    }

    Preferences of(String customer) {
      return jdbc.sql("SELECT receipts, reminders FROM preference WHERE customer = ?")
          .param(customer)
          .query((row, number) -> new Preferences(row.getBoolean(1), row.getBoolean(2)))
          .optional()
          .orElse(new Preferences(true, true));
    }

    void save(String customer, Preferences chosen) {
      jdbc.sql(
              """
              INSERT INTO preference VALUES (?, ?, ?)
              ON CONFLICT (customer) DO UPDATE SET receipts = excluded.receipts, reminders = excluded.reminders
              """)
          .params(customer, chosen.receipts(), chosen.reminders())
          .update();
    }
  }
}

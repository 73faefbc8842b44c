package io.ashlar.examples.shop.payments;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.shop.contract.PaymentSettled;
import io.ashlar.examples.shop.contract.Payments;
import io.ashlar.examples.shop.platform.ShopProperties;
import io.ashlar.spring.RpcService;
import io.ashlar.spring.messaging.TransactionalOutbox;
import java.lang.reflect.Method;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.health.contributor.Status;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.web.client.RestClient;

/**
 * Charges orders, and records the results. The order's id is the provider's idempotency key, so a
 * crash between the call and the commit leads to a second call but not to a second charge.
 */
@RpcService
class Ledger implements Payments {
  private record Charge(long cents, Method method) {}

  private record Refund(long cents, Status status) {}

  private final JdbcClient jdbc;
  private final TransactionalOutbox outbox;
  private final RestClient provider;

  Ledger(
      JdbcClient jdbc,
      TransactionalOutbox outbox,
      ShopProperties shop,
      PaymentsPart.Provider properties) {
    this.jdbc = jdbc;
    this.outbox = outbox;
    provider = shop.client(properties.url());
  }

  @Override
  public Payment pay(String orderId, long cents, Method method) {
    Optional<Payment> settled =
        jdbc.sql("SELECT status, url FROM payment WHERE order_id = ? AND status <> 'PENDING'")
            .param(orderId)
            .query(Ledger::map)
            .optional();
    if (settled.isPresent()) {
      return settled.get();
    }
    // Asking again while a payment is pending also covers a webhook that was lost.
    Payment payment =
        requireNonNull(post("/charges", orderId, new Charge(cents, method)).body(Payment.class));
    return jdbc.sql(
            """
            INSERT INTO payment AS p (order_id, cents, status, url) VALUES (?, ?, ?, ?)
            ON CONFLICT (order_id) DO UPDATE SET status = CASE p.status WHEN 'PENDING' THEN excluded.status ELSE p.status END
            RETURNING status, url
            """)
        .params(orderId, cents, payment.status().name(), payment.url())
        .query(Ledger::map)
        .single();
  }

  @Override
  public long refund(String orderId) {
    Refund refund = requireNonNull(post("/refunds", orderId, Map.of()).body(Refund.class));
    jdbc.sql(
            """
            INSERT INTO payment (order_id, cents, status, url) VALUES (?, 0, 'REFUNDED', '')
            ON CONFLICT (order_id) DO UPDATE SET status = 'REFUNDED' WHERE payment.status <> 'DECLINED'
            """)
        .param(orderId)
        .update();
    return refund.status() == Status.REFUNDED ? refund.cents() : 0;
  }

  /** Records in the caller's transaction that a pending payment has arrived. */
  void settle(String orderId) {
    String settle = "UPDATE payment SET status = 'PAID' WHERE order_id = ? AND status = 'PENDING'";
    if (jdbc.sql(settle).param(orderId).update() == 1) {
      outbox.send(PaymentSettled.TOPIC, orderId, new PaymentSettled(orderId));
    }
  }

  private RestClient.ResponseSpec post(String path, String key, Object body) {
    return provider
        .post()
        .uri(path)
        .header("Idempotency-Key", key)
        .contentType(MediaType.APPLICATION_JSON)
        .body(body)
        .retrieve();
  }

  private static Payment map(ResultSet row, int number) throws SQLException {
    return new Payment(Status.valueOf(row.getString("status")), row.getString("url"));
  }
}

package io.ashlar.examples.shop.notifications;

import io.ashlar.examples.shop.contract.OrderChanged;
import io.ashlar.examples.shop.platform.ShopProperties;
import io.ashlar.messaging.Serializer;
import io.ashlar.messaging.Tracing;
import io.ashlar.messaging.metrics.MessagingMetrics;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.messaging.task.Task;
import io.ashlar.messaging.task.TaskOptions;
import io.ashlar.messaging.task.TaskQueue;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.retry.Backoff;
import io.ashlar.spring.InboxListener;
import io.lettuce.core.RedisClient;
import io.micrometer.core.instrument.MeterRegistry;
import java.sql.Connection;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;

/**
 * Turns changes of orders into mails. Each hop can repeat its message, and the next one removes the
 * duplicate: the inbox by the message's number, the queue by the task's id, and the mail server by
 * the idempotency key.
 */
@Component
class Notifier implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Notifier.class);

  /** The purpose of a mail, and its subject. */
  enum Kind {
    PAYMENT_DUE("Please pay for "),
    REMINDER("Reminder: please pay for "),
    CONFIRMED("Confirmed: "),
    CANCELLED("Cancelled: ");

    private final String subject;

    Kind(String subject) {
      this.subject = subject;
    }
  }

  /**
   * The payload of a task.
   *
   * @param postponed how often the rate limit has delayed it
   */
  record Mail(Kind kind, OrderChanged order, int postponed) {
    String key() {
      return order.orderId() + ":" + kind;
    }

    TaskOptions after(Duration delay) {
      return TaskOptions.ofDefaults().withId(key() + ":" + postponed).withDelay(delay);
    }
  }

  private final JdbcTemplate jdbc;
  private final Preferences.Store preferences;
  private final RestClient mailServer;
  private final KeyedLimiter limiter;
  private final Duration remindAfter;
  private final CompletableFuture<TaskQueue<Mail>> tasks = new CompletableFuture<>();

  Notifier(
      JdbcTemplate jdbc,
      Preferences.Store preferences,
      RedisClient redis,
      Outbox outbox,
      Serializer serializer,
      ShopProperties shop,
      NotificationsPart.Settings settings,
      Tracing tracing,
      MeterRegistry meters) {
    this.jdbc = jdbc;
    this.preferences = preferences;
    mailServer = shop.client(settings.url());
    limiter = settings.limit().limiter("mails");
    remindAfter = settings.remindAfter();
    // The workers start before build() returns, and may need the queue.
    tasks.complete(
        TaskQueue.builder(redis, "mails", Mail.class)
            .serializer(serializer)
            .outbox(outbox)
            .tracing(tracing)
            .maxAttempts(100)
            .backoff(Backoff.equalJitter(Duration.ofSeconds(1), Duration.ofMinutes(10)))
            .build(this::send));
    MessagingMetrics.of(tasks.join()).bindTo(meters);
  }

  @InboxListener(topic = OrderChanged.TOPIC, group = "notifications")
  void onChange(OrderChanged order) {
    submit(new Mail(Kind.valueOf(order.kind().name()), order, 0), Duration.ZERO);
    if (order.kind() == OrderChanged.Kind.PAYMENT_DUE) {
      jdbc.update("INSERT INTO unpaid_order VALUES (?) ON CONFLICT DO NOTHING", order.orderId());
      submit(new Mail(Kind.REMINDER, order, 0), remindAfter);
    } else {
      jdbc.update("DELETE FROM unpaid_order WHERE order_id = ?", order.orderId());
    }
  }

  /** The task commits together with the inbox's record of the message. */
  private void submit(Mail mail, Duration delay) {
    jdbc.execute(
        (Connection connection) -> tasks.join().submit(connection, mail, mail.after(delay)));
  }

  private void send(Task<Mail> task) {
    Mail mail = task.payload();
    if (!isWanted(mail)) {
      return;
    }
    String customer = mail.order().customer();
    long wait = limiter.request(customer, 1, limiter.now());
    if (wait != 0) {
      // Submit a new task instead of throwing, so that a postponement does not count as a failed
      // attempt.
      Mail later = new Mail(mail.kind(), mail.order(), mail.postponed() + 1);
      tasks
          .join()
          .submit(later, later.after(Duration.ofNanos(wait).multipliedBy(later.postponed())));
      return;
    }
    mailServer
        .post()
        .uri("/mails")
        .header("Idempotency-Key", mail.key())
        .contentType(MediaType.APPLICATION_JSON)
        .body(Map.of("to", customer, "subject", mail.kind().subject + mail.order().items()))
        .retrieve()
        .toBodilessEntity();
    LOG.atInfo()
        .addKeyValue("order", mail.order().orderId())
        .addKeyValue("kind", mail.kind())
        .log("Mail sent");
  }

  /**
   * Returns whether a mail should still be sent. This is decided when the mail is due, because
   * orders and preferences change while a task waits.
   */
  private boolean isWanted(Mail mail) {
    OrderChanged order = mail.order();
    return switch (mail.kind()) {
      case PAYMENT_DUE -> isUnpaid(order);
      case REMINDER -> preferences.of(order.customer()).reminders() && isUnpaid(order);
      case CONFIRMED, CANCELLED -> preferences.of(order.customer()).receipts();
    };
  }

  private boolean isUnpaid(OrderChanged order) {
    return !jdbc.queryForList("SELECT 1 FROM unpaid_order WHERE order_id = ?", order.orderId())
        .isEmpty();
  }

  @Override
  public void close() {
    tasks.join().close();
  }
}

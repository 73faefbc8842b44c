package io.ashlar.spring;

import static io.ashlar.spring.Applications.messages;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.messaging.inbox.Message;
import io.ashlar.messaging.outbox.Outbox;
import io.ashlar.spring.messaging.Inboxes;
import io.ashlar.spring.messaging.TransactionalOutbox;
import io.ashlar.testkit.postgres.PostgresServer;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@Tag("long")
class MessagingTest {
  private static final Duration LONG = Duration.ofMinutes(2);

  private final DataSource database =
      new DriverManagerDataSource(PostgresServer.shared().createDatabase());
  private final JdbcTemplate jdbc = new JdbcTemplate(database);

  record Order(String id, long cents) {}

  static class Shop {
    final JdbcTemplate jdbc;
    final TransactionalOutbox outbox;

    Shop(JdbcTemplate jdbc, TransactionalOutbox outbox) {
      this.jdbc = jdbc;
      this.outbox = outbox;
    }

    // snippet: messaging
    @Transactional
    public void place(Order order) {
      outbox.send("orders", order.id(), order); // a TransactionalOutbox
      jdbc.update("INSERT INTO orders VALUES (?, ?)", order.id(), order.cents());
    }

    @InboxListener(topic = "orders", group = "billing")
    public void bill(Order order) {
      jdbc.update("INSERT INTO invoices VALUES (?, ?)", order.id(), order.cents());
    }

    // end

    @Transactional
    @InboxListener(topic = "${topic:orders}", group = "audit")
    public void audit(Message<Order> message) throws IOException {
      jdbc.update("INSERT INTO audits VALUES (?, ?)", message.key(), message.attempt());
      if (message.payload().cents() == 13) {
        throw new IOException("unlucky");
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  static class Transactions {}

  static class Twice {
    @InboxListener(topic = "a", group = "b")
    void one(String payload) {}

    @InboxListener(topic = "a", group = "b")
    void other(String payload) {}
  }

  static class Generic {
    @InboxListener(topic = "a", group = "b")
    void handle(List<Order> payload) {}
  }

  static class Asynchronous {
    @InboxListener(topic = "a", group = "b")
    CompletableFuture<Void> handle(String payload) {
      return new CompletableFuture<>();
    }
  }

  private ApplicationContextRunner unconfigured(Class<?>... beans) {
    return Applications.runner(beans)
        .withUserConfiguration(Transactions.class)
        .withBean(DataSource.class, () -> database)
        .withBean(JdbcTemplate.class, () -> jdbc)
        .withBean(PlatformTransactionManager.class, () -> new JdbcTransactionManager(database));
  }

  private ApplicationContextRunner application(Class<?>... beans) {
    return Applications.withMessaging(unconfigured(beans))
        .withPropertyValues("ashlar.messaging.install-schema=true");
  }

  private List<String> ids(String table) {
    return jdbc.queryForList("SELECT id FROM " + table, String.class);
  }

  @Test
  void messagesAndHandlersCommitWithSpringsTransactions() {
    Stream.of("orders", "invoices", "audits")
        .forEach(
            table -> jdbc.execute("CREATE TABLE " + table + " (id text, n bigint CHECK (n > 0))"));

    application(Shop.class)
        .withPropertyValues("ashlar.messaging.inboxes.audit.max-attempts=1")
        .run(context -> {
          Shop shop = context.getBean(Shop.class);
          Inboxes inboxes = context.getBean(Inboxes.class);
          SimpleMeterRegistry registry = new SimpleMeterRegistry();
          context.getBean("ashlarMessagingMetrics", MeterBinder.class).bindTo(registry);

          assertThatThrownBy(() -> shop.place(new Order("rolled back", 0)))
              .hasMessageContaining("check constraint");
          shop.place(new Order("unlucky", 13));
          shop.place(new Order("fine", 5));

          await()
              .atMost(LONG)
              .untilAsserted(() -> {
                assertThat(ids("invoices")).containsExactlyInAnyOrder("unlucky", "fine");
                assertThat(inboxes.get("orders", "audit").listDeadLetters(9))
                    .singleElement()
                    .satisfies(letter ->
                        assertThat(letter.failure()).isEqualTo("java.io.IOException: unlucky"));
                assertThat(ids("audits")).containsExactly("fine");
              });
          assertThat(inboxes.healthDetails()).containsOnlyKeys("audit/orders", "billing/orders");
          assertThatIllegalArgumentException().isThrownBy(() -> inboxes.get("orders", "nobody"));
          assertThatThrownBy(
                  () -> context.getBean(TransactionalOutbox.class).send("orders", "a", "b"))
              .isInstanceOf(IllegalTransactionStateException.class);

          inboxes.stop();
          inboxes.start();
          assertThat(registry.find("ashlar.messaging.inbox.lag").gauges()).hasSize(2);
        });
  }

  @Scope("prototype")
  static class Prototype {
    @InboxListener(topic = "a", group = "prototype")
    void handle(String payload) {}
  }

  @Scope(value = "prototype", proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class Scoped {
    @InboxListener(topic = "a", group = "scoped")
    void handle(String payload) {}
  }

  /** Without an inbox, the annotation would silently have no effect. */
  @Test
  void listenerThatIsNotASingletonHasAnInbox() {
    application(Prototype.class, Scoped.class)
        .run(context ->
            assertThat(context.getBean(Inboxes.class).healthDetails())
                .containsOnlyKeys("prototype/a", "scoped/a"));
  }

  @Test
  void mistakesStopTheStartAndAreNamed() {
    String kafka = "ashlar.messaging.kafka.bootstrap-servers=localhost:1";
    fails(
        unconfigured().withPropertyValues("ashlar.messaging.enabled=true"),
        "ashlar.messaging.kafka.bootstrap-servers");
    fails(unconfigured().withPropertyValues(kafka), "set it, or spring.application.name");
    fails(
        unconfigured().withPropertyValues(kafka, "ashlar.messaging.outbox.name=shop"),
        "ashlar.messaging.install-schema");
    fails(
        unconfigured().withPropertyValues(kafka, "ashlar.messaging.kafka.properties.lingr.ms=1"),
        "the property lingr.ms");
    fails(
        application(Shop.class).withPropertyValues("ashlar.messaging.inboxes.biling.concurrency=2"),
        "inboxes.biling matches no");
    fails(
        application(Shop.class)
            .withPropertyValues("ashlar.messaging.inboxes.billing.concurrency=0"),
        "inboxes.billing.concurrency");
    fails(
        application().withPropertyValues("ashlar.messaging.outbox.name=other"),
        "belongs to the outbox shop");
    fails(application(Twice.class), "registered twice");
    fails(application(Generic.class), "not generic");
    fails(application(Asynchronous.class), "must return void");
    unconfigured()
        .withPropertyValues("ashlar.messaging.enabled=false")
        .run(context -> assertThat(context).doesNotHaveBean(Outbox.class));
  }

  private static void fails(ApplicationContextRunner runner, String message) {
    runner.run(context -> assertThat(messages(context.getStartupFailure())).contains(message));
  }

  record WithCallbacks(JdbcTemplate jdbc) {
    @InboxListener(topic = "orders", group = "callbacks")
    void on(Message<String> message) {
      assertThat(message.attempt()).as("only the retry gets further").isEqualTo(2);
      jdbc.execute("SET LOCAL search_path = tenant");
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean readOnly) {
              catchThrowable(
                  () -> jdbc.update("INSERT INTO invoices VALUES (?::int)", message.payload()));
            }

            @Override
            public void afterCommit() {
              throw new AssertionError("too late to fail, and not a RuntimeException");
            }
          });
    }
  }

  @Test
  void callbacksKeepTheListenersSettingsAndCannotFalsifyItsOutcome() {
    jdbc.execute("CREATE SCHEMA tenant CREATE TABLE invoices (id int)");
    application(WithCallbacks.class)
        .withPropertyValues("ashlar.messaging.inboxes.callbacks.max-attempts=2")
        .run(context -> {
          Inbox inbox = context.getBean(Inboxes.class).get("orders", "callbacks");
          context
              .getBean(Bus.class)
              .send(
                  "orders",
                  Stream.of("1", "x")
                      .map(id -> new Envelope(id, Map.of(), id.getBytes(UTF_8)))
                      .toList());

          await()
              .atMost(LONG)
              .until(() -> inbox.stats().handled() == 1 && inbox.backlog().dead() == 1);

          assertThat(ids("tenant.invoices")).containsExactly("1");
          assertThat(inbox.listDeadLetters(1).get(0).failure()).contains("swallowed an SQL error");
        });
  }
}

package io.ashlar.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ashlar.messaging.Bus;
import io.ashlar.messaging.Envelope;
import io.ashlar.testkit.postgres.PostgresServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.MediaType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Isolation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;

/** An operator repairs a whole application over HTTP. */
@Tag("ci")
class MessagingEndpointTest {
  private static final String INBOX = "/billing:orders";

  @TempDir Path directory;
  private RestClient actuator;

  record Paid(String orderId) {}

  record Refunded(String orderId) {}

  @Configuration(proxyBeanMethods = false)
  static class Billing {
    final DataSource database =
        new DriverManagerDataSource(PostgresServer.shared().createDatabase());
    final List<String> handled = new CopyOnWriteArrayList<>();

    @Bean
    DataSource dataSource() {
      return database;
    }

    @Bean
    JdbcTransactionManager transactionManager() {
      return new JdbcTransactionManager(database);
    }

    List<String> handled() {
      return handled;
    }

    @Transactional(isolation = Isolation.SERIALIZABLE)
    @InboxListener(topic = "orders", group = "billing")
    public void on(Paid paid) {
      handled.add(
          paid
              + " "
              + new JdbcTemplate(database)
                  .queryForObject("SHOW transaction_isolation", String.class));
    }

    @Transactional(isolation = Isolation.SERIALIZABLE)
    @InboxListener(topic = "orders", group = "billing", type = "refund")
    public void on(Refunded refunded) {
      handled.add(refunded.toString());
    }
  }

  @Test
  void listenersKeepTheirIsolationAndJsonSettingsAndAnOperatorRemovesADeadLetter() {
    String yaml =
        """
        server: {port: 0, address: 127.0.0.1}
        spring.jackson.property-naming-strategy: SNAKE_CASE
        management.endpoints.web.exposure.include: messaging
        management.endpoint.messaging.access: unrestricted
        ashlar.messaging: {install-schema: true, directory: '%s'}
        """
            .formatted(directory);
    try (var context =
        Applications.builder(yaml, Billing.class).web(WebApplicationType.SERVLET).run()) {
      actuator =
          RestClient.create(
              "http://127.0.0.1:"
                  + context.getEnvironment().getProperty("local.server.port")
                  + "/actuator/messaging");
      post(INBOX, "{'action': 'pause'}");
      context
          .getBean(Bus.class)
          .send(
              "orders",
              Stream.of("Unknown", "Paid", "refund").map(MessagingEndpointTest::message).toList());
      assertThat(get("")).contains("ashlarOutbox", "billing:orders", "is paused");

      post(INBOX, "{'action': 'resume'}");
      awaitDeadLetter();
      assertThat(post(INBOX, "{'action': 'retry', 'id': 'Unknown'}")).contains("true");
      awaitDeadLetter();
      assertThat(post(INBOX, "{'action': 'discard', 'id': 'Unknown'}")).contains("true");

      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() ->
              assertThat(context.getBean(Billing.class).handled().stream().distinct())
                  .containsExactly("Paid[orderId=17] serializable", "Refunded[orderId=17]"));
      assertThat(get(INBOX + "?limit=1")).isEqualTo("[]");
      assertThat(post(INBOX, "{'action': 'retry-all'}")).contains("0");
      assertThat(post(INBOX, "{'action': 'resume', 'partition': '0'}")).contains("false");
      assertThat(
              post(
                  "/ashlarOutbox",
                  "{'action': 'replay', 'topic': 'orders', 'since': '2026-01-01T00:00:00Z'}"))
          .contains("0");
      assertThatThrownBy(() -> post("/ashlarOutbox", "{'action': 'pause'}"))
          .hasMessageContaining("400");
    }
  }

  private static Envelope message(String type) {
    return new Envelope(
        "17",
        Map.of(Envelope.TYPE, type, Envelope.ID, type),
        "{\"order_id\": \"17\"}".getBytes(UTF_8));
  }

  private void awaitDeadLetter() {
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() -> assertThat(get(INBOX)).contains("no handler", "\"waiting\":2"));
  }

  private String get(String path) {
    return actuator.get().uri(path).retrieve().body(String.class);
  }

  private String post(String path, String json) {
    return actuator
        .post()
        .uri(path)
        .contentType(MediaType.APPLICATION_JSON)
        .body(json.replace('\'', '"'))
        .retrieve()
        .body(String.class);
  }
}

package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ashlar.messaging.schema.Schema;
import io.ashlar.spring.messaging.TransactionalOutbox;
import io.ashlar.testkit.postgres.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Wherever an application calls {@code send}, the message is delivered or the call throws. */
@Tag("long")
class SendMatrixTest {
  private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

  private final List<String> accepted = new ArrayList<>();
  private final List<String> rejected = new ArrayList<>();
  private TransactionalOutbox outbox;
  private PlatformTransactionManager transactions;

  static class Receiver {
    final List<String> received = new CopyOnWriteArrayList<>();

    @InboxListener(topic = "cells", group = "matrix")
    void on(String cell) {
      received.add(cell);
    }
  }

  @ParameterizedTest(name = "{0}, auto-commit {1}")
  @CsvSource({"JDBC, true", "JDBC, false", "JPA, true", "JPA, false"})
  void eachCellDeliversOrThrows(String technology, boolean autoCommit) {
    DataSource main = database(autoCommit);
    DataSource other = database(autoCommit);
    DataSource routing = routing(main, other);
    JdbcTransactionManager otherManager = new JdbcTransactionManager(other);
    ApplicationContextRunner application =
        Applications.withMessaging(Applications.runner(Receiver.class))
            .withBean(DataSource.class, () -> routing)
            .withBean(
                "otherManager",
                JdbcTransactionManager.class,
                () -> otherManager,
                bean -> bean.setFallback(true));
    application =
        technology.equals("JPA")
            ? application.withUserConfiguration(JpaMessagingTest.Jpa.class)
            : application.withBean(
                JdbcTransactionManager.class, () -> new JdbcTransactionManager(routing));

    application.run(context -> {
      outbox = context.getBean(TransactionalOutbox.class);
      transactions = context.getBean(PlatformTransactionManager.class);
      sendEverywhere(new TransactionTemplate(otherManager));

      assertThat(accepted)
          .containsExactly(
              "own: body",
              "own: before commit",
              "own: before completion",
              "own: after commit, new",
              "own: after completion, new",
              "other: after commit, joined",
              "other: after commit, new",
              "other: after completion, joined",
              "other: after completion, new",
              "last");
      assertThat(rejected).hasSize(23);
      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(
              () -> assertThat(context.getBean(Receiver.class).received).isEqualTo(accepted));
    });
  }

  private void sendEverywhere(TransactionTemplate onOtherDatabase) {
    in(Propagation.REQUIRED, () -> sendInEachPhase("own"));
    onOtherDatabase.executeWithoutResult(status -> sendInEachPhase("other"));
    TENANT.set("other");
    in(Propagation.REQUIRED, () -> sendInEachPhase("tenant"));
    TENANT.remove();

    send("no transaction");
    in(Propagation.SUPPORTS, () -> send("empty transaction"));
    in(Propagation.REQUIRED, () -> in(Propagation.NOT_SUPPORTED, () -> send("suspended")));
    in(
        Propagation.REQUIRED,
        () -> onOtherDatabase.executeWithoutResult(status -> send("other inside own")));
    new TransactionTemplate(transactions)
        .executeWithoutResult(status -> {
          status.setRollbackOnly();
          TransactionSynchronizationManager.registerSynchronization(
              new TransactionSynchronization() {
                @Override
                public void afterCompletion(int outcome) {
                  send("after rollback");
                }
              });
        });
    in(Propagation.REQUIRED, () -> send("last"));
  }

  private void sendInEachPhase(String database) {
    send(database + ": body");
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public int getOrder() {
            return HIGHEST_PRECEDENCE;
          }

          @Override
          public void beforeCommit(boolean readOnly) {
            send(database + ": before commit");
          }

          @Override
          public void beforeCompletion() {
            send(database + ": before completion");
          }

          @Override
          public void afterCommit() {
            sendWithEachPropagation(database + ": after commit");
          }

          @Override
          public void afterCompletion(int outcome) {
            sendWithEachPropagation(database + ": after completion");
          }
        });
  }

  private void sendWithEachPropagation(String cell) {
    send(cell);
    in(Propagation.REQUIRED, () -> send(cell + ", joined"));
    in(Propagation.REQUIRES_NEW, () -> send(cell + ", new"));
  }

  private void in(Propagation propagation, Runnable work) {
    TransactionTemplate template = new TransactionTemplate(transactions);
    template.setPropagationBehavior(propagation.value());
    template.executeWithoutResult(status -> work.run());
  }

  private void send(String cell) {
    try {
      outbox.send("cells", "key", cell);
      accepted.add(cell);
    } catch (IllegalTransactionStateException | IllegalStateException e) {
      rejected.add(cell);
    }
  }

  private static DataSource database(boolean autoCommit) {
    DataSource database =
        new DriverManagerDataSource(PostgresServer.shared().createDatabase()) {
          @Override
          public Connection getConnection() throws SQLException {
            Connection connection = super.getConnection();
            connection.setAutoCommit(autoCommit);
            return connection;
          }
        };
    Schema.install(database);
    return database;
  }

  private static DataSource routing(DataSource main, DataSource other) {
    AbstractRoutingDataSource routing =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return TENANT.get();
          }
        };
    routing.setDefaultTargetDataSource(main);
    routing.setTargetDataSources(Map.of("other", other));
    return routing;
  }
}

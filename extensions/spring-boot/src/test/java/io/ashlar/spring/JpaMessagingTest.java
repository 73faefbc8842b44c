package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ashlar.messaging.DeadLetter;
import io.ashlar.messaging.inbox.Inbox;
import io.ashlar.spring.messaging.Inboxes;
import io.ashlar.spring.messaging.TransactionalOutbox;
import io.ashlar.testkit.postgres.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import java.time.Duration;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Hibernate writes at the commit, after the outbox and the inbox have run their statements. */
@Tag("long")
class JpaMessagingTest {
  private final DataSource database =
      new DriverManagerDataSource(PostgresServer.shared().createDatabase());
  private final JdbcTemplate jdbc = new JdbcTemplate(database);

  @Entity(name = "entries")
  static class Entry {
    @Id String id;
    transient Runnable afterInsert = () -> {};

    Entry() {}

    Entry(String id) {
      this.id = id;
    }

    @PostPersist
    void inserted() {
      afterInsert.run();
    }
  }

  static class Shop {
    final EntityManager entities;
    final TransactionalOutbox outbox;
    final JdbcTemplate jdbc;

    Shop(EntityManagerFactory factory, TransactionalOutbox outbox, DataSource database) {
      this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
      this.outbox = outbox;
      this.jdbc = new JdbcTemplate(database);
    }

    @Transactional
    public void place(String order) {
      entities.persist(new Entry("order " + order));
      outbox.send("orders", order, order);
    }

    @InboxListener(topic = "orders", group = "billing")
    public void bill(String order) {
      String tenant = "SELECT concat(current_setting('app.tenant', true))";
      assertThat(entities.createNativeQuery(tenant).getSingleResult()).isEqualTo("");
      entities.createNativeQuery("SET LOCAL app.tenant = 'a'").executeUpdate();
      Entry invoice = new Entry("invoice " + order);
      if (order.equals("swallows")) {
        invoice.afterInsert = () -> catchThrowable(() -> jdbc.execute("SELECT 1 / 0"));
      }
      entities.persist(invoice);
      if (order.equals("throws")) {
        entities.flush();
        throw new IllegalStateException("cannot bill");
      }
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  static class Jpa {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(database);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(PersistenceManagedTypes.of(Entry.class.getName()));
      return factory;
    }

    @Bean
    JpaTransactionManager transactionManager(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }
  }

  @Test
  void messagesAndListenersCommitWithTheEntities() {
    jdbc.execute(
        "CREATE TABLE entries (id text PRIMARY KEY CHECK (id NOT IN ('order a', 'invoice b')))");
    ApplicationContextRunner application =
        Applications.withMessaging(Applications.runner(Shop.class))
            .withUserConfiguration(Jpa.class)
            .withBean(DataSource.class, () -> database)
            .withPropertyValues(
                "ashlar.messaging.install-schema=true",
                "ashlar.messaging.inboxes.billing.max-attempts=1",
                "ashlar.messaging.inboxes.billing.timeout=2m");

    application.run(context -> {
      Shop shop = context.getBean(Shop.class);
      Inboxes inboxes = context.getBean(Inboxes.class);
      inboxes.stop(); // so that the listener finds several messages in one poll
      assertThatThrownBy(() -> shop.place("a")).hasMessageContaining("check constraint");
      for (String order : new String[] {"b", "c", "throws", "swallows", "d"}) {
        shop.place(order);
      }
      inboxes.start();
      Inbox inbox = inboxes.get("orders", "billing");

      await()
          .atMost(Duration.ofMinutes(2))
          .untilAsserted(() -> {
            assertThat(inbox.stats().handled()).isEqualTo(2);
            assertThat(inbox.listDeadLetters(9))
                .extracting(DeadLetter::failure)
                .satisfiesExactlyInAnyOrder(
                    failure -> assertThat(failure).contains("check constraint"),
                    failure -> assertThat(failure).contains("swallowed an SQL error"),
                    failure -> assertThat(failure).contains("cannot bill"));
          });
      assertThat(jdbc.queryForList("SELECT id FROM entries WHERE id ~ 'invoice'", String.class))
          .containsExactlyInAnyOrder("invoice c", "invoice d");
    });
  }
}

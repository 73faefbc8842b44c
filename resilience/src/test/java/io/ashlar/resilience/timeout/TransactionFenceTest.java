package io.ashlar.resilience.timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;

import io.ashlar.conventions.LogCapture;
import io.ashlar.resilience.Action;
import io.ashlar.resilience.FailureKind;
import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.pipeline.Fallback;
import io.ashlar.resilience.retry.Retry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.PersistenceConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A call that a guard moves to another thread never commits beside its caller's Spring transaction.
 */
@ParameterizedClass
@EnumSource(TransactionFenceTest.Technology.class)
class TransactionFenceTest {
  enum Technology {
    JDBC,
    JPA
  }

  private static final DriverManagerDataSource DATABASE =
      new DriverManagerDataSource("jdbc:h2:mem:fence;DB_CLOSE_DELAY=-1");
  private static final JdbcTemplate JDBC = new JdbcTemplate(DATABASE);
  private static final EntityManagerFactory ENTITIES =
      new PersistenceConfiguration("fence")
          .property("jakarta.persistence.nonJtaDataSource", DATABASE)
          .createEntityManagerFactory();

  private final ExecutorService worker = Executors.newCachedThreadPool();
  private final TimeLimiter limiter =
      TimeLimiter.builder(Duration.ofMinutes(1)).executor(worker).build();
  private final PlatformTransactionManager manager;
  private final Consumer<String> execute;

  TransactionFenceTest(Technology technology) {
    if (technology == Technology.JDBC) {
      manager = new DataSourceTransactionManager(DATABASE);
      execute = JDBC::update;
    } else {
      JpaTransactionManager jpa = new JpaTransactionManager(ENTITIES);
      jpa.setDataSource(DATABASE);
      jpa.setJpaDialect(new HibernateJpaDialect());
      manager = jpa;
      EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(ENTITIES);
      execute = sql -> shared.createNativeQuery(sql).executeUpdate();
    }
    JDBC.execute("DROP TABLE IF EXISTS bookings");
    JDBC.execute("CREATE TABLE bookings (name VARCHAR)");
  }

  @AfterEach
  void close() {
    worker.close();
  }

  private void book(String name) {
    execute.accept("INSERT INTO bookings VALUES ('" + name + "')");
  }

  private static List<String> bookings() {
    return JDBC.queryForList("SELECT name FROM bookings", String.class);
  }

  private void inTransaction(int propagation, Runnable work) {
    new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation))
        .executeWithoutResult(_ -> work.run());
  }

  private void bookAndRollBack(Runnable furtherWork) {
    new TransactionTemplate(manager)
        .executeWithoutResult(transaction -> {
          book("debit");
          furtherWork.run();
          transaction.setRollbackOnly();
        });
  }

  private void assertIsFenced(Action<RuntimeException> call) {
    try (LogCapture _ = LogCapture.of(TransactionTemplate.class).quiet()) {
      assertThatThrownBy(() -> bookAndRollBack(() -> limiter.run(call)))
          .hasMessageContaining("inCallerThread()");
    }
    assertThat(bookings()).isEmpty();
  }

  @Test
  void writeInTheOtherThreadFails() {
    assertIsFenced(() -> book("credit"));
  }

  @Test
  void plainJdbcFailsUnderEitherTransactionManager() {
    assertIsFenced(() -> JDBC.update("INSERT INTO bookings VALUES ('credit')"));
  }

  @Test
  void transactionalMethodThatWouldJoinTheCallersTransactionFails() {
    assertIsFenced(() -> inTransaction(PROPAGATION_REQUIRED, () -> book("credit")));
  }

  @Test
  void writeUnderASecondLimiterFails() {
    assertIsFenced(() -> limiter.run(() -> book("credit")));
  }

  @Test
  void callThatUsesNoResourceWorksAndLeavesNoFenceBehind() throws Exception {
    try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
      TimeLimiter single = TimeLimiter.builder(Duration.ofMinutes(1)).executor(thread).build();

      bookAndRollBack(
          () -> assertThat(single.<Integer, RuntimeException>call(() -> 7)).isEqualTo(7));

      assertThat(thread.submit(TransactionSynchronizationManager::getResourceMap).get()).isEmpty();
    }
  }

  @Test
  void transactionThatTheCallBeginsItselfCommitsIndependently() {
    limiter.run(() -> inTransaction(PROPAGATION_REQUIRED, () -> book("alone")));
    bookAndRollBack(
        () -> limiter.run(() -> inTransaction(PROPAGATION_REQUIRES_NEW, () -> book("audit"))));

    assertThat(bookings()).containsExactlyInAnyOrder("alone", "audit");
  }

  @Test
  void readOnlyTransactionIsNotFenced() {
    TransactionTemplate readOnly = new TransactionTemplate(manager);
    readOnly.setReadOnly(true);

    List<String> found = readOnly.execute(_ -> limiter.call(TransactionFenceTest::bookings));

    assertThat(found).isEmpty();
  }

  @Test
  void callInTheCallersThreadTakesPartInTheTransaction() {
    TimeLimiter inline = TimeLimiter.builder(Duration.ofMinutes(1)).inCallerThread().build();
    TimeLimiter direct = TimeLimiter.builder(Duration.ofMinutes(1)).executor(Runnable::run).build();

    bookAndRollBack(() -> {
      inline.run(() -> book("credit"));
      direct.run(() -> book("fee"));
      assertThat(bookings()).hasSize(3);
    });

    assertThat(bookings()).isEmpty();
  }

  @Test
  void resourceOfAnyOtherKindIsFenced() {
    TransactionSynchronizationManager.bindResource("broker", new ResourceHolderSupport() {});
    try {
      assertIsFenced(() -> TransactionSynchronizationManager.getResource("broker"));
    } finally {
      TransactionSynchronizationManager.unbindResource("broker");
    }
  }

  @Test
  void callbacksAfterTheCommitAreNotFenced() {
    List<List<String>> seen = new ArrayList<>();
    TransactionSynchronization callbacks =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            seen.add(limiter.call(TransactionFenceTest::bookings));
          }

          @Override
          public void afterCompletion(int status) {
            seen.add(limiter.call(TransactionFenceTest::bookings));
          }
        };

    inTransaction(
        PROPAGATION_REQUIRED,
        () -> {
          book("debit");
          TransactionSynchronizationManager.registerSynchronization(callbacks);
        });

    assertThat(seen).containsExactly(List.of("debit"), List.of("debit"));
  }

  @Test
  void transactionThatACallbackBeginsByHandIsFenced() {
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            TransactionStatus inner =
                manager.getTransaction(new DefaultTransactionDefinition(PROPAGATION_REQUIRES_NEW));
            try {
              book("debit");
              limiter.run(() -> JDBC.update("INSERT INTO bookings VALUES ('credit')"));
            } finally {
              manager.rollback(inner);
            }
          }
        };

    assertThatThrownBy(() ->
            inTransaction(
                PROPAGATION_REQUIRED,
                () -> TransactionSynchronizationManager.registerSynchronization(callback)))
        .hasMessageContaining("inCallerThread()");

    assertThat(bookings()).isEmpty();
  }

  @Test
  void asynchronousRetryIsFenced() {
    assertLaterStepIsFenced(() ->
        Retry.ofDefaults("credit")
            .callAsync(() -> {
              book("credit");
              return CompletableFuture.failedFuture(new IOException("no confirmation"));
            }));
  }

  @Test
  void fallbackInAnotherThreadIsFenced() {
    assertLaterStepIsFenced(() -> {
      CompletableFuture<String> confirmation = new CompletableFuture<>();
      CompletableFuture<String> result =
          Fallback.<String>builder()
              .to(_ -> {
                book("credit");
                return "booked";
              })
              .build()
              .callAsync(() -> confirmation);
      worker.execute(() -> confirmation.completeExceptionally(new IOException("no confirmation")));
      return result;
    });
  }

  @Test
  void callThatHasWaitedForAPermitIsFenced() {
    Bulkhead bulkhead = Bulkhead.builder(1).queue(1).maxWait(Duration.ofMinutes(1)).build();

    assertLaterStepIsFenced(() -> {
      CompletableFuture<String> first = new CompletableFuture<>();
      CompletableFuture<String> _ = bulkhead.callAsync(() -> first);
      CompletableFuture<String> second =
          bulkhead.callAsync(() -> {
            book("credit");
            return CompletableFuture.completedFuture("booked");
          });
      worker.execute(() -> first.complete("done"));
      return second;
    });
  }

  @Test
  void refusalIsNotRetriedAndDoesNotCountAgainstTheService() {
    assertThatThrownBy(() -> bookAndRollBack(() -> limiter.run(() -> book("credit"))))
        .extracting(FailureKind::of)
        .isEqualTo(FailureKind.ABANDONED);
  }

  @Test
  void stepThatBeginsAfterTheCommitIsNotFenced() {
    CompletableFuture<List<String>> confirmation = new CompletableFuture<>();
    Fallback<List<String>> fallback = Fallback.<List<String>>builder().to(_ -> bookings()).build();

    CompletableFuture<List<String>> result =
        new TransactionTemplate(manager)
            .execute(_ -> {
              book("debit");
              return fallback.callAsync(() -> confirmation);
            });
    worker.execute(() -> confirmation.completeExceptionally(new IOException("no confirmation")));

    assertThat(result.join()).containsExactly("debit");
  }

  private void assertLaterStepIsFenced(Supplier<CompletableFuture<?>> call) {
    bookAndRollBack(() ->
        assertThatThrownBy(call.get()::join)
            .hasStackTraceContaining("moved this asynchronous call to another thread"));

    assertThat(bookings()).isEmpty();
  }

  @Test
  void databaseThatIsNoPartOfTheTransactionIsNotFenced() {
    JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:"));

    bookAndRollBack(() -> {
      other.execute("SELECT 1");
      limiter.run(() -> other.execute("SELECT 1"));
    });
  }

  @Test
  void readOnlyTransactionOfAnotherManagerDoesNotLiftTheFence() {
    TransactionTemplate readOnly =
        new TransactionTemplate(
            new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    readOnly.setReadOnly(true);

    assertThatThrownBy(() ->
            bookAndRollBack(
                () -> readOnly.executeWithoutResult(_ -> limiter.run(() -> book("credit")))))
        .hasMessageContaining("inCallerThread()");

    assertThat(bookings()).isEmpty();
  }

  @Test
  void commitOfAnotherManagerDoesNotLiftTheFence() {
    TransactionTemplate inner =
        new TransactionTemplate(
            new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    TransactionSynchronization callback =
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            limiter.run(() -> book("credit"));
          }
        };

    assertThatThrownBy(() ->
            bookAndRollBack(() ->
                inner.executeWithoutResult(
                    _ -> TransactionSynchronizationManager.registerSynchronization(callback))))
        .hasMessageContaining("inCallerThread()");

    assertThat(bookings()).isEmpty();
  }
}

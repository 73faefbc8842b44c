package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.resilience.Guard;
import io.ashlar.spring.guard.Guards;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.jdbc.support.SQLStateSQLExceptionTranslator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.client.ResourceAccessException;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A guard together with transactions, streams, ShedLock and unusual beans. */
class GuardCombinationsTest {
  @SuppressWarnings("serial")
  static class CountingManager extends AbstractPlatformTransactionManager {
    int commits;

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      commits++;
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @EnableTransactionManagement
  static class Orders {
    @Guarded(value = "stock", fallback = "unpaid")
    @Transactional
    public String pay(Iterator<Exception> failures) throws Exception {
      throw failures.next();
    }

    String unpaid(Iterator<Exception> failures) {
      return "unpaid";
    }
  }

  static class MonoOrders {
    @Guarded("stock")
    @Transactional
    public Mono<String> payAndNotify() {
      return Mono.error(new IOException());
    }
  }

  static class FluxOrders {
    @Guarded("stock")
    public Flux<String> pay() {
      return Flux.empty();
    }
  }

  static class FutureOrders {
    @Guarded("stock")
    public CompletableFuture<String> pay() {
      return new CompletableFuture<>();
    }
  }

  @SuppressWarnings("serial")
  static class FailingManager extends CountingManager {
    RuntimeException failure = new DataAccessResourceFailureException("the connection broke");

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      commits++;
      throw failure;
    }
  }

  static class Facade {
    @Guarded("stock")
    public Object call(Callable<?> work) throws Exception {
      return work.call();
    }
  }

  static class IdempotentFacade {
    @Guarded(value = "stock", idempotent = true)
    public Object call(Callable<?> work) throws Exception {
      return work.call();
    }
  }

  @EnableAsync
  @EnableTransactionManagement
  static class Receipts {
    @Async
    @Transactional
    public CompletableFuture<String> store() {
      return CompletableFuture.completedFuture("stored");
    }
  }

  static class EarlyManager {
    @Bean
    static BeanPostProcessor early(CountingManager manager) {
      return new BeanPostProcessor() {};
    }
  }

  static class FutureFacade {
    @Guarded("stock")
    public CompletableFuture<String> write() {
      return CompletableFuture.completedFuture("written");
    }

    @Guarded(value = "stock", idempotent = true)
    public CompletableFuture<String> read() {
      return CompletableFuture.completedFuture("read");
    }
  }

  /** Passes all listener beans to the manager, as Spring Boot's auto-configuration does. */
  static class BootsManager {
    @Bean
    CountingManager manager(List<TransactionExecutionListener> listeners) {
      CountingManager manager = new CountingManager();
      manager.setTransactionExecutionListeners(listeners);
      return manager;
    }
  }

  static class Job {
    @Guarded("stock")
    @SchedulerLock(name = "job")
    public void run() {}
  }

  static class HiddenClass {
    @Bean
    @Lazy
    Object stock() {
      return new GuardedTest.Stock();
    }
  }

  static class EarlyDependency {
    @Bean
    static BeanFactoryPostProcessor early(GuardedTest.Stock stock) {
      return beans -> {};
    }
  }

  private static ApplicationContextRunner retrying(Class<?>... beans) {
    return Applications.runner(beans)
        .withPropertyValues("ashlar.guards.stock.retry.initial-backoff=0");
  }

  @Test
  void rollbackIsRetriedButACommitIsNot() {
    retrying(Orders.class, CountingManager.class)
        .run(context -> {
          Orders orders = context.getBean(Orders.class);
          Exception commits = new IOException("Spring commits after a checked exception");

          assertThatThrownBy(() ->
                  orders.pay(List.of(new IllegalStateException(), commits, commits).iterator()))
              .isSameAs(commits);

          assertThat(context.getBean(CountingManager.class).commits).isOne();
        });
  }

  @Test
  void streamThatIsCancelledAfterAnElementCountsAsASuccess() {
    Applications.runner(GuardedTest.Stock.class)
        .withPropertyValues("ashlar.guards.stock.breaker.enabled=true")
        .run(context -> {
          GuardedTest.Stock stock = context.getBean(GuardedTest.Stock.class);

          for (int call = 1; call <= 100; call++) {
            stock
                .flux(call % 4 == 0 ? Flux.error(new IOException()) : Flux.range(1, 1_000))
                .blockFirst();
          }

          assertThat(stock.calls()).isEqualTo(100);
        });
  }

  @Test
  void guardsThatWouldNotWorkAreRejected() {
    retrying(Job.class)
        .run(context -> assertThat(context).getFailure().hasMessageContaining("@SchedulerLock"));
    retrying(GuardedTest.Stock.class, EarlyDependency.class)
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("before proxies exist"));
    Applications.runner(HiddenClass.class)
        .run(context ->
            assertThatThrownBy(() -> context.getBean("stock"))
                .hasMessageContaining("would have no effect"));
  }

  /** The interrupt closes the socket of a virtual thread, although the statement still commits. */
  @Test
  void failureThatTheTimeLimitCausesIsNotRetried() {
    retrying(GuardedTest.Stock.class)
        .withPropertyValues(
            "ashlar.guards.stock.time-limit=5ms", "ashlar.guards.stock.retry.budget=false")
        .run(context -> {
          GuardedTest.Stock stock = context.getBean(GuardedTest.Stock.class);
          Mono<Integer> statement =
              Mono.fromCallable(() -> {
                try {
                  return new SynchronousQueue<Integer>().poll(1, TimeUnit.SECONDS);
                } catch (InterruptedException e) {
                  throw new IllegalStateException("Closed by interrupt");
                }
              });

          for (int round = 0; round < 30; round++) {
            stock.flux(statement.flux()).onErrorComplete().blockLast();
            assertThat(stock.calls()).isLessThanOrEqualTo(1);
          }
        });
  }

  @Test
  void commitInAnotherBeanIsNotRepeatedEvenWithAnEarlyManager() {
    retrying(Facade.class, Orders.class, CountingManager.class, EarlyManager.class)
        .run(context -> {
          Iterator<Exception> failures = Stream.<Exception>generate(IOException::new).iterator();

          assertThatThrownBy(() ->
                  context
                      .getBean(Facade.class)
                      .call(() -> context.getBean(Orders.class).pay(failures)))
              .isInstanceOf(IOException.class);

          assertThat(context.getBean(CountingManager.class).commits).isOne();
        });
  }

  @Test
  void transactionalMethodIsNotRetriedInItsCallersTransaction() {
    retrying(Orders.class, CountingManager.class)
        .run(context -> {
          CountingManager manager = context.getBean(CountingManager.class);
          Iterator<Exception> failures =
              List.<Exception>of(new IllegalStateException(), new IllegalStateException())
                  .iterator();
          TransactionStatus callers = manager.getTransaction(null);
          try {
            context.getBean(Orders.class).pay(failures);
          } finally {
            manager.rollback(callers);
          }

          assertThat(failures).hasNext();
        });
  }

  @Test
  void onlyAnIdempotentMethodIsRetriedInItsCallersTransaction() {
    retrying(Facade.class, IdempotentFacade.class, CountingManager.class)
        .run(context -> {
          AtomicInteger attempts = new AtomicInteger();
          Callable<?> write =
              () -> {
                throw new IOException("attempt " + attempts.incrementAndGet());
              };
          CountingManager manager = context.getBean(CountingManager.class);
          TransactionStatus callers = manager.getTransaction(null);
          try {
            assertThatThrownBy(() -> context.getBean(Facade.class).call(write))
                .hasMessage("attempt 1");
            attempts.set(0);
            assertThatThrownBy(() -> context.getBean(IdempotentFacade.class).call(write))
                .hasMessage("attempt 3");
          } finally {
            manager.rollback(callers);
          }
        });
  }

  @ParameterizedTest
  @ValueSource(classes = {CountingManager.class, BootsManager.class})
  void commitOfAnAsyncMethodIsNotRepeated(Class<?> manager) {
    retrying(Facade.class, Receipts.class, manager)
        .run(context -> {
          Callable<?> storeAndFail =
              () -> {
                throw new IOException(context.getBean(Receipts.class).store().join());
              };

          assertThatThrownBy(() -> context.getBean(Facade.class).call(storeAndFail))
              .hasMessage("stored");

          assertThat(context.getBean(CountingManager.class).commits).isOne();
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void commitInAParentContextIsNotRepeated(boolean isAsync) {
    new ApplicationContextRunner()
        .withUserConfiguration(Receipts.class, CountingManager.class)
        .run(parent -> {
          CountingManager manager = parent.getBean(CountingManager.class);
          Callable<?> storeAndFail =
              () -> {
                throw new IOException(
                    isAsync
                        ? parent.getBean(Receipts.class).store().join()
                        : new TransactionTemplate(manager).<String>execute(status -> "stored"));
              };

          retrying(Facade.class)
              .withParent(parent)
              .run(child ->
                  assertThatThrownBy(() -> child.getBean(Facade.class).call(storeAndFail))
                      .hasMessage("stored"));

          assertThat(manager.commits).isOne();
        });
  }

  /** CockroachDB reports an ambiguous commit in this way, and Spring calls it a lock conflict. */
  @ParameterizedTest
  @CsvSource({"40003, 1", "40001, 3"})
  void commitWhoseCompletionIsUnknownIsNotRepeated(String sqlState, int commits) {
    retrying(Facade.class, FailingManager.class)
        .run(context -> {
          FailingManager manager = context.getBean(FailingManager.class);
          manager.failure =
              new SQLStateSQLExceptionTranslator()
                  .translate("commit", null, new SQLException("failed", sqlState));
          Callable<?> write = () -> new TransactionTemplate(manager).execute(status -> "written");

          assertThatThrownBy(() -> context.getBean(Facade.class).call(write))
              .isSameAs(manager.failure);

          assertThat(manager.commits).isEqualTo(commits);
        });
  }

  /** After a wait, the method started in another thread, and its writes survived a rollback. */
  @ParameterizedTest
  @CsvSource({"bulkhead, max-calls", "rate-limit, permits"})
  void futureThatMayWaitForAPermitIsRejectedInAWritingTransaction(String part, String limit) {
    Applications.runner(FutureFacade.class, CountingManager.class)
        .withPropertyValues(
            "ashlar.guards.stock." + part + "." + limit + "=10",
            "ashlar.guards.stock." + part + ".max-wait=1m")
        .run(context -> {
          FutureFacade facade = context.getBean(FutureFacade.class);

          assertThat(facade.write()).isCompletedWithValue("written");
          new TransactionTemplate(context.getBean(CountingManager.class))
              .executeWithoutResult(status -> {
                assertThatThrownBy(facade::write).hasMessageContaining("Remove max-wait");
                assertThat(facade.read()).isCompletedWithValue("read");
              });
        });
  }

  @Test
  void retryWithAReactiveTransactionManagerNeedsAnIdempotentMethod() {
    var manager =
        (ReactiveTransactionManager)
            new ProxyFactory(new Class<?>[] {ReactiveTransactionManager.class}).getProxy();

    for (Class<?> bean : List.of(Facade.class, Orders.class)) {
      retrying(bean)
          .withBean(ReactiveTransactionManager.class, () -> manager)
          .run(context ->
              assertThat(context).getFailure().hasMessageContaining("reactive transaction"));
    }
    retrying(IdempotentFacade.class)
        .withBean(ReactiveTransactionManager.class, () -> manager)
        .run(context -> assertThat(context).hasNotFailed());
  }

  /**
   * The database may have committed before its response was lost, but Spring reports a rollback.
   */
  @Test
  void failedCommitIsRetriedOnlyIfTheDatabaseHasRejectedIt() {
    retrying(Facade.class, FailingManager.class)
        .withPropertyValues(
            "ashlar.guards.stock.retry.budget=false",
            "ashlar.guards.stock.retry-on=java.lang.Exception")
        .run(context -> {
          Facade facade = context.getBean(Facade.class);
          FailingManager manager = context.getBean(FailingManager.class);
          Callable<?> write = () -> new TransactionTemplate(manager).execute(status -> "written");

          assertThatThrownBy(() -> facade.call(write)).isSameAs(manager.failure);
          assertThat(manager.commits).isOne();

          for (RuntimeException rejection :
              List.of(
                  new CannotAcquireLockException("conflict"), new DuplicateKeyException("taken"))) {
            manager.commits = 0;
            manager.failure = rejection;
            assertThatThrownBy(() -> facade.call(write)).isSameAs(rejection);
            assertThat(manager.commits).isEqualTo(3);
          }

          manager.commits = 0;
          Callable<?> ignoreFirstFailure =
              () -> {
                assertThatThrownBy(write::call).isSameAs(manager.failure);
                return write.call();
              };
          assertThatThrownBy(() -> facade.call(ignoreFirstFailure)).isSameAs(manager.failure);
          assertThat(manager.commits).isEqualTo(2);
        });
  }

  /** Such a result does its work after the method has returned, where no commit can be observed. */
  @ParameterizedTest
  @ValueSource(classes = {MonoOrders.class, FluxOrders.class, FutureOrders.class})
  void retryOfAnAsynchronousResultIsRejectedIfThereAreTransactions(Class<?> bean) {
    retrying(bean, CountingManager.class)
        .run(context ->
            assertThat(context).getFailure().hasMessageContaining("set idempotent = true"));
  }

  /** Code that calls a guard directly commits and then fails. */
  @Test
  void guardWithoutTheAnnotationRepeatsACommitOnlyIfItIsIdempotent() {
    retrying(CountingManager.class)
        .run(context -> {
          Guards guards = context.getBean(Guards.class);
          CountingManager manager = context.getBean(CountingManager.class);
          Callable<?> commitAndFail =
              () -> {
                throw new IOException(
                    new TransactionTemplate(manager).<String>execute(status -> "written"));
              };
          Guard guard = guards.get("stock");

          assertThat(guard.call(() -> "read")).isEqualTo("read");
          assertThatThrownBy(() -> guard.call(commitAndFail::call)).hasMessage("written");
          assertThat(manager.commits).isOne();
          assertThatThrownBy(
                  () -> guard.callAsync(() -> CompletableFuture.completedFuture(1)).join())
              .hasMessageContaining("Guards.idempotent()");

          assertThatThrownBy(() -> guards.idempotent().get("stock").call(commitAndFail::call))
              .hasMessage("written");
          assertThat(manager.commits).isEqualTo(1 + 3);
        });
  }

  /** RestClient reports a read timeout with the same exception as a refused connection. */
  @ParameterizedTest
  @CsvSource({"true, 1", "false, 3"})
  void listedWrapperDoesNotRetryATimeout(boolean isWrapped, int expected) {
    SocketTimeoutException timeout = new SocketTimeoutException();
    Exception failure = isWrapped ? new ResourceAccessException("POST", timeout) : timeout;
    retrying(Facade.class)
        .withPropertyValues("ashlar.guards.stock.retry-on=" + failure.getClass().getName())
        .run(context -> {
          AtomicInteger attempts = new AtomicInteger();
          Callable<?> post =
              () -> {
                attempts.incrementAndGet();
                throw failure;
              };

          assertThatThrownBy(() -> context.getBean(Facade.class).call(post)).isSameAs(failure);

          assertThat(attempts).hasValue(expected);
        });
  }
}

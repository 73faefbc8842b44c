package io.ashlar.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.postgres.PostgresServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/**
 * A statement that outlasts the time limit, behind each kind of result and advice, with a retry.
 */
@Tag("long")
class SlowCommitTest {
  @EnableAsync
  @EnableCaching
  @EnableTransactionManagement
  static class Advices {}

  @Guarded(value = "orders", idempotent = true)
  static class Orders {
    @Autowired JdbcTemplate jdbc;

    private String insert(String cell) {
      jdbc.update("INSERT INTO orders SELECT ? FROM pg_sleep(0.25)", cell);
      return cell;
    }

    @Transactional
    public String value(String cell) {
      return insert(cell);
    }

    @Transactional
    public CompletableFuture<String> future(String cell) {
      return CompletableFuture.completedFuture(insert(cell));
    }

    @Transactional
    public Mono<String> mono(String cell) {
      return Mono.just(insert(cell));
    }

    @Async
    @Transactional
    public CompletableFuture<String> async(String cell) {
      return future(cell);
    }

    @Cacheable("orders")
    public String cachedValue(String cell) {
      return insert(cell);
    }

    @Cacheable("orders")
    public CompletableFuture<String> cachedFuture(String cell) {
      return CompletableFuture.supplyAsync(() -> insert(cell));
    }

    @Cacheable("orders")
    public Mono<String> cachedMono(String cell) {
      return Mono.fromCallable(() -> insert(cell));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noCellCommitsTwice(boolean isVirtual) {
    DataSource database = new DriverManagerDataSource(PostgresServer.shared().createDatabase());
    JdbcTemplate jdbc = new JdbcTemplate(database);
    jdbc.execute("CREATE TABLE orders (cell text)");
    SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor();
    threads.setVirtualThreads(isVirtual);
    Applications.runner(Advices.class, Orders.class)
        .withBean(JdbcTemplate.class, () -> jdbc)
        .withBean(SimpleAsyncTaskExecutor.class, () -> threads)
        .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
        .withPropertyValues(
            "ashlar.cache.enabled=true",
            "ashlar.guards.orders.time-limit=150ms",
            "ashlar.guards.orders.retry.budget=false")
        .run(context -> {
          Orders orders = context.getBean(Orders.class);
          List<Callable<String>> cells =
              List.of(
                  () -> orders.value("value"),
                  () -> orders.future("future").join(),
                  () -> orders.mono("mono").block(),
                  () -> orders.async("async").join(),
                  () -> orders.cachedValue("cached value"),
                  () -> orders.cachedFuture("cached future").join(),
                  () -> orders.cachedMono("cached mono").block());
          List<String> acknowledged = new ArrayList<>();

          for (Callable<String> cell : cells) {
            threads
                .submitCompletable(cell)
                .handle((result, failure) -> failure == null && acknowledged.add(result))
                .join();
          }

          assertThat(jdbc.queryForList("SELECT cell FROM orders", String.class))
              .doesNotHaveDuplicates()
              .containsAll(acknowledged);
        });
  }
}

package io.ashlar.examples.shop.catalog;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.sharding.transaction.Barrier;
import io.ashlar.spring.RpcService;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.boot.sql.init.dependency.DependsOnDatabaseInitialization;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** The catalog as a participant of sagas. The {@link Barrier} makes repeated calls harmless. */
@RpcService
@DependsOnDatabaseInitialization
class Stock implements Catalog {
  /** Longer than any order stays unfinished. */
  private static final Duration RETENTION = Duration.ofDays(90);

  private final Products products;
  private final JdbcTemplate jdbc;

  Stock(Products products, JdbcTemplate jdbc, DataSource database) throws SQLException {
    this.products = products;
    this.jdbc = jdbc;
    Barrier.install(database);
  }

  @Override
  public Optional<Offer> offer(long productId) {
    return products
        .find(productId)
        .map(product -> new Offer(product.name(), product.priceCents(), product.stock()));
  }

  @Override
  @Transactional
  public boolean reserve(String reservation, long productId, int quantity) {
    if (!jdbc.execute((Connection connection) -> Barrier.beginTry(connection, reservation))
        || products.addStock(productId, -quantity)) {
      return true;
    }
    // The barrier must not record a reservation that has not happened.
    TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
    return false;
  }

  @Override
  @Transactional
  public void release(String reservation, long productId, int quantity) {
    if (jdbc.execute((Connection connection) -> Barrier.beginCancel(connection, reservation))) {
      products.addStock(productId, quantity);
    }
  }

  @Override
  @Transactional
  public void restock(String key, long productId) {
    if (jdbc.execute((Connection connection) -> Barrier.beginTry(connection, key))) {
      products.addStock(productId, 1);
    }
  }

  @Scheduled(cron = "@daily")
  void purge() {
    jdbc.execute((Connection connection) -> Barrier.purge(connection, RETENTION));
  }
}

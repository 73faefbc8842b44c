package io.ashlar.spring.messaging;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.Set;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * A data source that begins a Spring transaction for each connection, and ends it when the
 * connection is committed, rolled back or closed. An inbox that uses it therefore drives Spring's
 * transactions, and all work that joins them commits together with the inbox.
 */
final class SpringTransactions extends DelegatingDataSource {

  private static final Logger LOG = LoggerFactory.getLogger(SpringTransactions.class);

  private final DataSource target;
  private final PlatformTransactionManager transactions;
  private final TransactionTracker tracker;
  private final DefaultTransactionDefinition definition =
      new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

  SpringTransactions(
      DataSource target,
      PlatformTransactionManager transactions,
      TransactionTracker tracker,
      int isolation) {
    super(target);
    this.target = target;
    this.transactions = transactions;
    this.tracker = tracker;
    definition.setIsolationLevel(isolation);
  }

  @Override
  public Connection getConnection() {
    TransactionStatus status = transactions.getTransaction(definition);
    Connection connection;
    try {
      connection = DataSourceUtils.getConnection(target);
      if (!tracker.isInOpenTransaction()) {
        throw new IllegalStateException(
            transactions + " does not manage the application's DataSource");
      }
    } catch (RuntimeException e) {
      transactions.rollback(status);
      throw e;
    }
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          boolean endsTransaction =
              arguments == null && Set.of("commit", "rollback", "close").contains(method.getName());
          if (!endsTransaction) {
            try {
              return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
              throw e.getCause();
            }
          }
          if (status.isCompleted()) {
            return null;
          }
          if (method.getName().equals("commit")) {
            commit(status, connection);
          } else {
            transactions.rollback(status);
          }
          return null;
        };
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Connection.class}, handler);
  }

  /**
   * Commits. This method returns normally if and only if the transaction has committed, whatever
   * the application's callbacks do.
   */
  private void commit(TransactionStatus status, Connection connection) {
    // One synchronization is always present: the TransactionTracker's marker.
    if (TransactionSynchronizationManager.getSynchronizations().size() == 1
        && transactions instanceof DataSourceTransactionManager) {
      transactions.commit(status); // There are neither callbacks nor entities to flush.
      return;
    }
    CommitCheck check = new CommitCheck(connection);
    TransactionSynchronizationManager.registerSynchronization(check);
    try {
      transactions.commit(status);
    } catch (Throwable e) {
      if (!check.isCommitted) {
        throw e;
      }
      LOG.error("A listener's afterCommit callback has failed; its message stays handled", e);
    }
  }

  /**
   * Verifies that the transaction really committed. PostgreSQL turns a commit into a rollback,
   * without an error, if a callback has swallowed an SQL error.
   */
  private static final class CommitCheck implements TransactionSynchronization {
    private final JdbcTemplate jdbc;
    private final @Nullable Long id;
    boolean isCommitted;

    CommitCheck(Connection connection) {
      jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
      id = jdbc.queryForObject("SELECT txid_current()", Long.class);
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
      isCommitted =
          "committed".equals(jdbc.queryForObject("SELECT txid_status(?)", String.class, id));
      if (!isCommitted) {
        throw new UnexpectedRollbackException(
            "The transaction was rolled back, because a callback has swallowed an SQL error");
      }
    }
  }
}

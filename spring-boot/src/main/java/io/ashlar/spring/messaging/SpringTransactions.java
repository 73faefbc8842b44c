package io.ashlar.spring.messaging;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DataSourceUtils;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.DefaultTransactionDefinition;

/**
 * A data source whose every connection is a transaction of Spring. An inbox that uses it begins and
 * ends Spring's transactions, so everything that joins those also commits with the inbox.
 */
final class SpringTransactions extends DelegatingDataSource {
  private static final TransactionDefinition NEW =
      new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

  private final DataSource target;
  private final PlatformTransactionManager transactions;

  SpringTransactions(DataSource target, PlatformTransactionManager transactions) {
    super(target);
    this.target = target;
    this.transactions = transactions;
  }

  @Override
  public Connection getConnection() throws SQLException {
    TransactionStatus status = transactions.getTransaction(NEW);
    Connection connection;
    try {
      connection = DataSourceUtils.getConnection(target);
      if (connection.getAutoCommit()) {
        throw new IllegalStateException(
            transactions + " does not manage the application's DataSource");
      }
    } catch (SQLException | RuntimeException e) {
      transactions.rollback(status);
      throw e;
    }
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          boolean ends =
              arguments == null && Set.of("commit", "rollback", "close").contains(method.getName());
          if (!ends) {
            try {
              return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
              throw e.getCause();
            }
          }
          if (method.getName().equals("commit")) {
            transactions.commit(status);
          } else if (!status.isCompleted()) {
            transactions.rollback(status);
          }
          return null;
        };
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Connection.class}, handler);
  }
}

package io.ashlar.spring.messaging;

import static java.util.Objects.requireNonNull;

import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Tracks whether the current thread is in an uncommitted transaction on a given data source.
 *
 * <p>Spring's own API is not enough: it reports an active transaction even in after-commit
 * callbacks, and for any data source. So we attach a marker to each transaction that begins on our
 * data source. Spring suspends and removes the marker together with its transaction.
 */
final class TransactionTracker implements TransactionExecutionListener {
  private final DataSource dataSource;

  /** Whether the data source already belonged to an outer transaction when the latest one began. */
  @SuppressWarnings("ThreadLocalUsage") // Each value is removed as soon as the transaction begins.
  private final ThreadLocal<Boolean> wasBound = new ThreadLocal<>();

  private static final class Marker implements TransactionSynchronization {
    final DataSource dataSource;
    boolean isCommitted;

    Marker(DataSource dataSource) {
      this.dataSource = dataSource;
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void afterCommit() {
      isCommitted = true;
    }
  }

  TransactionTracker(DataSource dataSource) {
    this.dataSource =
        dataSource instanceof TransactionAwareDataSourceProxy proxy
            ? requireNonNull(proxy.getTargetDataSource())
            : dataSource;
  }

  @Override
  public void beforeBegin(TransactionExecution transaction) {
    wasBound.set(TransactionSynchronizationManager.hasResource(dataSource));
  }

  @Override
  public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
    if (Boolean.FALSE.equals(wasBound.get())
        && TransactionSynchronizationManager.hasResource(dataSource)
        && TransactionSynchronizationManager.isSynchronizationActive()) {
      TransactionSynchronizationManager.registerSynchronization(new Marker(dataSource));
    }
    wasBound.remove();
  }

  boolean isInOpenTransaction() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.getSynchronizations().stream()
            .anyMatch(found ->
                found instanceof Marker marker
                    && marker.dataSource.equals(dataSource)
                    && !marker.isCommitted);
  }
}

package io.ashlar.examples.tuning;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/** Three ways to record numbered visits. Thread-safe. */
final class Visits {
  private static final int MAX_QUEUED = 50_000;

  private record Visit(long number, int customer) {}

  private final DataSource database;
  private final AtomicLong numbers = new AtomicLong();
  private final BlockingQueue<Visit> queued = new ArrayBlockingQueue<>(MAX_QUEUED);

  /** Guarded by this. */
  private long lastNumber;

  Visits(DataSource database) {
    this.database = database;
  }

  /**
   * The lock is meant for the counter, but it is held during the round trip and the commit, too.
   */
  synchronized void addUnderLock(int customer) throws SQLException {
    insert(new Visit(++lastNumber, customer));
  }

  void add(int customer) throws SQLException {
    insert(new Visit(numbers.incrementAndGet(), customer));
  }

  /**
   * A crash loses the queued visits. If the queue is full, the caller inserts its visit directly.
   */
  void addLater(int customer) throws SQLException {
    Visit visit = new Visit(numbers.incrementAndGet(), customer);
    if (!queued.offer(visit)) {
      insert(visit);
    }
  }

  private void insert(Visit visit) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement insert = connection.prepareStatement("INSERT INTO visit VALUES (?, ?)")) {
      insert.setLong(1, visit.number());
      insert.setInt(2, visit.customer());
      insert.executeUpdate();
    }
  }

  /** Writes all queued visits with one statement and one commit. */
  void flush() throws SQLException {
    if (queued.isEmpty()) {
      return;
    }
    try (Connection connection = database.getConnection();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO visit SELECT * FROM unnest(?, ?)")) {
      List<Visit> batch = new ArrayList<>();
      queued.drainTo(batch);
      insert.setObject(1, batch.stream().mapToLong(Visit::number).toArray());
      insert.setObject(2, batch.stream().mapToInt(Visit::customer).toArray());
      insert.executeUpdate();
    }
  }
}
